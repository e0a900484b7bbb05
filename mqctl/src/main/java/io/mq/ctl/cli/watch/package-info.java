/**
 * Job: the live view of a cluster, {@code mqctl watch}: polls the nodes, formats frames, and
 * handles keys.
 *
 * <p>Import rule: JLine, the services of {@code ctl} and the JDK; never picocli.
 */
package io.mq.ctl.cli.watch;
