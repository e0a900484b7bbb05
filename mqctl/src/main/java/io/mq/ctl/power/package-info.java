/**
 * Job: power losses and other disk faults for programs that know nothing of them, without root.
 *
 * <p>A {@link io.mq.ctl.power.Supervisor} starts a program under a seccomp filter. The kernel then
 * holds each call that changes or syncs a file until the supervisor has looked at it. Before a
 * change, the supervisor saves what the change overwrites; at a sync, it forgets what it saved. A
 * power loss kills the program and puts the saved bytes back.
 *
 * <p>The supervisor sees a call before it runs, and learns neither its result nor when it ends. It
 * is safe all the same, because every doubt is resolved in one direction: a change that was not
 * seen is never undone, a sync counts from the moment at which it is called, and what cannot be
 * followed counts as synced.
 *
 * <p>{@code UnsyncedFile} is the model of what one file may lose, and is pure. {@code PageCache}
 * applies it to a folder, and {@code UnsyncedNames} does the same for names in directories. {@code
 * Syscall}, {@code Caller} and {@code Listener} turn system calls into {@code FileCall}s.
 *
 * <p>Import rule: the JDK and {@code shared}; nothing else of mqctl.
 */
package io.mq.ctl.power;
