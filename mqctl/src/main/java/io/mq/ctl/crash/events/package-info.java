/**
 * Job: what was seen of a command and its check. A {@code CallLog} is the folder at the start and
 * every call that changed it, and an {@code Outcome} is what the check made of one {@code
 * Question}.
 *
 * <p>A {@code Folder} is immutable, and shares all that is unchanged with the one it was made from.
 * So a state costs time and memory in proportion to what differs, and so does comparing two.
 *
 * <p>Import rule: the JDK, {@code ctl.os.disk} and {@code ctl.support}.
 */
package io.mq.ctl.crash.events;
