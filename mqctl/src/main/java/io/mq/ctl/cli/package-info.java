/**
 * Job: the wing that talks to the user, and its command line. {@code CommandTree} lists all
 * commands. Each has a file with its name, such as {@code TopicCreateCommand} for {@code mqctl
 * topic create}, in the package of its subject.
 *
 * <p>Import rule: picocli, the packages below this one and {@code ctl.cluster.script}; no OkHttp,
 * and no process is started here.
 */
package io.mq.ctl.cli;
