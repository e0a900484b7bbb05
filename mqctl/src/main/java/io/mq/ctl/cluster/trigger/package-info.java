/**
 * Job: conditions on a running cluster, such as {@code leader(n3) and lag(n2) > 50}, and waiting
 * for them.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.cluster} and {@code ctl.cluster.events};
 * nothing of the command line.
 */
package io.mq.ctl.cluster.trigger;
