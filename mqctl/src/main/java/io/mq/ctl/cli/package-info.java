/**
 * Job: the wing that talks to the user, and its command line. {@code CommandTree} lists all
 * commands. Each has a file with its name, such as {@code TopicCreateCommand} for {@code mqctl
 * topic create}, in the package of its subject.
 *
 * <p>Import rule: the JDK, picocli, the packages below this one, {@code ctl.cluster.script} and
 * {@code ctl.chaos.faults}. The packages below may also use {@code shared}, {@code ctl.support} and
 * every wing but {@code main}. None uses OkHttp, and this one starts no process.
 */
package io.mq.ctl.cli;
