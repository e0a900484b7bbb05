package io.mq.ctl.os.linux;

/** The instructions of classic BPF that seccomp filters need. Jumps count what they skip. */
public final class Bpf {

  public static final long LOAD_NUMBER = load(0);
  public static final long LOAD_ARCHITECTURE = load(4);
  public static final long ALLOW = instruction(0x06, 0, 0, 0x7fff0000);

  private static final int ARGUMENTS_OFFSET = 16;

  private Bpf() {}

  /** Loads the lower half of an argument. */
  public static long loadArgument(int index) {
    return load(ARGUMENTS_OFFSET + Long.BYTES * index);
  }

  /** Loads the upper half of an argument. */
  public static long loadUpperHalf(int index) {
    return load(ARGUMENTS_OFFSET + Long.BYTES * index + Integer.BYTES);
  }

  public static long ifEqual(int value, int ifTrue, int ifFalse) {
    return instruction(0x15, ifTrue, ifFalse, value);
  }

  public static long ifAtLeast(int value, int ifTrue, int ifFalse) {
    return instruction(0x35, ifTrue, ifFalse, value);
  }

  public static long ifAnyBit(int bits, int ifTrue, int ifFalse) {
    return instruction(0x45, ifTrue, ifFalse, bits);
  }

  public static long jump(int distance) {
    return instruction(0x05, 0, 0, distance);
  }

  /** Stops the call for the tracer, which gets a mark of 16 bits with it. */
  public static long trace(int mark) {
    return instruction(0x06, 0, 0, 0x7ff00000 | mark);
  }

  /** Loads a word of {@code struct seccomp_data}. */
  private static long load(int offset) {
    return instruction(0x20, 0, 0, offset);
  }

  /** Packs a {@code struct sock_filter}. */
  private static long instruction(int code, int ifTrue, int ifFalse, int operand) {
    return code | (long) ifTrue << 16 | (long) ifFalse << 24 | (long) operand << 32;
  }
}
