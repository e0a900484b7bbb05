/**
 * Job: a wall clock of its own for a program that knows nothing of it, without root (x86-64).
 *
 * <p>Programs read the time from the vDSO, a small library that the kernel maps into each process.
 * Before a new program runs its first instruction, {@code PageInstaller} maps a {@code ClockPage}
 * into it and points the symbols of its vDSO at the {@code ClockCode} there. The page is shared
 * memory, so children inherit it, and {@code NodeClock} sets the clock of all processes at once
 * without stopping them.
 *
 * <p>The kernel still knows only the real time. So a seccomp filter stops each {@code ClockCall},
 * which takes or returns a time of the wall clock, and {@link io.mq.ctl.os.clock.ClockTracing}
 * translates it. What cannot be translated is recorded as a doubt, and a run with a doubt is
 * undecided.
 *
 * <p>The tracer of {@code disk} stops the threads, and shows them to this package as {@link
 * io.mq.ctl.os.clock.StoppedThread}s.
 *
 * <p>Import rule: the JDK, {@code shared} and {@code ctl.os.linux}.
 */
package io.mq.ctl.os.clock;
