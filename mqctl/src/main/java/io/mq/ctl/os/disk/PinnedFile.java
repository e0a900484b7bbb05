package io.mq.ctl.os.disk;

import io.mq.ctl.os.linux.Descriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * A handle on a file or directory that follows it through renames, and keeps its inode number from
 * being reused after it is deleted.
 */
public final class PinnedFile implements Contents, AutoCloseable {

  private static final int OWNER_READS_AND_WRITES = 0x180;

  private final Descriptor descriptor;
  private final Path path;
  private FileChannel reader;

  public PinnedFile(Path file) throws IOException {
    descriptor = Descriptor.open(file);
    path = Path.of("/proc/self/fd/" + descriptor.number());
  }

  /** Returns a path that leads to the file whatever its name is. */
  public Path path() {
    return path;
  }

  /** Returns the present name, in the mount namespace in which the file was found. */
  Path name() throws IOException {
    return Files.readSymbolicLink(path);
  }

  /** Returns the device and inode. */
  Object key() throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /** Returns the number of names that the file has; 0 if it is deleted. */
  public int links() throws IOException {
    return (Integer) Files.getAttribute(path, "unix:nlink");
  }

  @Override
  public long size() throws IOException {
    return Files.size(path);
  }

  @Override
  public byte[] read(long position, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    if (reader == null || !reader.isOpen()) {
      reader = open(StandardOpenOption.READ);
    }
    int count = 0;
    while (count >= 0 && buffer.hasRemaining()) {
      count = reader.read(buffer, position + buffer.position());
    }
    return buffer.array();
  }

  @Override
  public void write(long position, byte[] bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    try (FileChannel channel = open(StandardOpenOption.WRITE)) {
      while (buffer.hasRemaining()) {
        channel.write(buffer, position + buffer.position());
      }
    }
  }

  @Override
  public void resize(long size) throws IOException {
    try (FileChannel channel = open(StandardOpenOption.WRITE)) {
      if (size > channel.size()) {
        channel.write(ByteBuffer.allocate(1), size - 1);
      } else {
        channel.truncate(size);
      }
    }
  }

  /**
   * Opens the file, and lifts its permissions for that moment if they deny access: a power loss
   * also affects read-only files.
   */
  private FileChannel open(OpenOption access) throws IOException {
    try {
      return FileChannel.open(path, access);
    } catch (AccessDeniedException e) {
      int mode = (Integer) Files.getAttribute(path, "unix:mode");
      Files.setAttribute(path, "unix:mode", mode | OWNER_READS_AND_WRITES);
      try {
        return FileChannel.open(path, access);
      } finally {
        Files.setAttribute(path, "unix:mode", mode);
      }
    }
  }

  @Override
  public void close() {
    descriptor.close();
    try {
      if (reader != null) {
        reader.close();
      }
    } catch (IOException e) {
      // Nothing was written through it.
    }
  }
}
