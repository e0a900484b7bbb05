package io.mq.ctl.power;

import static io.mq.ctl.power.Caller.AT_FDCWD;

import io.mq.ctl.power.Caller.Mapping;
import io.mq.ctl.power.Caller.OpenFile;
import io.mq.ctl.power.FileCall.AsynchronousIo;
import io.mq.ctl.power.FileCall.Buffer;
import io.mq.ctl.power.FileCall.ChangeNames;
import io.mq.ctl.power.FileCall.MapWritable;
import io.mq.ctl.power.FileCall.RemoveDirectory;
import io.mq.ctl.power.FileCall.Resize;
import io.mq.ctl.power.FileCall.Sync;
import io.mq.ctl.power.FileCall.SyncAll;
import io.mq.ctl.power.FileCall.Target;
import io.mq.ctl.power.FileCall.Write;
import io.mq.ctl.power.Listener.Held;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Works out from its arguments what a held system call will do to files. */
final class CallDecoder {

  private static final int RWF_DSYNC = 2;
  private static final int RWF_SYNC = 4;
  private static final int RWF_APPEND = 0x10;
  private static final int RWF_NOAPPEND = 0x20;
  private static final int FALLOC_KEEP_SIZE = 1;
  private static final int FALLOC_PUNCH_HOLE = 2;
  private static final int FALLOC_ZERO_RANGE = 0x10;
  private static final int PROT_WRITE = 2;
  private static final int MAP_ANONYMOUS = 0x20;
  private static final int MS_SYNC = 4;
  private static final int AT_REMOVEDIR = 0x200;

  /** As an offset: the position of the open file. */
  private static final long AT_POSITION = -1;

  /** Linux writes no more in one call. */
  private static final long MAX_WRITE_BYTES = 0x7ffff000;

  private final Held held;
  private final Caller caller;
  private final List<FileCall> calls = new ArrayList<>();

  private CallDecoder(Held held) {
    this.held = held;
    caller = new Caller(held.thread());
  }

  /**
   * Returns what the call does, in order.
   *
   * @throws IOException if that cannot be found out
   */
  static List<FileCall> decode(Held held) throws IOException {
    CallDecoder decoder = new CallDecoder(held);
    decoder.decode(held.call().orElseThrow(() -> new IOException("it makes 32-bit system calls")));
    return decoder.calls;
  }

  private long arg(int index) {
    return held.argument(index);
  }

  private void decode(Syscall call) throws IOException {
    switch (call) {
      case WRITE, PWRITE64, WRITEV, PWRITEV, PWRITEV2, SENDFILE -> write(call, arg(0));
      case SPLICE, COPY_FILE_RANGE -> write(call, arg(2));
      case TRUNCATE -> truncate(path(0), arg(1));
      case FTRUNCATE, FALLOCATE -> resize(call);
      case MMAP -> map();
      case FSYNC, FDATASYNC ->
          caller.file(arg(0)).ifPresent(file -> calls.add(Sync.whole(file, false)));
      case MSYNC -> syncMappings();
      case SYNC, SYNCFS -> calls.add(new SyncAll());
      case IO_SETUP -> calls.add(new AsynchronousIo("Linux AIO"));
      case IO_URING_SETUP -> calls.add(new AsynchronousIo("io_uring"));
      case OPEN -> open(path(0), arg(1));
      case CREAT -> open(path(0), Linux.O_CREAT | Linux.O_TRUNC);
      case OPENAT -> open(pathAt(0), arg(2));
      case OPENAT2 -> open(pathAt(0), caller.read(arg(2), Long.BYTES).getLong());
      case MKDIR, UNLINK -> change(path(0));
      case MKDIRAT -> change(pathAt(0));
      case RMDIR -> calls.add(new RemoveDirectory(path(0)));
      case UNLINKAT ->
          calls.add(
              (arg(2) & AT_REMOVEDIR) != 0
                  ? new RemoveDirectory(pathAt(0))
                  : new ChangeNames(List.of(pathAt(0))));
      case LINK, SYMLINK -> change(path(1));
      case LINKAT -> change(pathAt(2));
      case SYMLINKAT -> change(pathAt(1));
      case RENAME -> change(path(0), path(1));
      case RENAMEAT, RENAMEAT2 -> change(pathAt(0), pathAt(2));
    }
  }

  private Path path(int index) throws IOException {
    return caller.path(AT_FDCWD, arg(index));
  }

  private Path pathAt(int index) throws IOException {
    return caller.path(arg(index), arg(index + 1));
  }

  private void change(Path... names) {
    calls.add(new ChangeNames(List.of(names)));
  }

  private void write(Syscall call, long descriptor) throws IOException {
    Target file = caller.file(descriptor).orElse(null);
    if (file == null) {
      return;
    }
    OpenFile open = caller.openFile(descriptor);
    List<Buffer> source =
        switch (call) {
          case WRITE, PWRITE64 -> List.of(new Buffer(arg(1), arg(2)));
          case WRITEV, PWRITEV, PWRITEV2 -> caller.buffers(arg(1), arg(2));
          default -> List.of();
        };
    long length =
        switch (call) {
          case SENDFILE -> limited(arg(3));
          case SPLICE, COPY_FILE_RANGE -> limited(arg(4));
          default -> source.stream().mapToLong(buffer -> limited(buffer.length())).sum();
        };
    long offset =
        switch (call) {
          case PWRITE64, PWRITEV, PWRITEV2 -> arg(3);
          case SPLICE, COPY_FILE_RANGE ->
              arg(3) == 0 ? AT_POSITION : caller.read(arg(3), Long.BYTES).getLong();
          default -> AT_POSITION;
        };
    if (length == 0 || (open.flags() & Linux.O_ACCMODE) == 0) {
      return;
    }
    long flags = call == Syscall.PWRITEV2 ? arg(5) : 0;
    boolean appends =
        (flags & RWF_APPEND) != 0
            || ((open.flags() & Linux.O_APPEND) != 0 && (flags & RWF_NOAPPEND) == 0);
    long from = appends ? file.size() : offset < 0 ? open.position() : offset;
    calls.add(new Write(file, from, end(from, length), source));
    if ((open.flags() & Linux.O_DSYNC) != 0 || (flags & (RWF_SYNC | RWF_DSYNC)) != 0) {
      // Another thread may move the position or the end of the file before this call runs.
      boolean isExact = !appends && offset >= 0;
      calls.add(isExact ? new Sync(file, from, end(from, length), true) : Sync.whole(file, true));
    }
  }

  private static long limited(long unsignedLength) {
    return unsignedLength < 0 ? MAX_WRITE_BYTES : Math.min(unsignedLength, MAX_WRITE_BYTES);
  }

  private static long end(long from, long length) {
    return from + Math.clamp(length, 0, Long.MAX_VALUE - from);
  }

  private void resize(Syscall call) throws IOException {
    Target file = caller.file(arg(0)).orElse(null);
    if (file == null) {
      return;
    }
    boolean countsAsSynced = (caller.openFile(arg(0)).flags() & Linux.O_DSYNC) != 0;
    int mode = (int) arg(1) & ~FALLOC_KEEP_SIZE;
    if (call == Syscall.FTRUNCATE) {
      truncate(file.path(), arg(1));
    } else if (mode == 0 && arg(2) >= 0) {
      calls.add(new Resize(file, Math.max(file.size(), end(arg(2), arg(3)))));
    } else if ((mode == FALLOC_PUNCH_HOLE || mode == FALLOC_ZERO_RANGE) && arg(2) >= 0) {
      calls.add(new Write(file, arg(2), end(arg(2), arg(3)), List.of()));
    } else {
      countsAsSynced = true; // The other modes may move the rest of the file.
    }
    if (countsAsSynced) {
      calls.add(Sync.whole(file, true));
    }
  }

  private void truncate(Path path, long size) throws IOException {
    if (size >= 0 && Files.isRegularFile(path)) {
      Caller.target(path).ifPresent(file -> calls.add(new Resize(file, size)));
    }
  }

  private void open(Path path, long flags) throws IOException {
    if ((flags & Linux.O_CREAT) != 0 && !Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      change(path);
    } else if ((flags & Linux.O_TRUNC) != 0 && Files.isRegularFile(path)) {
      truncate(path, 0);
      if ((flags & Linux.O_DSYNC) != 0) {
        Caller.target(path).ifPresent(file -> calls.add(Sync.whole(file, true)));
      }
    }
  }

  private void map() throws IOException {
    if ((arg(2) & PROT_WRITE) != 0 && (arg(3) & MAP_ANONYMOUS) == 0 && arg(5) >= 0) {
      caller
          .file(arg(4))
          .ifPresent(file -> calls.add(new MapWritable(file, arg(5), end(arg(5), arg(1)))));
    }
  }

  private void syncMappings() throws IOException {
    if ((arg(2) & MS_SYNC) == 0) {
      return;
    }
    long start = arg(0) << Byte.SIZE >>> Byte.SIZE;
    for (Mapping mapping : caller.sharedMappings()) {
      long from = Math.max(start, mapping.start()) - mapping.start() + mapping.offset();
      long to = Math.min(end(start, arg(1)), mapping.end()) - mapping.start() + mapping.offset();
      if (from < to) {
        Optional<Target> file = Caller.target(Path.of(mapping.file()));
        // Without a name, the file cannot be told from others, and may have a second one.
        calls.add(
            file.isEmpty()
                ? new SyncAll()
                : new Sync(file.get(), from, Math.min(wholePages(to), file.get().size()), false));
      }
    }
  }

  /** The kernel syncs whole pages, which can be larger than those of the model. */
  private static long wholePages(long length) {
    int page = Linux.call("getpagesize");
    return Math.ceilDiv(length, page) * page;
  }
}
