/**
 * Job: what was seen of a command and its check. A {@code CallLog} is the folder at the start and
 * every call that changed it, and an {@code Outcome} is what the check made of one {@code
 * Question}.
 *
 * <p>Import rule: the JDK, {@code ctl.os.disk} and {@code ctl.support}.
 */
package io.mq.ctl.crash.events;
