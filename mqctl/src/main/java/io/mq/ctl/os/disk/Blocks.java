package io.mq.ctl.os.disk;

import static io.mq.ctl.os.disk.Loss.PAGE;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.linux.RawPaths;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Syscall;
import io.mq.ctl.os.trace.Tracer.Held;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The pages of a file that have a block, because they were written or reserved. A full disk still
 * takes what goes there, and nothing else, whatever the size of the file is. Clusters and crash
 * tests both ask this class. Not thread-safe.
 */
public final class Blocks {

  private static final long FS_IOC_FIEMAP = 0xC020660BL;
  private static final int EXTENTS_PER_CALL = 32;

  // The layouts of struct fiemap, struct fiemap_extent and struct statx.
  private static final int MAPPED_AT = 20;
  private static final int COUNT_AT = 24;
  private static final int HEADER_BYTES = 32;
  private static final int EXTENT_LENGTH_AT = 16;
  private static final int EXTENT_BYTES = 56;
  private static final int STATX_BLOCKS = 0x400;
  private static final int STATX_BLOCKS_AT = 48;
  private static final int STATX_BYTES = 256;
  private static final int SECTOR = 512;

  /** The modes of {@code fallocate} that punch, collapse or insert a range. */
  private static final int WITHOUT_BLOCKS = 0x2 | 0x8 | 0x20;

  /** The bytes of a file for which a call needs blocks. */
  public record Range(long from, long to) {
    public long length() {
      return to - from;
    }
  }

  /** The end of each run of pages by its start, in bytes. No two touch each other. */
  private final NavigableMap<Long, Long> runs = new TreeMap<>();

  /** Returns where a call needs blocks. A new size alone needs none, and neither does a reflink. */
  public static Optional<Range> neededBy(Held held, FileCall call) {
    if (held.call().orElseThrow() == Syscall.FALLOCATE) {
      return Optional.of(new Range(held.argument(2), held.argument(2) + held.argument(3)))
          .filter(it ->
              (held.argument(1) & WITHOUT_BLOCKS) == 0 && it.from() >= 0 && it.to() > it.from());
    }
    return call instanceof FileCall.Write write && write.extent() != FileCall.Extent.WHOLE_RANGE
        ? Optional.of(new Range(write.from(), write.to()))
        : Optional.empty();
  }

  /** Asks the file system about a real file. */
  public static Blocks of(Path file) throws IOException {
    return of(file, new Range(0, Long.MAX_VALUE));
  }

  /** Does the same for a part of it. */
  static Blocks of(Path file, Range part) throws IOException {
    Blocks blocks = new Blocks();
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom(JAVA_BYTE, RawPaths.bytes(file)).address();
      int descriptor = Linux.call("open", name, Linux.O_NONBLOCK | Linux.O_CLOEXEC);
      boolean isMapped = descriptor >= 0 && blocks.addExtents(descriptor, part, arena);
      if (descriptor >= 0) {
        Linux.call("close", descriptor);
      }
      if (!isMapped) {
        // tmpfs tells only how many blocks there are. In doubt, no write is refused.
        MemorySegment status = arena.allocate(STATX_BYTES, Long.BYTES);
        Linux.require("statx", Caller.AT_FDCWD, name, 0, STATX_BLOCKS, status.address());
        long bytes = status.get(JAVA_LONG, STATX_BLOCKS_AT) * SECTOR;
        blocks.add(0, bytes == 0 ? 0 : Math.max(bytes, Files.size(file)));
      }
    }
    return blocks;
  }

  private boolean addExtents(int descriptor, Range part, Arena arena) {
    MemorySegment map = arena.allocate(HEADER_BYTES + EXTENTS_PER_CALL * EXTENT_BYTES, Long.BYTES);
    long next = down(part.from());
    for (int mapped = EXTENTS_PER_CALL; mapped == EXTENTS_PER_CALL && next < part.to(); ) {
      map.set(JAVA_LONG, 0, next);
      map.set(JAVA_LONG, Long.BYTES, part.to() - next);
      map.set(JAVA_INT, COUNT_AT, EXTENTS_PER_CALL);
      if (Linux.call("ioctl", descriptor, FS_IOC_FIEMAP, map.address()) < 0) {
        return false;
      }
      mapped = map.get(JAVA_INT, MAPPED_AT);
      for (long i = 0; i < mapped; i++) {
        MemorySegment extent = map.asSlice(HEADER_BYTES + i * EXTENT_BYTES);
        next = extent.get(JAVA_LONG, 0) + extent.get(JAVA_LONG, EXTENT_LENGTH_AT);
        add(extent.get(JAVA_LONG, 0), next);
      }
    }
    return true;
  }

  /** Returns how many bytes from an offset on need no new block, up to a length. */
  public long room(long from, long length) {
    return Math.min(length, endOfRun(from) - from);
  }

  private long endOfRun(long offset) {
    Map.Entry<Long, Long> run = runs.floorEntry(offset);
    return run == null ? offset : Math.max(offset, run.getValue());
  }

  /** Adds the pages that some bytes touch. */
  public void add(long from, long to) {
    if (from < to) {
      Map.Entry<Long, Long> before = runs.floorEntry(from);
      long start = before != null && before.getValue() >= down(from) ? before.getKey() : down(from);
      long end = endOfRun(up(to));
      runs.subMap(start, end).clear();
      runs.put(start, end);
    }
  }

  public void addAll(Blocks other) {
    other.runs.forEach(this::add);
  }

  /** Removes the pages that some bytes cover in full. */
  public void remove(long from, long to) {
    if (up(from) < down(to)) {
      long end = endOfRun(down(to));
      runs.subMap(up(from), end).clear();
      Optional.ofNullable(runs.lowerKey(up(from)))
          .ifPresent(start -> runs.merge(start, up(from), Math::min));
      add(down(to), end);
    }
  }

  private static long down(long offset) {
    return offset / PAGE * PAGE;
  }

  private static long up(long offset) {
    return down(Math.min(offset, Long.MAX_VALUE - PAGE) + PAGE - 1);
  }
}
