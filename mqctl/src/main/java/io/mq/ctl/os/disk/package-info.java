/**
 * Job: power losses and other disk faults for programs that know nothing of them, without root.
 *
 * <p>A {@link io.mq.ctl.os.disk.Supervisor} starts a program under ptrace and a seccomp filter. The
 * kernel then stops each call that changes or syncs a file twice: before it runs, and before it
 * returns. At the first stop, the supervisor saves what a change may overwrite. At the second, it
 * learns what the call did; after a sync, it has forgotten what it saved. A power loss kills the
 * program and puts the saved bytes back. Unlike a seccomp notification, such a stop is never
 * interrupted by a signal.
 *
 * <p>Every doubt is resolved in one direction: a change that was not seen is never undone, and what
 * cannot be followed counts as synced. The latter is reported, so that no run ends OK because of
 * it.
 *
 * <p>Files are identified by device and inode, and paths are resolved through {@code /proc}, so the
 * program may run in namespaces of its own.
 *
 * <p>{@code CallDecoder} turns the calls that {@code ctl.os.trace} holds into {@code FileCall}s,
 * which {@code RunningCalls} applies to the model. {@code UnsyncedFile} is the model of what one
 * file may lose, and is pure. {@code PageCache} applies it to a folder, and {@code Journal} keeps
 * the changes of names and sizes in their order. Both draw from the list in {@link
 * io.mq.ctl.os.disk.Loss}.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.os.trace}, {@code ctl.os.point}, {@code
 * ctl.os.clock} and {@code ctl.os.linux}.
 */
package io.mq.ctl.os.disk;
