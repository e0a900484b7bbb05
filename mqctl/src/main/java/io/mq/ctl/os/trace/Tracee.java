package io.mq.ctl.os.trace;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mq.ctl.os.clock.StoppedThread;
import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A thread that is stopped under ptrace(2). Only the thread that traces it may call these methods.
 * It can be killed at any time; requests then fail, and its end is the next event.
 *
 * @param thread its id in the namespace of the supervisor
 */
record Tracee(int thread, Architecture architecture) implements StoppedThread {

  /** The signal of a stop at the entry or the exit of a call. */
  static final int CALL_STOP = 0x85;

  private static final int POKEDATA = 5;
  private static final int CONT = 7;
  private static final int SYSCALL = 24;
  private static final int GETEVENTMSG = 0x4201;
  private static final int GETREGSET = 0x4204;
  private static final int SETREGSET = 0x4205;
  private static final int SEIZE = 0x4206;
  private static final int INTERRUPT = 0x4207;
  private static final int LISTEN = 0x4208;
  private static final int GET_SYSCALL_INFO = 0x420e;

  /** TRACESYSGOOD, TRACEFORK, TRACEVFORK, TRACECLONE, TRACEEXEC, TRACESECCOMP and EXITKILL. */
  private static final int OPTIONS = 0x1 | 0x2 | 0x4 | 0x8 | 0x10 | 0x80 | 0x100000;

  private static final int NT_PRSTATUS = 1;
  private static final int NT_ARM_SYSTEM_CALL = 0x404;
  private static final int MAX_REGISTERS = 34;
  private static final int INFO_BYTES = 88;
  private static final int INFO_EXIT = 2;
  private static final int PR_SET_NO_NEW_PRIVS = 38;
  private static final int SET_MODE_FILTER = 1;

  /** A function may use this much memory below its stack pointer. */
  private static final int RED_ZONE_BYTES = 128;

  /** A {@code struct ptrace_syscall_info}: the call at which the thread has stopped. */
  record Stop(MemorySegment info) {

    boolean isExit() {
      return info.get(JAVA_BYTE, 0) == INFO_EXIT;
    }

    int abi() {
      return info.get(JAVA_INT, 4);
    }

    long stack() {
      return info.get(JAVA_LONG, 16);
    }

    /** Valid at the entry. */
    int number() {
      return (int) info.get(JAVA_LONG, 24);
    }

    /** Valid at the entry. */
    long argument(int index) {
      return info.get(JAVA_LONG, 32 + (long) Long.BYTES * index);
    }

    /** Valid where a filter has stopped the call: the mark that it gave it. */
    int mark() {
      return info.get(JAVA_INT, 80);
    }

    /** Valid at the exit; minus {@code errno} if the call has failed. */
    long result() {
      return info.get(JAVA_LONG, 24);
    }
  }

  /**
   * Traces a process that has stopped itself, and puts it and all that it starts under a filter.
   * The process installs the filter itself, so that no thread of this JVM is ever under one.
   */
  void attach(long[] filter) throws IOException {
    int seized = Linux.call("ptrace", SEIZE, thread, 0, OPTIONS);
    if (seized < 0) {
      throw new IOException(
          ("the kernel refuses ptrace (errno %d), as it does under a debugger, in some sandboxes,"
                  + " and if kernel.yama.ptrace_scope is 2 or 3")
              .formatted(-seized));
    }
    Linux.call("kill", thread, Linux.SIGCONT);
    ByteBuffer program = ByteBuffer.allocate(Long.BYTES * (2 + filter.length));
    long address = (awaitCall().stack() - RED_ZONE_BYTES - program.capacity()) & -Long.BYTES;
    program
        .order(ByteOrder.LITTLE_ENDIAN)
        .asLongBuffer()
        .put(filter.length)
        .put(address + 2 * Long.BYTES)
        .put(filter);
    new Caller(thread).write(address, program);
    long result = inject(architecture.seccomp(), SET_MODE_FILTER, 0, address);
    if (result == -Linux.EACCES) {
      inject(architecture.prctl(), PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
      result = inject(architecture.seccomp(), SET_MODE_FILTER, 0, address);
    }
    if (result < 0) {
      throw new IOException(
          "the kernel refuses a seccomp filter (errno %d), as it does in some sandboxes"
              .formatted(-result));
    }
    resume(0);
  }

  /**
   * Makes another call in place of the one at whose entry the thread is, and then returns there.
   */
  private long inject(int number, long... arguments) throws IOException {
    int original = stop().number();
    long[] saved = registers();
    setCall(number, architecture.withArguments(saved, arguments));
    resumeUntilCall(0);
    long result = awaitCall().result();
    setRegisters(architecture.beforeCall(saved, original));
    resumeUntilCall(0);
    awaitCall();
    return result;
  }

  private Stop awaitCall() throws IOException {
    while (true) {
      WaitStatus status = WaitStatus.await(thread, 0);
      if (!status.isStop()) {
        throw new IOException("the process ended before it could be traced");
      }
      if (status.signal() == CALL_STOP) {
        return stop();
      }
      resumeUntilCall(0);
    }
  }

  Stop stop() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment info = arena.allocate(INFO_BYTES, Long.BYTES);
      Linux.require("ptrace", GET_SYSCALL_INFO, thread, INFO_BYTES, info.address());
      return new Stop(MemorySegment.ofArray(info.toArray(JAVA_LONG)));
    }
  }

  /** Returns the id that the thread had before it called {@code execve}. */
  int formerThread() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(JAVA_LONG);
      Linux.require("ptrace", GETEVENTMSG, thread, 0, message.address());
      return (int) message.get(JAVA_LONG, 0);
    }
  }

  /** Lets the thread run, and delivers a signal unless that is 0. */
  void resume(int signal) {
    Linux.call("ptrace", CONT, thread, 0, signal);
  }

  /** Like {@link #resume}, and stops the thread at the next entry or exit of any call. */
  void resumeUntilCall(int signal) {
    Linux.call("ptrace", SYSCALL, thread, 0, signal);
  }

  /** Makes a thread that is not stopped leave its call, as a signal without a handler would. */
  void interrupt() {
    Linux.call("ptrace", INTERRUPT, thread, 0, 0);
  }

  /** Leaves the thread stopped until its process gets SIGCONT. */
  void stayPaused() {
    Linux.call("ptrace", LISTEN, thread, 0, 0);
  }

  /** Skips the call at whose entry the thread is, and makes it return an error. */
  void fail(int errno) throws IOException {
    setCall(-1, architecture.withResult(registers(), -errno));
    resume(0);
  }

  private void setCall(int number, long[] registers) throws IOException {
    if (architecture == Architecture.ARM64) {
      transfer(SETREGSET, NT_ARM_SYSTEM_CALL, new long[] {number}, Integer.BYTES);
    } else {
      registers[Architecture.ORIG_RAX] = number;
    }
    setRegisters(registers);
  }

  @Override
  public long process() throws IOException {
    return new Caller(thread).process();
  }

  @Override
  public void poke(long address, long word) throws IOException {
    Linux.require("ptrace", POKEDATA, thread, address, word);
  }

  @Override
  public long[] registers() throws IOException {
    return transfer(GETREGSET, NT_PRSTATUS, new long[MAX_REGISTERS], MAX_REGISTERS * Long.BYTES);
  }

  @Override
  public void setRegisters(long[] registers) throws IOException {
    transfer(SETREGSET, NT_PRSTATUS, registers, MAX_REGISTERS * Long.BYTES);
  }

  private long[] transfer(int request, int set, long[] values, int bytes) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocateFrom(JAVA_LONG, values);
      long vector = arena.allocateFrom(JAVA_LONG, buffer.address(), bytes).address();
      Linux.require("ptrace", request, thread, set, vector);
      return buffer.toArray(JAVA_LONG);
    }
  }
}
