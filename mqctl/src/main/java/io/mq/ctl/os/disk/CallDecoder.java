package io.mq.ctl.os.disk;

import static io.mq.ctl.os.trace.Caller.AT_FDCWD;

import io.mq.ctl.os.disk.FileCall.AsynchronousIo;
import io.mq.ctl.os.disk.FileCall.ChangeMappings;
import io.mq.ctl.os.disk.FileCall.ChangeNames;
import io.mq.ctl.os.disk.FileCall.Extent;
import io.mq.ctl.os.disk.FileCall.MapShared;
import io.mq.ctl.os.disk.FileCall.RemoveDirectory;
import io.mq.ctl.os.disk.FileCall.Resize;
import io.mq.ctl.os.disk.FileCall.Scope;
import io.mq.ctl.os.disk.FileCall.Shift;
import io.mq.ctl.os.disk.FileCall.Sync;
import io.mq.ctl.os.disk.FileCall.SyncAll;
import io.mq.ctl.os.disk.FileCall.Trace;
import io.mq.ctl.os.disk.FileCall.Write;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Mapping;
import io.mq.ctl.os.trace.Caller.OpenFile;
import io.mq.ctl.os.trace.Caller.Target;
import io.mq.ctl.os.trace.Syscall;
import io.mq.ctl.os.trace.Tracer.Held;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Works out from its arguments what a held system call will do to files. */
public final class CallDecoder {

  /** Finds the files behind mappings. */
  public interface MappedFiles {
    Optional<Target> fileOf(Mapping mapping) throws IOException;
  }

  private static final int RWF_DSYNC = 2;
  private static final int RWF_SYNC = 4;
  private static final int RWF_APPEND = 0x10;
  private static final int RWF_NOAPPEND = 0x20;
  private static final int FALLOC_KEEP_SIZE = 1;
  private static final int FALLOC_PUNCH_HOLE = 2;
  private static final int FALLOC_ZERO_RANGE = 0x10;
  private static final int FALLOC_UNSHARE_RANGE = 0x40;
  private static final int MAX_BUFFERS = 1024;
  private static final int MS_INVALIDATE = 2;
  private static final long OVERLAYFS = 0x794c7630;
  private static final int MAP_ANONYMOUS = 0x20;
  private static final int MS_SYNC = 4;
  private static final int AT_REMOVEDIR = 0x200;

  /** As an offset: the position of the open file. */
  private static final long AT_POSITION = -1;

  /** Linux writes no more in one call. */
  private static final long MAX_WRITE_BYTES = 0x7ffff000;

  private final Held held;
  private final Caller caller;
  private final Path folder;
  private final MappedFiles mapped;
  private final List<FileCall> calls = new ArrayList<>();

  private CallDecoder(Held held, Path folder, MappedFiles mapped) {
    this.folder = folder;
    this.mapped = mapped;
    this.held = held;
    caller = new Caller(held.thread());
  }

  /**
   * Returns what the call does, in order.
   *
   * @throws IOException if that cannot be found out
   */
  public static List<FileCall> decode(Held held, Path folder, MappedFiles mapped)
      throws IOException {
    CallDecoder decoder = new CallDecoder(held, folder, mapped);
    decoder.decode(held.call().orElseThrow(() -> new IOException("it makes 32-bit system calls")));
    return decoder.calls;
  }

  /** Returns the file or directory whose permissions a call may change, if it is such a call. */
  public static Optional<Target> targetOfChmod(Held held) throws IOException {
    Caller caller = new Caller(held.thread());
    return switch (held.call().orElse(null)) {
      case CHMOD, SETXATTR, LSETXATTR ->
          Caller.target(caller.path(AT_FDCWD, held.argument(0), true));
      case FCHMOD, FSETXATTR -> caller.file(held.argument(0));
      case FCHMODAT, FCHMODAT2 ->
          Caller.target(caller.path(held.argument(0), held.argument(1), true));
      case null, default -> Optional.empty();
    };
  }

  /** Returns the paths that a call is about to change or to link, its source first. */
  public static List<Path> pathsOf(Held held) throws IOException {
    return new CallDecoder(held, null, null).paths();
  }

  private List<Path> paths() throws IOException {
    return switch (held.call().orElse(null)) {
      case OPEN -> opened(AT_FDCWD, arg(0), arg(1));
      case CREAT -> opened(AT_FDCWD, arg(0), Linux.O_CREAT);
      case OPENAT -> opened(arg(0), arg(1), arg(2));
      case OPENAT2 -> opened(arg(0), arg(1), caller.read(arg(2), Long.BYTES).getLong());
      case TRUNCATE, CHMOD -> List.of(caller.path(AT_FDCWD, arg(0), true));
      case FCHMODAT, FCHMODAT2 -> List.of(caller.path(arg(0), arg(1), true));
      case MKDIR, RMDIR, UNLINK -> List.of(path(0));
      case MKDIRAT, UNLINKAT -> List.of(pathAt(0));
      case SYMLINK -> List.of(path(1));
      case SYMLINKAT -> List.of(pathAt(1));
      case LINK, RENAME -> List.of(path(0), path(1));
      case LINKAT, RENAMEAT, RENAMEAT2 -> List.of(pathAt(0), pathAt(2));
      case null, default -> List.of();
    };
  }

  /** Leaves out pipes and devices, whose opening changes nothing and may wait. */
  private List<Path> opened(long directory, long name, long flags) throws IOException {
    if ((flags & Linux.O_PATH) != 0 || (flags & (Linux.O_ACCMODE | Linux.O_CREAT)) == 0) {
      return List.of();
    }
    Path path = caller.path(directory, name, (flags & Linux.O_EXCL) == 0);
    return Files.isRegularFile(path) || !Files.exists(path) ? List.of(path) : List.of();
  }

  private long arg(int index) {
    return held.argument(index);
  }

  private void decode(Syscall call) throws IOException {
    switch (call) {
      case WRITE, PWRITE64, WRITEV, PWRITEV, PWRITEV2, SENDFILE -> write(call, arg(0));
      case SPLICE, COPY_FILE_RANGE -> write(call, arg(2));
      case TRUNCATE -> truncate(caller.path(AT_FDCWD, arg(0), true), arg(1), false);
      case FTRUNCATE, FALLOCATE -> resize(call);
      case IOCTL -> reflink();
      case MMAP -> map();
      case MREMAP, REMAP_FILE_PAGES -> calls.add(new ChangeMappings(false));
      case MPROTECT, PKEY_MPROTECT -> calls.add(new ChangeMappings(true));
      case PTRACE -> calls.add(new Trace());
      case FSYNC -> sync(Scope.INODE);
      case FDATASYNC -> sync(Scope.DATA);
      case MSYNC -> syncMappings();
      case SYNC -> calls.add(new SyncAll());
      case SYNCFS -> syncFileSystem();
      case IO_SETUP -> calls.add(new AsynchronousIo("Linux AIO"));
      case IO_URING_SETUP -> calls.add(new AsynchronousIo("io_uring"));
      case OPEN -> open(AT_FDCWD, arg(0), arg(1));
      case CREAT -> open(AT_FDCWD, arg(0), Linux.O_CREAT | Linux.O_TRUNC);
      case OPENAT -> open(arg(0), arg(1), arg(2));
      case OPENAT2 -> open(arg(0), arg(1), caller.read(arg(2), Long.BYTES).getLong());
      case MKDIR, MKDIRAT, UNLINK, SYMLINK, SYMLINKAT, RENAME, RENAMEAT, RENAMEAT2 ->
          calls.add(new ChangeNames(paths()));
      case RMDIR -> calls.add(new RemoveDirectory(path(0)));
      case UNLINKAT ->
          calls.add(
              (arg(2) & AT_REMOVEDIR) != 0
                  ? new RemoveDirectory(pathAt(0))
                  : new ChangeNames(List.of(pathAt(0))));
      case LINK -> change(path(1));
      case LINKAT -> change(pathAt(2));
      case CHMOD, FCHMOD, FCHMODAT, FCHMODAT2, SETXATTR, LSETXATTR, FSETXATTR -> {}
    }
  }

  private Path path(int index) throws IOException {
    return caller.path(AT_FDCWD, arg(index), false);
  }

  private Path pathAt(int index) throws IOException {
    return caller.path(arg(index), arg(index + 1), false);
  }

  private void change(Path name) {
    calls.add(new ChangeNames(List.of(name)));
  }

  private void write(Syscall call, long descriptor) throws IOException {
    Target file = caller.file(descriptor).orElse(null);
    if (file == null) {
      return;
    }
    OpenFile open = caller.openFile(descriptor);
    long length =
        switch (call) {
          case SENDFILE -> limited(arg(3));
          case SPLICE, COPY_FILE_RANGE -> limited(arg(4));
          case WRITEV, PWRITEV, PWRITEV2 -> vectorLength();
          default -> limited(arg(2));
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
    calls.add(
        new Write(
            file,
            from,
            end(from, length),
            appends || offset < 0 ? Extent.AT_POSITION : Extent.AT_OFFSET,
            scope(open, flags)));
  }

  private static Scope scope(OpenFile open, long flags) {
    if ((open.flags() & Linux.O_SYNC) == Linux.O_SYNC || (flags & RWF_SYNC) != 0) {
      return Scope.INODE;
    }
    return open.isSynchronous() || (flags & RWF_DSYNC) != 0 ? Scope.DATA : Scope.NOTHING;
  }

  /** Adds up the lengths in an array of {@code struct iovec}. */
  private long vectorLength() throws IOException {
    ByteBuffer vector = caller.read(arg(1), 2 * Long.BYTES * Math.clamp(arg(2), 0, MAX_BUFFERS));
    long length = 0;
    for (int at = Long.BYTES; at < vector.limit(); at += 2 * Long.BYTES) {
      length += limited(vector.getLong(at));
    }
    return length;
  }

  /** A reflink is a write, although it copies no data. */
  private void reflink() throws IOException {
    // struct file_clone_range: the source, its offset, the length, and the offset in the target.
    long[] range = {arg(2), 0, 0, 0};
    if ((int) arg(1) == Syscall.FICLONERANGE) {
      caller.read(arg(2), range.length * Long.BYTES).asLongBuffer().get(range);
    }
    Optional<Target> source = caller.file(range[0]);
    Optional<Target> file = caller.file(arg(0));
    if (source.isPresent() && file.isPresent() && range[3] >= 0) {
      long length = range[2] == 0 ? source.get().size() - range[1] : range[2];
      Scope syncs = scope(caller.openFile(arg(0)), 0);
      calls.add(new Write(file.get(), range[3], end(range[3], length), Extent.WHOLE_RANGE, syncs));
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
    boolean isSynchronous = caller.openFile(arg(0)).isSynchronous();
    int mode = (int) arg(1) & ~(FALLOC_KEEP_SIZE | FALLOC_UNSHARE_RANGE);
    if (call == Syscall.FTRUNCATE) {
      truncate(file.path(), arg(1), isSynchronous);
    } else if (mode == 0 && arg(2) >= 0) {
      calls.add(new Resize(file, Math.max(file.size(), end(arg(2), arg(3))), isSynchronous));
    } else if ((mode == FALLOC_PUNCH_HOLE || mode == FALLOC_ZERO_RANGE) && arg(2) >= 0) {
      Scope syncs = scope(caller.openFile(arg(0)), 0);
      calls.add(new Write(file, arg(2), end(arg(2), arg(3)), Extent.WHOLE_RANGE, syncs));
    } else {
      calls.add(new Shift(file));
    }
  }

  private void truncate(Path path, long size, boolean isSynchronous) throws IOException {
    if (size >= 0 && Files.isRegularFile(path)) {
      Caller.target(path).ifPresent(file -> calls.add(new Resize(file, size, isSynchronous)));
    }
  }

  private void open(long directory, long name, long flags) throws IOException {
    if ((flags & Linux.O_PATH) != 0 || (flags & (Linux.O_CREAT | Linux.O_TRUNC)) == 0) {
      return;
    }
    Path path = caller.path(directory, name, (flags & Linux.O_EXCL) == 0);
    if ((flags & Linux.O_CREAT) != 0 && !Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      change(path);
    } else if ((flags & Linux.O_TRUNC) != 0) {
      truncate(path, 0, (flags & Linux.O_DSYNC) != 0);
    }
  }

  private void map() throws IOException {
    Optional<Target> file = (arg(3) & MAP_ANONYMOUS) == 0 ? caller.file(arg(4)) : Optional.empty();
    // Without the right to write, a mapping can never become writable.
    if (file.isPresent()
        && (caller.openFile(arg(4)).flags() & Linux.O_ACCMODE) != 0
        && arg(5) >= 0) {
      boolean isWritable = (arg(2) & Syscall.PROT_WRITE) != 0;
      calls.add(new MapShared(file.get(), arg(5), end(arg(5), wholePages(arg(1))), isWritable));
    }
  }

  // Decodes a sync, unless the kernel would refuse it. That must be known before the call runs,
  // because a fault that replaces the call never sees the kernel's answer.

  private void sync(Scope syncs) throws IOException {
    Optional<Target> file = caller.file(arg(0));
    if (file.isPresent() && (caller.openFile(arg(0)).flags() & Linux.O_PATH) == 0) {
      calls.add(new Sync(file.get(), 0, Long.MAX_VALUE, syncs));
    }
  }

  /**
   * Decodes {@code syncfs}. A file system such as Btrfs has several device numbers, so the call
   * counts as a sync of the data folder unless the two file systems differ in type.
   */
  private void syncFileSystem() throws IOException {
    long type = Linux.fileSystemType(caller.descriptor(arg(0)));
    if ((type == OVERLAYFS || type == Linux.fileSystemType(folder))
        && (caller.openFile(arg(0)).flags() & Linux.O_PATH) == 0) {
      calls.add(new SyncAll());
    }
  }

  private void syncMappings() throws IOException {
    long start = arg(0) << Byte.SIZE >>> Byte.SIZE;
    if (((int) arg(2) & ~MS_INVALIDATE) != MS_SYNC || start != wholePages(start)) {
      return;
    }
    for (Mapping mapping : caller.sharedMappings()) {
      long from = Math.max(start, mapping.start()) - mapping.start() + mapping.offset();
      long to = Math.min(end(start, arg(1)), mapping.end()) - mapping.start() + mapping.offset();
      if (from < to) {
        Optional<Target> file = mapped.fileOf(mapping);
        if (file.isPresent()) {
          calls.add(
              new Sync(file.get(), from, Math.min(wholePages(to), file.get().size()), Scope.DATA));
        }
      }
    }
  }

  /** The kernel maps and syncs whole pages, which can be larger than those of the model. */
  private static long wholePages(long length) {
    int page = Linux.call("getpagesize");
    return Math.ceilDiv(length, page) * page;
  }

  /** Returns true if a call can change names but no contents, whatever its paths are. */
  static boolean changesOnlyNames(Held held) {
    return switch (held.call().orElse(null)) {
      case null -> false;
      case OPEN -> (held.argument(1) & Linux.O_TRUNC) == 0;
      case OPENAT -> (held.argument(2) & Linux.O_TRUNC) == 0;
      case Syscall call -> call.compareTo(Syscall.MKDIR) >= 0;
    };
  }
}
