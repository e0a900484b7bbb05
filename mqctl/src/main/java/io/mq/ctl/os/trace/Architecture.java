package io.mq.ctl.os.trace;

import io.mq.ctl.os.linux.Linux;
import java.util.Optional;

/** A processor architecture: how its kernel numbers system calls, and passes them in registers. */
public enum Architecture {
  X86_64,
  ARM64;

  // Positions in struct user_regs_struct of x86-64, and in struct user_pt_regs of arm64.
  static final int ORIG_RAX = 15;
  private static final int RAX = 10;
  private static final int RIP = 16;
  private static final int[] X86_ARGUMENTS = {14, 13, 12, 7, 9, 8};
  private static final int PC = 32;

  /** Returns the architecture that the property {@code os.arch} names, if it is supported. */
  public static Optional<Architecture> named(String name) {
    return switch (name) {
      case "amd64", "x86_64" -> Optional.of(X86_64);
      case "aarch64" -> Optional.of(ARM64);
      default -> Optional.empty();
    };
  }

  int choose(int x86, int arm) {
    return this == X86_64 ? x86 : arm;
  }

  /** Returns the {@code AUDIT_ARCH} value that marks calls of the native ABI. */
  int abi() {
    return choose(0xc000003e, 0xc00000b7);
  }

  int seccomp() {
    return choose(317, 277);
  }

  int prctl() {
    return choose(157, 167);
  }

  long argument(long[] registers, int index) {
    return registers[choose(X86_ARGUMENTS[index], index)];
  }

  long[] withArguments(long[] registers, long... arguments) {
    long[] changed = registers.clone();
    for (int i = 0; i < arguments.length; i++) {
      changed[choose(X86_ARGUMENTS[i], i)] = arguments[i];
    }
    return changed;
  }

  long[] withArgument(long[] registers, int index, long value) {
    long[] changed = registers.clone();
    changed[choose(X86_ARGUMENTS[index], index)] = value;
    return changed;
  }

  long[] withResult(long[] registers, long result) {
    long[] changed = registers.clone();
    changed[choose(RAX, 0)] = result;
    return changed;
  }

  /** Takes the registers at the entry of a call, and returns those that make it once more. */
  long[] beforeCall(long[] registers, int number) {
    long[] changed = this == X86_64 ? withResult(registers, number) : registers.clone();
    changed[choose(RIP, PC)] -= choose(2, 4);
    return changed;
  }

  /**
   * Returns true if the registers are those after a call that failed with {@code EINTR}. On arm64,
   * they do not tell a call from other code.
   */
  boolean isInterrupted(long[] registers) {
    return this == X86_64 && registers[ORIG_RAX] >= 0 && registers[RAX] == -Linux.EINTR;
  }
}
