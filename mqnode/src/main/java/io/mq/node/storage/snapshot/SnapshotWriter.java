package io.mq.node.storage.snapshot;

import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot to a temporary file. It becomes visible only when {@link #commit} succeeds;
 * closing the writer before that discards it.
 *
 * <p>Thread rule: used by one thread at a time, not necessarily that of the log.
 */
public final class SnapshotWriter implements Closeable {

  /** Forces regularly, because a large backlog of dirty pages would slow down the log. */
  private static final long FORCE_EVERY_BYTES = 8 << 20;

  private final SnapshotStore store;
  private final SnapshotPoint point;
  private final List<KeptFile> kept;
  private final String temporary;
  private final DiskFile file;
  private final ByteBuffer chunk = ByteBuffer.allocate(SnapshotFormat.CHUNK_BYTES);
  private final CRC32C checksum = new CRC32C();
  private long position;
  private long forcedPosition;
  private int chunks;
  private Optional<SnapshotFile> finished = Optional.empty();
  private boolean closed;

  SnapshotWriter(
      SnapshotStore store,
      SnapshotPoint point,
      List<KeptFile> kept,
      String temporary,
      ByteBuffer header)
      throws IOException {
    this.store = store;
    this.point = point;
    this.kept = kept;
    this.temporary = temporary;
    this.file = store.disk().create(temporary);
    position = header.remaining();
    file.write(0, List.of(header));
  }

  /** Returns how many bytes of the state have been written. */
  public long bytesWritten() {
    return (long) chunks * SnapshotFormat.CHUNK_BYTES + chunk.position();
  }

  /**
   * Appends to the state.
   *
   * @throws DiskFullException if there is no room; close this writer and retry later
   */
  public void write(ByteBuffer bytes) throws IOException {
    checkOpen();
    if (finished.isPresent()) {
      throw new IllegalStateException("the snapshot is finished");
    }
    checksum.update(bytes.duplicate());
    int offset = bytes.position();
    while (offset < bytes.limit()) {
      int count = Math.min(chunk.remaining(), bytes.limit() - offset);
      chunk.put(chunk.position(), bytes, offset, count).position(chunk.position() + count);
      offset += count;
      if (!chunk.hasRemaining()) {
        writeChunk();
      }
    }
    bytes.position(offset);
  }

  private void writeChunk() throws IOException {
    store.checkRoom(chunk.position());
    ByteBuffer frame = SnapshotFormat.encodeChunk(chunks, chunk.flip());
    int size = frame.remaining();
    file.write(position, List.of(frame));
    position += size;
    chunks++;
    chunk.clear();
    if (position - forcedPosition >= FORCE_EVERY_BYTES) {
      file.force();
      forcedPosition = position;
    }
  }

  /**
   * Completes the temporary file and makes it durable, so that it can be verified before {@link
   * #commit}. Nothing can be written afterwards.
   */
  public SnapshotFile finish() throws IOException {
    checkOpen();
    if (finished.isPresent()) {
      return finished.get();
    }
    long payloadBytes = bytesWritten();
    if (chunk.position() > 0) {
      writeChunk();
    }
    SnapshotFormat.End end = new SnapshotFormat.End(payloadBytes, (int) checksum.getValue());
    file.write(position, List.of(SnapshotFormat.encodeEnd(end)));
    file.force();
    file.close();
    finished = Optional.of(new SnapshotFile(temporary, point, kept, payloadBytes));
    return finished.get();
  }

  /**
   * Makes this the newest snapshot and deletes older ones. If the store already has a snapshot that
   * covers more, keeps that one and discards this.
   */
  public SnapshotFile commit() throws IOException {
    SnapshotFile whole = finish();
    closed = true;
    return store.install(whole);
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("the snapshot is closed");
    }
  }

  /** Discards the snapshot unless it was committed. */
  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      if (finished.isEmpty()) {
        file.close();
      }
      store.discard(temporary);
    }
  }
}
