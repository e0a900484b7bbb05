package io.mq.ctl.os.disk;

import io.mq.ctl.os.disk.FileCall.Write;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A write in the middle of which the power fails. The kernel carries it out, and its end is then
 * undone, so that nothing is written that the call would not have written.
 */
final class TornWrite {

  /**
   * What is left of a write.
   *
   * @param kept how many of its bytes have reached the disk
   * @param size the size of the file, which has zeros after those bytes if it has grown further
   */
  record Tear(Loss kind, long kept, long size) {}

  private final Write write;
  private final byte[] overwritten;

  /** Saves what a write that has not run yet will overwrite. */
  TornWrite(Write write, Contents file) throws IOException {
    this.write = write;
    long end = Math.min(write.to(), write.file().size());
    overwritten = file.read(write.from(), (int) Math.max(0, end - write.from()));
  }

  /** Returns true if what the write overwrites is small enough to be saved. */
  static boolean fits(Write write) {
    return write.extent() != FileCall.Extent.WHOLE_RANGE
        && Math.min(write.to(), write.file().size()) - write.from()
            <= UnsyncedFile.MAX_CHANGE_BYTES;
  }

  /**
   * Chooses what the power loss leaves of a write; empty if it lies within one sector of the file,
   * and so cannot be torn.
   *
   * @param size the size of the file before the write
   * @param withPosix whether an append may end at any byte
   */
  static Optional<Tear> choose(
      long from, long length, long size, boolean withPosix, RandomGenerator random) {
    long to = from + length;
    if (from >= size && withPosix && length > 1) {
      long end = random.nextLong(from + 1, to);
      return Optional.of(new Tear(Loss.PARTIAL_APPEND, end - from, end));
    }
    if (from < size) {
      long end = boundary(from, Math.min(to, size + 1), Loss.SECTOR, random);
      if (end > from) {
        return Optional.of(new Tear(Loss.TORN_PAGE, end - from, size));
      }
      if (to <= size) {
        return Optional.empty();
      }
    }
    long end = boundary(from, to, Loss.PAGE, random);
    return Optional.of(
        random.nextBoolean()
            ? new Tear(Loss.ZEROED_APPEND, end - from, to)
            : new Tear(Loss.LATER_PAGES, end - from, end == from ? size : end));
  }

  /** Returns a multiple of the unit between two offsets, or the first one if there is none. */
  private static long boundary(long from, long to, int unit, RandomGenerator random) {
    long first = from / unit + 1;
    long last = (to - 1) / unit;
    return first > last ? from : random.nextLong(first, last + 1) * unit;
  }

  /** Undoes all but the first bytes of the write. */
  void apply(Tear tear, Contents file) throws IOException {
    if (tear.kept() < overwritten.length) {
      byte[] rest = Arrays.copyOfRange(overwritten, (int) tear.kept(), overwritten.length);
      file.write(write.from() + tear.kept(), rest);
    }
    file.resize(Math.max(write.file().size(), write.from() + tear.kept()));
    file.resize(tear.size());
  }
}
