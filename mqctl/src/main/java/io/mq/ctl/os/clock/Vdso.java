package io.mq.ctl.os.clock;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The layout of this kernel's vDSO, which is the same in all 64-bit processes. All numbers are
 * distances from its start.
 *
 * @param symbols for each symbol that must be redirected, where its value is, and its function
 * @param clockGettime the kernel's own {@code clock_gettime}
 * @param syscall two bytes that make a {@code syscall} instruction
 */
record Vdso(Map<Integer, String> symbols, long clockGettime, long syscall) {

  // Positions in the structs Elf64_Ehdr, Elf64_Shdr and Elf64_Sym.
  private static final int SECTIONS = 40;
  private static final int SECTION_COUNT = 60;
  private static final int SECTION_BYTES = 64;
  private static final int SECTION_TYPE = 4;
  private static final int SECTION_START = 24;
  private static final int SECTION_SIZE = 32;
  private static final int SECTION_LINK = 40;
  private static final int SYMBOL_BYTES = 24;
  private static final int SYMBOL_VALUE = 8;

  private static final int DYNAMIC_SYMBOLS = 11;
  private static final String SYSCALL = "\u000f\u0005";

  /** Reads the vDSO of this process. */
  static Vdso read() throws IOException {
    int self = (int) ProcessHandle.current().pid();
    MemoryMap map = MemoryMap.of(self);
    int size = (int) (map.vdsoEnd() - map.vdsoStart());
    ByteBuffer elf = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    elf.asLongBuffer()
        .put(new Memory(self).read(map.vdsoStart(), size / Long.BYTES).orElse(new long[0]));
    String text = new String(elf.array(), StandardCharsets.ISO_8859_1);
    int table = symbolTable(elf);
    int names = elf.getInt(section(elf, elf.getInt(table + SECTION_LINK)) + SECTION_START);
    Map<Integer, String> symbols = new HashMap<>();
    long clockGettime = 0;
    for (int i = 0; i < elf.getInt(table + SECTION_SIZE); i += SYMBOL_BYTES) {
      int symbol = elf.getInt(table + SECTION_START) + i;
      int name = names + elf.getInt(symbol);
      String function = text.substring(name, text.indexOf(0, name)).replace("__vdso_", "");
      if (ClockCode.FUNCTIONS.contains(function)) {
        symbols.put(symbol + SYMBOL_VALUE, function);
      }
      if (function.equals("clock_gettime")) {
        clockGettime = elf.getLong(symbol + SYMBOL_VALUE);
      }
    }
    if (clockGettime == 0 || !text.contains(SYSCALL)) {
      throw new IOException("the vDSO has no clock_gettime");
    }
    return new Vdso(symbols, clockGettime, text.indexOf(SYSCALL));
  }

  private static int symbolTable(ByteBuffer elf) throws IOException {
    for (int i = 0; i < elf.getShort(SECTION_COUNT); i++) {
      if (elf.getInt(section(elf, i) + SECTION_TYPE) == DYNAMIC_SYMBOLS) {
        return section(elf, i);
      }
    }
    throw new IOException("the vDSO has no symbols");
  }

  private static int section(ByteBuffer elf, int index) {
    return elf.getInt(SECTIONS) + SECTION_BYTES * index;
  }
}
