/**
 * Job: changes of a running cluster that take several steps: of its members, rolling restarts, the
 * attachment of running nodes, and the installation of the Helm chart.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.cluster} and what it uses, and the words for
 * faults in {@code ctl.cluster.fault}.
 */
package io.mq.ctl.cluster.change;
