/**
 * Job: changes of a running cluster that take several steps: of its members, rolling restarts, and
 * the adoption or attachment of running nodes.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.cluster} and what it uses.
 */
package io.mq.ctl.cluster.change;
