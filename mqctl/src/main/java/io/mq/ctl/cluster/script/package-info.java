/**
 * Job: runs lines of commands from a script or shell. {@code Interpreter} implements the keywords
 * such as {@code say}, {@code let} and {@code expect}; everything else is a command of mqctl.
 *
 * <p>Import rule: the JDK, {@code ctl.support}, {@code shared.config} and {@code shared.json};
 * commands are run through {@code CommandRunner}.
 */
package io.mq.ctl.cluster.script;
