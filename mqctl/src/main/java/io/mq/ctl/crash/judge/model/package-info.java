/**
 * Job: the states in which a crash can leave a folder, computed from the recorded calls of one
 * command, and the causes of those that fail a check.
 *
 * <p>A {@code CallLog} is the folder at the start and every call that changed it. {@code
 * CrashStates} lists what a kill, a power loss or a failed sync can make of it, {@code Failure}
 * chooses the calls that further runs should fail, and {@code Explanation}s explain the states that
 * a check rejects.
 *
 * <p>{@code Disk} has the rules of what a sync makes durable, with {@code Commits} for the journals
 * of ext4 and XFS and {@code UnsyncedNames} for the log of btrfs. {@code RealFileSystemsIT} checks
 * them against the real ones.
 *
 * <p>A {@code Folder} is immutable, and shares all that is unchanged with the one it was made from.
 * So a state costs time and memory in proportion to what differs, and so does comparing two.
 *
 * <p>Import rule: collections of the JDK, and the list of losses in {@code ctl.os.disk}. No
 * threads, clocks, files or randomness.
 */
package io.mq.ctl.crash.judge.model;
