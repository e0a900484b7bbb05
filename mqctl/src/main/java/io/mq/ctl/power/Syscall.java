package io.mq.ctl.power;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The system calls that the supervisor sees, with their numbers on x86-64 and arm64. */
enum Syscall {
  WRITE(1, 64),
  PWRITE64(18, 68),
  WRITEV(20, 66),
  PWRITEV(296, 70),
  PWRITEV2(328, 287),
  SENDFILE(40, 71),
  SPLICE(275, 76),
  COPY_FILE_RANGE(326, 285),
  TRUNCATE(76, 45),
  FTRUNCATE(77, 46),
  FALLOCATE(285, 47),
  MMAP(9, 222),
  FSYNC(74, 82),
  FDATASYNC(75, 83),
  MSYNC(26, 227),
  SYNC(162, 81),
  SYNCFS(306, 267),
  IO_SETUP(206, 0),
  IO_URING_SETUP(425, 425),
  OPEN(2, -1),
  CREAT(85, -1),
  OPENAT(257, 56),
  OPENAT2(437, 437),
  // From here on, calls change only names.
  MKDIR(83, -1),
  MKDIRAT(258, 34),
  RMDIR(84, -1),
  UNLINK(87, -1),
  UNLINKAT(263, 35),
  LINK(86, -1),
  LINKAT(265, 37),
  SYMLINK(88, -1),
  SYMLINKAT(266, 36),
  RENAME(82, -1),
  RENAMEAT(264, 38),
  RENAMEAT2(316, 276);

  private static final int MAP_SHARED = 1;

  // Instructions of classic BPF, and offsets in struct seccomp_data.
  private static final int LOAD = 0x20;
  private static final int IF_EQUAL = 0x15;
  private static final int IF_AT_LEAST = 0x35;
  private static final int IF_ANY_BIT = 0x45;
  private static final int RETURN = 0x06;
  private static final int NUMBER_OFFSET = 0;
  private static final int ARCHITECTURE_OFFSET = 4;
  private static final int ARGUMENTS_OFFSET = 16;
  private static final long ALLOW = instruction(RETURN, 0, 0, 0x7fff0000);
  private static final long NOTIFY = instruction(RETURN, 0, 0, 0x7fc00000);

  /** Calls of the x32 ABI have this bit in their numbers. */
  private static final int X32 = 0x40000000;

  private final int x86;
  private final int arm;

  Syscall(int x86, int arm) {
    this.x86 = x86;
    this.arm = arm;
  }

  /** A processor architecture, and how its kernel numbers system calls. */
  static final class Architecture {

    static final Architecture X86_64 = new Architecture(0xc000003e, 317, call -> call.x86);
    static final Architecture ARM64 = new Architecture(0xc00000b7, 277, call -> call.arm);

    private final int audit;
    private final int seccomp;
    private final Map<Integer, Syscall> calls;

    private Architecture(int audit, int seccomp, Function<Syscall, Integer> number) {
      this.audit = audit;
      this.seccomp = seccomp;
      calls =
          Arrays.stream(values())
              .filter(call -> number.apply(call) >= 0)
              .collect(Collectors.toUnmodifiableMap(number, call -> call));
    }

    /** Returns the architecture that the property {@code os.arch} names, if it is supported. */
    static Optional<Architecture> named(String name) {
      return switch (name) {
        case "amd64", "x86_64" -> Optional.of(X86_64);
        case "aarch64" -> Optional.of(ARM64);
        default -> Optional.empty();
      };
    }

    /** Returns the number of the call {@code seccomp}, for which the C library has no function. */
    int seccomp() {
      return seccomp;
    }

    /** Returns the call that a notification names; empty if it is of another ABI. */
    Optional<Syscall> call(int architecture, int number) {
      return Optional.ofNullable(architecture == audit ? calls.get(number) : null);
    }

    /**
     * Returns the seccomp filter. It also reports all calls of other ABIs, such as those of 32-bit
     * programs, so that their syncs cannot go unnoticed.
     *
     * @param withNames whether to report changes of directories too
     */
    long[] filter(boolean withNames) {
      List<Long> code = new ArrayList<>();
      code.add(instruction(LOAD, 0, 0, ARCHITECTURE_OFFSET));
      code.addAll(List.of(instruction(IF_EQUAL, 1, 0, audit), NOTIFY));
      code.add(instruction(LOAD, 0, 0, NUMBER_OFFSET));
      code.addAll(List.of(instruction(IF_AT_LEAST, 0, 1, X32), NOTIFY));
      calls.forEach(
          (number, call) -> {
            List<Long> decision = call.decision(withNames);
            code.add(instruction(IF_EQUAL, 0, decision.size(), number));
            code.addAll(decision);
          });
      code.add(ALLOW);
      return code.stream().mapToLong(Long::longValue).toArray();
    }
  }

  private List<Long> decision(boolean withNames) {
    int openFlags = withNames ? Linux.O_TRUNC | Linux.O_CREAT : Linux.O_TRUNC;
    return switch (this) {
      case OPEN -> notifyIfAnyBit(1, openFlags);
      case OPENAT -> notifyIfAnyBit(2, openFlags);
      case MMAP -> notifyIfAnyBit(3, MAP_SHARED);
      default -> List.of(withNames || compareTo(MKDIR) < 0 ? NOTIFY : ALLOW);
    };
  }

  private static List<Long> notifyIfAnyBit(int argument, int bits) {
    return List.of(
        instruction(LOAD, 0, 0, ARGUMENTS_OFFSET + Long.BYTES * argument),
        instruction(IF_ANY_BIT, 0, 1, bits),
        NOTIFY,
        ALLOW);
  }

  /** Packs a {@code struct sock_filter}; jumps count the instructions that they skip. */
  private static long instruction(int code, int ifTrue, int ifFalse, int operand) {
    return code | (long) ifTrue << 16 | (long) ifFalse << 24 | (long) operand << 32;
  }
}
