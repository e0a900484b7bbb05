/**
 * Job: runs a program under ptrace and a seccomp filter, without root. {@code Tracer} holds the
 * selected system calls until a handler has answered, and {@code Caller} reads their arguments
 * through {@code /proc}. What a call does to files is the business of {@code ctl.os.disk}.
 *
 * <p>The same tracer serves {@code ctl.os.clock}, because a process can have only one.
 *
 * <p>Import rule: the JDK, {@code ctl.os.clock} and {@code ctl.os.linux}.
 */
package io.mq.ctl.os.trace;
