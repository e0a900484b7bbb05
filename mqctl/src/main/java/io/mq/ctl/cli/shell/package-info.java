/**
 * Job: mqctl's own shell: reads lines from a terminal or pipe and runs them with {@code
 * ctl.cluster.script}. A command that fails does not end the shell.
 *
 * <p>Import rule: JLine, {@code ctl.cluster.script}, {@code ctl.cli.complete} and the JDK; nothing
 * of clusters.
 */
package io.mq.ctl.cli.shell;
