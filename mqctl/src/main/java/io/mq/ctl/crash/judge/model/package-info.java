/**
 * Job: the states in which a crash can leave a folder, computed from the recorded calls of one
 * command, and the causes of those that fail a check.
 *
 * <p>{@code CrashStates} lists what a kill, a power loss or a failed sync can make of it, {@code
 * Failure} chooses the calls that further runs should fail, and {@code Explanation}s explain the
 * states that a check rejects.
 *
 * <p>{@code Disk} has the rules of what a sync makes durable, with {@code Commits} for the journals
 * of ext4 and XFS and {@code UnsyncedNames} for the log of btrfs. {@code RealFileSystemsIT} checks
 * them against the real ones.
 *
 * <p>Import rule: {@code ctl.crash.events}, the list of losses in {@code ctl.os.disk}, and what
 * keys are made of. No files, processes, threads or clocks.
 */
package io.mq.ctl.crash.judge.model;
