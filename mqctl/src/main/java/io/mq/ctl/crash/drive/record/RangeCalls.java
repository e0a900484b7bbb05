package io.mq.ctl.crash.drive.record;

import static io.mq.ctl.os.disk.Loss.PAGE;

import io.mq.ctl.crash.drive.record.LiveFolder.Node;
import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.os.disk.PinnedFile;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Target;
import io.mq.ctl.os.trace.Syscall;
import io.mq.ctl.os.trace.Tracer.Held;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Carries out a call that zeroes, removes, inserts or clones a range of a file, in place of the
 * kernel. File systems support different ones, and the one that holds the copy of the tested folder
 * must not decide what the command does. Each method returns the call's errno, or 0.
 */
record RangeCalls(LiveFolder folder, Surroundings surroundings, Node file, Held held) {

  /** The flag of {@code fallocate} that only reserves space. */
  static final int KEEP_SIZE = 1;

  private static final int PUNCH_HOLE = 2;
  private static final int COLLAPSE_RANGE = 8;
  private static final int ZERO_RANGE = 0x10;
  private static final int INSERT_RANGE = 0x20;

  /** Gives the new bytes for a part of one page. */
  private interface Source {
    byte[] read(long position, int length) throws IOException;
  }

  private static final Source ZEROS = (_, length) -> new byte[length];

  int run() throws IOException {
    return held.call().orElseThrow() == Syscall.FALLOCATE
        ? fallocate((int) held.argument(1), held.argument(2), held.argument(3))
        : reflink();
  }

  private int fallocate(int mode, long from, long length) throws IOException {
    long to = from + length;
    long size = folder.bytes(file).size();
    if (from < 0 || length <= 0) {
      return Linux.EINVAL;
    } else if (to < 0) {
      return Linux.EFBIG;
    }
    boolean isAligned = (from | length) % PAGE == 0;
    switch (mode) {
      case PUNCH_HOLE | KEEP_SIZE -> {
        change("punch a hole of", from, to, to, size, ZEROS);
        file.blocks.remove(from, to);
        return 0;
      }
      case ZERO_RANGE -> change("zero", from, to, to, Math.max(size, to), ZEROS);
      case ZERO_RANGE | KEEP_SIZE -> change("zero", from, to, to, size, ZEROS);
      case COLLAPSE_RANGE -> {
        if (!isAligned || to >= size) {
          return Linux.EINVAL;
        }
        Source later = (at, count) -> file.pin.read(at + length, count);
        change("remove", from, to, Long.MAX_VALUE, size - length, later);
      }
      case INSERT_RANGE -> {
        if (!isAligned || from >= size) {
          return Linux.EINVAL;
        }
        Source earlier =
            (at, count) -> at < to ? new byte[count] : file.pin.read(at - length, count);
        change("insert", from, to, Long.MAX_VALUE, size + length, earlier);
      }
      default -> {
        return Linux.EOPNOTSUPP;
      }
    }
    return 0;
  }

  /** Works if it would in the user's folder, by the rules of {@code ioctl_ficlonerange(2)}. */
  private int reflink() throws IOException {
    Caller caller = new Caller(held.thread());
    // struct file_clone_range: the source, its offset, the length, and the offset in the target.
    long[] range = {held.argument(2), 0, 0, 0};
    if ((int) held.argument(1) == Syscall.FICLONERANGE) {
      caller.read(held.argument(2), range.length * Long.BYTES).asLongBuffer().get(range);
    }
    Optional<Target> source = caller.file(range[0]).filter(it -> Files.isRegularFile(it.path()));
    Path target = Surroundings.pathOf(file.pin.path());
    if (source.isEmpty()) {
      return Linux.EINVAL;
    } else if (!surroundings
        .deviceOf(Surroundings.pathOf(source.get().path()))
        .equals(surroundings.deviceOf(target))) {
      return Linux.EXDEV;
    } else if ((caller.openFile(range[0]).flags() & Linux.O_ACCMODE) == Linux.O_WRONLY
        || (caller.openFile(held.argument(0)).flags() & Linux.O_APPEND) != 0) {
      return Linux.EBADF;
    } else if (!surroundings.hasReflinks(target)) {
      return Linux.EOPNOTSUPP;
    }
    return reflink(source.get(), range[1], range[2], range[3]);
  }

  private int reflink(Target source, long start, long wanted, long from) throws IOException {
    long length = wanted == 0 ? source.size() - start : wanted;
    long to = from + length;
    if (length == 0) {
      return 0;
    }
    long size = folder.bytes(file).size();
    boolean endsBothFiles = start + length == source.size() && to >= size;
    boolean overlaps =
        source.key().equals(Caller.target(file.pin.path()).orElseThrow().key())
            && Math.abs(start - from) < length;
    if ((start | length | from | to) < 0
        || (start | from) % PAGE != 0
        || length > source.size() - start
        || (length % PAGE != 0 && !endsBothFiles)
        || overlaps) {
      return Linux.EINVAL;
    }
    try (PinnedFile pin = new PinnedFile(source.path())) {
      Source same = (at, count) -> pin.read(at - from + start, count);
      change(Call.Remap.CLONE, from, to, to, Math.max(size, to), same);
    }
    return 0;
  }

  /** Gives the file a size, and new bytes from the start of the call's range up to {@code end}. */
  private void change(String verb, long from, long to, long end, long size, Source source)
      throws IOException {
    folder.requireRoom(size < 0 ? Long.MAX_VALUE : size, 0);
    Bytes before = folder.bytes(file);
    Bytes after = before.resize(size);
    for (long at = from; at < Math.min(end, size); at += PAGE - at % PAGE) {
      int count = (int) Math.min(PAGE - at % PAGE, Math.min(end, size) - at);
      byte[] bytes = source.read(at, count);
      Bytes next = after.write(at, bytes);
      if (!next.equals(after)) {
        folder.requireRoom(at, count);
        after = next;
      }
    }
    file.reserve(from, Math.max(to, Math.min(end, size)));
    if (!after.equals(before)) {
      folder.remapped(
          file, new Call.Remap(verb, file.number, folder.path(file), from, to - from, end, after));
    }
  }
}
