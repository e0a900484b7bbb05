package io.mq.ctl.power;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * A handle on a file or directory that follows it through renames, and keeps its inode number from
 * being reused after it is deleted.
 */
final class PinnedFile implements Contents, AutoCloseable {

  private final int descriptor;
  private final Path path;

  PinnedFile(Path file) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom(file.toString()).address();
      descriptor = Linux.require("open", name, Linux.O_PATH | Linux.O_CLOEXEC);
    }
    path = Path.of("/proc/self/fd/" + descriptor);
  }

  /** Returns a path that leads to the file whatever its name is. */
  Path path() {
    return path;
  }

  /** Returns the present name. */
  Path name() throws IOException {
    return Files.readSymbolicLink(path);
  }

  /** Returns the device and inode. */
  Object key() throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /** Returns the number of names that the file has; 0 if it is deleted. */
  int links() throws IOException {
    return (Integer) Files.getAttribute(path, "unix:nlink");
  }

  @Override
  public long size() throws IOException {
    return Files.size(path);
  }

  @Override
  public byte[] read(long position, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    try (FileChannel channel = FileChannel.open(path)) {
      int count = 0;
      while (count >= 0 && buffer.hasRemaining()) {
        count = channel.read(buffer, position + buffer.position());
      }
    }
    return buffer.array();
  }

  @Override
  public void write(long position, byte[] bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
      while (buffer.hasRemaining()) {
        channel.write(buffer, position + buffer.position());
      }
    }
  }

  @Override
  public void resize(long size) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      Linux.require("truncate", arena.allocateFrom(path.toString()).address(), size);
    }
  }

  @Override
  public void close() {
    Linux.call("close", descriptor);
  }
}
