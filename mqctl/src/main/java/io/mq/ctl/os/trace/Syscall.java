package io.mq.ctl.os.trace;

import io.mq.ctl.os.linux.Bpf;
import io.mq.ctl.os.linux.Linux;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The system calls that the supervisor sees, with their numbers on x86-64 and arm64. */
public enum Syscall {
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
  IOCTL(16, 29),
  MMAP(9, 222),
  MREMAP(25, 216),
  MPROTECT(10, 226),
  PKEY_MPROTECT(329, 288),
  REMAP_FILE_PAGES(216, 234),
  PTRACE(101, 117),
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
  // From here on, calls change only names and permissions.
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
  RENAMEAT2(316, 276),
  // From here on, calls change only permissions. An access control list includes them.
  CHMOD(90, -1),
  FCHMOD(91, 52),
  FCHMODAT(268, 53),
  FCHMODAT2(452, 452),
  SETXATTR(188, 5),
  LSETXATTR(189, 6),
  FSETXATTR(190, 7);

  public static final int PROT_WRITE = 2;

  /** The requests of {@code ioctl} that make reflinks. */
  static final int FICLONE = 0x40049409;

  public static final int FICLONERANGE = 0x4020940d;

  private static final int MAP_SHARED = 1;
  private static final List<Syscall> ALL = List.of(values());

  private static final long TRACE = Bpf.trace(0);

  /** Calls of the x32 ABI have this bit in their numbers. */
  private static final int X32 = 0x40000000;

  private final int x86;
  private final int arm;

  Syscall(int x86, int arm) {
    this.x86 = x86;
    this.arm = arm;
  }

  /** Returns the call that has a number; empty if it is of another ABI. */
  static Optional<Syscall> of(Architecture architecture, int abi, int number) {
    for (Syscall call : ALL) {
      if (call.number(architecture) == number && number >= 0 && abi == architecture.abi()) {
        return Optional.of(call);
      }
    }
    return Optional.empty();
  }

  private int number(Architecture architecture) {
    return architecture.choose(x86, arm);
  }

  /** Which calls a filter reports. Each includes those before it. */
  public enum Reports {
    /** The calls that change the contents or the names of files. */
    CHANGES,
    /** Also changes of permissions, and each open for writing. */
    MODES,
    /** Also each open for reading. */
    READS
  }

  /**
   * Returns the seccomp filter. It also reports all calls of other ABIs, such as those of 32-bit
   * programs, so that their syncs cannot go unnoticed.
   */
  public static long[] filter(Architecture architecture, Reports reports) {
    List<Long> code = new ArrayList<>();
    code.add(Bpf.LOAD_ARCHITECTURE);
    code.addAll(List.of(Bpf.ifEqual(architecture.abi(), 1, 0), TRACE));
    code.add(Bpf.LOAD_NUMBER);
    code.addAll(List.of(Bpf.ifAtLeast(X32, 0, 1), TRACE));
    for (Syscall call : ALL) {
      if (call.number(architecture) >= 0) {
        List<Long> decision = call.decision(reports);
        code.add(Bpf.ifEqual(call.number(architecture), 0, decision.size()));
        code.addAll(decision);
      }
    }
    code.add(Bpf.ALLOW);
    return code.stream().mapToLong(Long::longValue).toArray();
  }

  private List<Long> decision(Reports reports) {
    if (reports == Reports.READS && (this == OPEN || this == OPENAT)) {
      return List.of(TRACE);
    }
    boolean withModes = reports != Reports.CHANGES;
    int openFlags = Linux.O_TRUNC | Linux.O_CREAT | (withModes ? Linux.O_ACCMODE : 0);
    return switch (this) {
      case OPEN -> traceIfAnyBit(1, openFlags);
      case OPENAT -> traceIfAnyBit(2, openFlags);
      case MMAP -> traceIfAnyBit(3, MAP_SHARED);
      case MPROTECT, PKEY_MPROTECT -> traceIfAnyBit(2, PROT_WRITE);
      case IOCTL ->
          List.of(
              Bpf.loadArgument(1),
              Bpf.ifEqual(FICLONE, 1, 0),
              Bpf.ifEqual(FICLONERANGE, 0, 1),
              TRACE,
              Bpf.ALLOW);
      default -> List.of(withModes || compareTo(CHMOD) < 0 ? TRACE : Bpf.ALLOW);
    };
  }

  private static List<Long> traceIfAnyBit(int argument, int bits) {
    return List.of(Bpf.loadArgument(argument), Bpf.ifAnyBit(bits, 0, 1), TRACE, Bpf.ALLOW);
  }
}
