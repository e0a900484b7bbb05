package io.mq.ctl.os.clock;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The functions that replace those of the vDSO, for x86-64. They find their variables at fixed
 * distances, in the same {@link ClockPage}. {@code ClockCodeTest} assembles the right column and
 * compares it with the left one.
 */
final class ClockCode {

  /** The functions, by the names that they have in the vDSO. */
  static final List<String> FUNCTIONS = List.of("clock_gettime", "gettimeofday", "time");

  static final String LISTING =
      """
                       | clock_gettime:                  # edi: the clock, rsi: the timespec
      85ff             |   test edi, edi                 # CLOCK_REALTIME
      7418             |   jz wall
      83ff05           |   cmp edi, 5                    # CLOCK_REALTIME_COARSE
      7413             |   je wall
      83ff0b           |   cmp edi, 11                   # CLOCK_TAI
      7406             |   je tai
      ff25ec0f0000     |   jmp [rip+kernel]              # Other clocks do not move.
                       | tai:
      b8e4000000       |   mov eax, 228                  # The supervisor answers this.
      0f05             |   syscall
      c3               |   ret
                       | wall:
      53               |   push rbx
      56               |   push rsi
      57               |   push rdi
                       | again:
      488b1de20f0000   |   mov rbx, [rip+version]
      8b3c24           |   mov edi, [rsp]
      488b742408       |   mov rsi, [rsp+8]
      ff15cc0f0000     |   call [rip+kernel]             # Reads the real time.
      85c0             |   test eax, eax
      755f             |   jnz done
      488b742408       |   mov rsi, [rsp+8]
      48690600ca9a3b   |   imul rax, [rsi], 1000000000   # See ClockSetting.shownAt.
      48034608         |   add rax, [rsi+8]
      482b05c10f0000   |   sub rax, [rip+since]
      7902             |   jns scale
      31c0             |   xor eax, eax
                       | scale:
      48f725c60f0000   |   mul qword ptr [rip+speed]
      480facd020       |   shrd rax, rdx, 32
      480305b20f0000   |   add rax, [rip+shown]
      483b1d9b0f0000   |   cmp rbx, [rip+version]        # Has the setting changed?
      75b0             |   jne again
      f6c301           |   test bl, 1                    # Is it changing?
      75ab             |   jnz again
      483b1dad0f0000   |   cmp rbx, [rip+seen]           # Leaves the evidence, once.
      7407             |   je split
      48891da40f0000   |   mov [rip+seen], rbx
                       | split:
      31d2             |   xor edx, edx                  # Seconds and nanoseconds.
      b900ca9a3b       |   mov ecx, 1000000000
      48f7f1           |   div rcx
      488906           |   mov [rsi], rax
      48895608         |   mov [rsi+8], rdx
      31c0             |   xor eax, eax
                       | done:
      5f               |   pop rdi
      5e               |   pop rsi
      5b               |   pop rbx
      c3               |   ret
                       | gettimeofday:                   # rdi: the timeval, rsi: the zone
      31c0             |   xor eax, eax
      4885f6           |   test rsi, rsi
      7403             |   jz no_zone
      488906           |   mov [rsi], rax
                       | no_zone:
      4885ff           |   test rdi, rdi
      741c             |   jz no_time
      57               |   push rdi
      4889fe           |   mov rsi, rdi
      31ff             |   xor edi, edi
      e867ffffff       |   call wall
      5f               |   pop rdi
      48695708d34d6210 |   imul rdx, [rdi+8], 274877907  # Divides by 1000.
      48c1ea26         |   shr rdx, 38
      48895708         |   mov [rdi+8], rdx
                       | no_time:
      c3               |   ret
                       | time:                           # rdi: where to copy the result
      57               |   push rdi
      4883ec10         |   sub rsp, 16
      4889e6           |   mov rsi, rsp
      bf05000000       |   mov edi, 5
      e843ffffff       |   call wall
      58               |   pop rax
      5a               |   pop rdx
      5f               |   pop rdi
      4885ff           |   test rdi, rdi
      7403             |   jz no_copy
      488907           |   mov [rdi], rax
                       | no_copy:
      c3               |   ret
      """;

  private ClockCode() {}

  static byte[] bytes() {
    return bytesOf(LISTING);
  }

  /** Returns the distance of a function from the first one. */
  static int offsetOf(String function) {
    return bytesOf(LISTING.substring(0, LISTING.indexOf("| " + function + ":") + 1)).length;
  }

  private static byte[] bytesOf(String listing) {
    return HexFormat.of()
        .parseHex(
            listing
                .lines()
                .map(line -> line.substring(0, line.indexOf('|')).strip())
                .collect(Collectors.joining()));
  }
}
