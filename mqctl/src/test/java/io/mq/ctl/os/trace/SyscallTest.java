package io.mq.ctl.os.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.linux.Linux;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs the filters in an interpreter, so that both architectures are tested on either. */
final class SyscallTest {

  private static final int X86_64 = 0xc000003e;
  private static final int I386 = 0x40000003;
  private static final int ARM64 = 0xc00000b7;

  private static boolean reports(long[] filter, int architecture, int number, int argument) {
    int[] data = new int[16];
    data[0] = number;
    data[1] = architecture;
    data[6] = argument; // as the second argument and as the third
    data[8] = argument;
    int register = 0;
    for (int at = 0; ; at++) {
      int operand = (int) (filter[at] >> 32);
      int ifTrue = (int) (filter[at] >> 16 & 0xff);
      int ifFalse = (int) (filter[at] >> 24 & 0xff);
      switch ((int) (filter[at] & 0xffff)) {
        case 0x20 -> register = data[operand / 4];
        case 0x15 -> at += register == operand ? ifTrue : ifFalse;
        case 0x35 -> at += Integer.compareUnsigned(register, operand) >= 0 ? ifTrue : ifFalse;
        case 0x45 -> at += (register & operand) != 0 ? ifTrue : ifFalse;
        default -> {
          return operand == 0x7ff00000;
        }
      }
    }
  }

  @Test
  void the_filter_for_arm64_reports_changes_and_syncs_but_no_reads() {
    long[] filter = Syscall.filter(Architecture.ARM64, Syscall.Reports.CHANGES);

    assertTrue(reports(filter, ARM64, 82, 0), "fsync");
    assertTrue(reports(filter, ARM64, 56, Linux.O_TRUNC), "openat");
    assertTrue(reports(filter, ARM64, 56, Linux.O_CREAT), "openat");
    assertFalse(reports(filter, ARM64, 56, 0), "openat");
    assertTrue(reports(filter, ARM64, 29, Syscall.FICLONE), "ioctl");
    assertTrue(reports(filter, ARM64, 29, Syscall.FICLONERANGE), "ioctl");
    assertFalse(reports(filter, ARM64, 29, 0x5421), "ioctl");
    assertFalse(reports(filter, ARM64, 63, 0), "read");
    assertTrue(reports(filter, ARM64, 276, 0), "renameat2");
    assertFalse(reports(filter, ARM64, 52, 0), "fchmod");
    assertTrue(
        reports(Syscall.filter(Architecture.ARM64, Syscall.Reports.MODES), ARM64, 52, 0), "fchmod");
    assertEquals(Optional.of(Syscall.FSYNC), Syscall.of(Architecture.ARM64, ARM64, 82));
  }

  @Test
  void calls_of_other_abis_are_reported_and_not_mistaken_for_known_ones() {
    long[] filter = Syscall.filter(Architecture.X86_64, Syscall.Reports.CHANGES);

    assertFalse(reports(filter, X86_64, 0, 0), "read");
    assertTrue(reports(filter, X86_64, 0x40000000, 0), "read of x32");
    assertTrue(reports(filter, I386, 118, 0), "fsync of i386");
    assertEquals(Optional.empty(), Syscall.of(Architecture.X86_64, I386, 1));
  }

  @Test
  void a_system_without_the_means_is_refused_by_name() {
    assertEquals(
        "power losses of other programs need Linux, but this is Mac OS X",
        Requirements.missing("Mac OS X", "aarch64", "15.1").orElseThrow());
    assertTrue(Requirements.missing("Linux", "riscv64", "6.1").orElseThrow().endsWith("riscv64"));
    assertTrue(Requirements.missing("Linux", "amd64", "4.19.0-1").orElseThrow().contains("5.3"));
    assertEquals(Optional.empty(), Requirements.missing("Linux", "aarch64", "5.15.0"));
  }
}
