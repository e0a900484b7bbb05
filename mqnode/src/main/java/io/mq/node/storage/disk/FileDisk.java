package io.mq.node.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A directory of the file system. While it is open, a lock on its file {@code lock} excludes other
 * processes.
 *
 * <p>Thread rule: different threads may use different files at the same time. Interrupting a thread
 * during an operation closes the file that it uses.
 */
public final class FileDisk implements Disk, Closeable {

  private static final String LOCK = "lock";
  private static final String PROBE = "lock.tmp";
  private static final long RETRY_MILLIS = 50;

  private static final Set<PosixFilePermission> PRIVATE_FILE =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> PRIVATE_DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private final Path directory;
  private final Optional<FileChannel> lock;
  private volatile boolean lacksInodes;

  private FileDisk(Path directory, Optional<FileChannel> lock) throws IOException {
    this.directory = directory;
    this.lock = lock;
  }

  /**
   * Opens a directory for exclusive use, creating it if needed. Removes access for other users.
   *
   * @throws DirectoryLockedException if it is already in use
   */
  public static FileDisk open(Path directory) throws IOException {
    Files.createDirectories(directory);
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      forceDirectory(parent);
    }
    FileChannel channel =
        openPrivately(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      // The operating system releases the lock when the process dies.
      FileLock held = channel.tryLock();
      if (held != null) {
        makePrivate(directory);
        return new FileDisk(directory, Optional.of(channel));
      }
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw new DirectoryLockedException(directory, e);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    channel.close();
    throw new DirectoryLockedException(directory, null);
  }

  /** Earlier versions created files that everyone could read. */
  private static void makePrivate(Path directory) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, Files::isRegularFile)) {
      Files.setPosixFilePermissions(directory, PRIVATE_DIRECTORY);
      for (Path file : files) {
        Files.setPosixFilePermissions(file, PRIVATE_FILE);
      }
    } catch (FileSystemException | UnsupportedOperationException e) {
      // The directory belongs to another user, or the file system has no permissions.
    }
  }

  private static FileChannel openPrivately(Path file, OpenOption... options) throws IOException {
    return withDescriptor(() ->
        FileChannel.open(
            file, Set.of(options), PosixFilePermissions.asFileAttribute(PRIVATE_FILE)));
  }

  private interface Opener<T> {
    T open() throws IOException;
  }

  /**
   * Waits while the process or the machine has no file descriptor left. Callers would take that
   * error for a broken disk or a damaged file; this way, it is only a slow disk.
   */
  private static <T> T withDescriptor(Opener<T> opener) throws IOException {
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return opener.open();
      } catch (FileSystemException e) {
        if (!Errno.isOutOfDescriptors(e)) {
          throw e;
        }
        if (isFirst) {
          System.err.println("mqnode: waiting for a file descriptor: " + e.getMessage());
        }
      }
      try {
        Thread.sleep(RETRY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for a file descriptor");
      }
    }
  }

  /** Opens a directory read-only, without a lock. It may be in use by a running node. */
  public static FileDisk openReadOnly(Path directory) throws IOException {
    return new FileDisk(directory.toRealPath(), Optional.empty());
  }

  @Override
  @SuppressWarnings(
      "StreamResourceLeak") // withDescriptor returns the stream, which is closed here.
  public List<String> list() throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> files =
        withDescriptor(() -> Files.newDirectoryStream(directory, Files::isRegularFile))) {
      files.forEach(file -> names.add(file.getFileName().toString()));
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    names.remove(LOCK);
    names.remove(PROBE);
    names.sort(null);
    return names;
  }

  @Override
  public DiskFile create(String name) throws IOException {
    checkWritable();
    try {
      return new RealFile(
          openPrivately(
              directory.resolve(name),
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE));
    } catch (FileSystemException e) {
      if (!Errno.isOutOfSpace(e)) {
        throw e;
      }
      lacksInodes = true;
      throw new DiskFullException(name, e);
    }
  }

  /** Java cannot ask for the number of free inodes, so after a failure this tries to get one. */
  @Override
  public synchronized boolean canCreateFiles() throws IOException {
    if (lacksInodes) {
      try {
        deleteIfExists(PROBE);
        create(PROBE).close();
        delete(PROBE);
        lacksInodes = false;
      } catch (DiskFullException e) {
        return false;
      }
    }
    return true;
  }

  @Override
  public DiskFile open(String name) throws IOException {
    Path file = directory.resolve(name);
    if (lock.isEmpty()) {
      return new RealFile(openPrivately(file, StandardOpenOption.READ));
    }
    return new RealFile(openPrivately(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    checkWritable();
    Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    checkWritable();
    Files.delete(directory.resolve(name));
  }

  @Override
  public void forceDirectory() throws IOException {
    checkWritable();
    forceDirectory(directory);
  }

  private static void forceDirectory(Path directory) throws IOException {
    try (FileChannel channel = openPrivately(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public long usableBytes() throws IOException {
    // Files.getFileStore fails in a chroot, because it looks for a mount point.
    return directory.toFile().getUsableSpace();
  }

  private void checkWritable() throws IOException {
    if (lock.isEmpty()) {
      throw new IOException("the directory " + directory + " is open read-only");
    }
    if (!lock.get().isOpen()) {
      throw new IOException("the directory " + directory + " is closed, and may have a new owner");
    }
  }

  /** Releases the lock. */
  @Override
  public void close() throws IOException {
    if (lock.isPresent()) {
      lock.get().close();
    }
  }

  private static final class RealFile implements DiskFile {

    /**
     * Size of one system call. Small buffers are combined here, since heap buffers are copied
     * anyway.
     */
    private static final int STAGING_BYTES = 256 << 10;

    /**
     * Linux caches a file in pieces as large as the writes that created them. A small piece is
     * faster to modify and to write back.
     */
    private static final int ZEROS_BYTES = 16 << 10;

    private final FileChannel channel;
    private ByteBuffer staging = ByteBuffer.allocate(0);

    /** The durable size; -1 if it has changed, or may have in an earlier process. */
    private long forcedSize = -1;

    RealFile(FileChannel channel) {
      this.channel = channel;
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      int total = 0;
      int limit = target.limit();
      while (target.hasRemaining()) {
        // In pieces, because the channel allocates a direct buffer as large as the read.
        target.limit(Math.min(limit, target.position() + STAGING_BYTES));
        int count = channel.read(target, position + total);
        target.limit(limit);
        if (count < 0) {
          break;
        }
        total += count;
      }
      return total;
    }

    @Override
    public void write(long position, List<ByteBuffer> buffers) throws IOException {
      if (staging.capacity() == 0) {
        staging = ByteBuffer.allocateDirect(STAGING_BYTES);
      }
      staging.clear();
      long at = position;
      for (ByteBuffer buffer : buffers) {
        int offset = buffer.position();
        while (offset < buffer.limit()) {
          int count = Math.min(staging.remaining(), buffer.limit() - offset);
          staging.put(staging.position(), buffer, offset, count);
          staging.position(staging.position() + count);
          offset += count;
          if (!staging.hasRemaining()) {
            at += flush(at);
          }
        }
      }
      if (at + flush(at) > forcedSize) {
        forcedSize = -1;
      }
    }

    private int flush(long position) throws IOException {
      staging.flip();
      int total = 0;
      while (staging.hasRemaining()) {
        total += channel.write(staging, position + total);
      }
      staging.clear();
      return total;
    }

    @Override
    public void force() throws IOException {
      channel.force(forcedSize < 0);
      // Not every time: after a stat, Linux journals a new timestamp with the next write.
      if (forcedSize < 0) {
        forcedSize = channel.size();
      }
    }

    @Override
    public void resize(long size) throws IOException {
      forcedSize = -1;
      long current = channel.size();
      if (size < current) {
        channel.truncate(size);
        return;
      }
      // Writes zeros instead of leaving a hole, so that later forces need not allocate blocks.
      ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(size - current, ZEROS_BYTES));
      try {
        for (long at = current; at < size; ) {
          zeros.clear().limit((int) Math.min(zeros.capacity(), size - at));
          at += channel.write(zeros, at);
        }
      } catch (IOException e) {
        throw Errno.isOutOfSpace(e) ? new DiskFullException(e.getMessage()) : e;
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
