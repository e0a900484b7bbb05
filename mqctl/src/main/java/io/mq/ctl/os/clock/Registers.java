package io.mq.ctl.os.clock;

import java.io.IOException;

/** A copy of the registers of a thread on x86-64 that has stopped in a system call. Immutable. */
final class Registers {

  // Positions in struct user_regs_struct.
  private static final int[] ARGUMENTS = {14, 13, 12, 7, 9, 8};
  private static final int RAX = 10;
  private static final int ORIG_RAX = 15;
  private static final int RIP = 16;
  private static final int CS = 17;
  private static final int RSP = 19;

  private static final int CODE_SEGMENT_OF_64_BITS = 0x33;
  private static final int SYSCALL_BYTES = 2;
  private static final int NO_CALL = -1;

  private final long[] values;

  private Registers(long[] values) {
    this.values = values;
  }

  static Registers of(StoppedThread thread) throws IOException {
    return new Registers(thread.registers());
  }

  void applyTo(StoppedThread thread) throws IOException {
    thread.setRegisters(values);
  }

  boolean is64Bit() {
    return values[CS] == CODE_SEGMENT_OF_64_BITS;
  }

  int number() {
    return (int) values[ORIG_RAX];
  }

  long argument(int index) {
    return values[ARGUMENTS[index]];
  }

  /** Returns the result at the exit of the call: minus {@code errno} if it has failed. */
  long result() {
    return values[RAX];
  }

  long instruction() {
    return values[RIP];
  }

  long stack() {
    return values[RSP];
  }

  Registers withArgument(int index, long value) {
    return with(ARGUMENTS[index], value);
  }

  Registers withResult(long result) {
    return with(RAX, result);
  }

  /** At the entry of a call, returns the registers that skip it and make it return a result. */
  Registers answering(long result) {
    return with(ORIG_RAX, NO_CALL).withResult(result);
  }

  /** At the exit of a call, returns the registers that make it once more. */
  Registers repeating() {
    return calling(instruction() - SYSCALL_BYTES, number());
  }

  /** At the exit of a call, returns the registers that run a {@code syscall} instruction next. */
  Registers calling(long instruction, int number, long... arguments) {
    Registers next = with(RIP, instruction).with(ORIG_RAX, NO_CALL).with(RAX, number);
    for (int i = 0; i < arguments.length; i++) {
      next = next.withArgument(i, arguments[i]);
    }
    return next;
  }

  private Registers with(int register, long value) {
    long[] changed = values.clone();
    changed[register] = value;
    return new Registers(changed);
  }
}
