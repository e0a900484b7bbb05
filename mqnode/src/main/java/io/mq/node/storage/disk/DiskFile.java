package io.mq.node.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An open file of a {@link Disk}. Until {@link #force()} returns, a crash may lose any part of what
 * was written, in any order.
 *
 * <p>Thread rule: used by one thread at a time.
 */
public interface DiskFile extends Closeable {

  /** Returns the size in bytes. */
  long size() throws IOException;

  /**
   * Reads from {@code position} until {@code target} is full or the file ends. Returns the number
   * of bytes read.
   */
  int read(long position, ByteBuffer target) throws IOException;

  /** Returns {@code length} bytes from {@code position} on, or fewer if the file ends before. */
  default ByteBuffer read(long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    read(position, bytes);
    return bytes.flip();
  }

  /** Writes all buffers in order, starting at {@code position}. */
  void write(long position, List<ByteBuffer> buffers) throws IOException;

  /** Makes everything written so far durable, including the metadata needed to read it back. */
  void force() throws IOException;

  /**
   * Truncates the file or extends it with zeros.
   *
   * @throws DiskFullException if there is no room; the file may have grown in part
   */
  void resize(long size) throws IOException;
}
