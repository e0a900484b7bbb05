/**
 * Job: changes of a running cluster that take several steps: of its members, rolling restarts, the
 * attachment of running nodes, and the installation of the Helm chart.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.cluster} and what it uses, and {@code
 * ctl.cluster.fault} and {@code ctl.cluster.explain}, which know the faults and links.
 */
package io.mq.ctl.cluster.change;
