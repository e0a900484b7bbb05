package io.mq.ctl.os.clock;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Where the vDSO and the {@link ClockPage} lie in a process.
 *
 * @param pageInode identifies the page; 0 if the process has none
 */
record MemoryMap(long vdsoStart, long vdsoEnd, long pageStart, long pageInode) {

  static MemoryMap of(int thread) throws IOException {
    String[] vdso = null;
    long pageStart = 0;
    long pageInode = 0;
    Path file = Path.of("/proc/" + thread + "/maps");
    for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
      // start-end permissions offset device inode file
      if (line.endsWith(" [vdso]")) {
        vdso = line.split("[- ]", 3);
      } else if (pageInode == 0 && line.endsWith(" /memfd:" + ClockPage.NAME + " (deleted)")) {
        pageStart = address(line.substring(0, line.indexOf('-')));
        pageInode = Long.parseUnsignedLong(line.split(" +", 6)[4]);
      }
    }
    if (vdso == null) {
      throw new IOException("the process has no vDSO");
    }
    return new MemoryMap(address(vdso[0]), address(vdso[1]), pageStart, pageInode);
  }

  private static long address(String hex) {
    return Long.parseUnsignedLong(hex, 16);
  }

  boolean isInVdso(long address) {
    return address >= vdsoStart && address <= vdsoEnd;
  }
}
