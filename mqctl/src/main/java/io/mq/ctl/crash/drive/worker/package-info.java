/**
 * Job: runs the command and its check. The user's files are only ever read. Each process runs in a
 * {@code Workspace}: a view of this machine with a state in place of the tested folders, which
 * discards what is written elsewhere. So there is nothing to restore, however mqctl ends.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below this one, and {@code ctl.crash.plan},
 * {@code events}, {@code drive.record} and {@code judge.model}.
 */
package io.mq.ctl.crash.drive.worker;
