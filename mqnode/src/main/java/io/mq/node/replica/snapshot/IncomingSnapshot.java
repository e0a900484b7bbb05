package io.mq.node.replica.snapshot;

import io.mq.node.queue.QueueState;
import io.mq.node.replica.codec.SnapshotMessage.Piece;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.SnapshotDamagedException;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.node.storage.snapshot.SnapshotWriter;
import io.mq.shared.id.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** A snapshot being received, stored in a temporary file until it is complete. */
final class IncomingSnapshot implements Closeable {

  private final SnapshotStore store;
  private final NodeId from;
  private final Piece first;
  private final SnapshotWriter writer;
  private long received;

  /**
   * Starts with the first piece.
   *
   * @param kept all files with entries that the state refers to
   */
  IncomingSnapshot(SnapshotStore store, NodeId from, Piece first, List<KeptFile> kept)
      throws IOException {
    this.store = store;
    this.from = from;
    this.first = first;
    this.writer = store.begin(first.point(), kept);
  }

  /** Returns whether a piece belongs to this snapshot from this sender. */
  boolean isOf(NodeId sender, Piece piece) {
    return sender.equals(from)
        && piece.point().equals(first.point())
        && piece.totalBytes() == first.totalBytes();
  }

  /** Writes a piece if it is the next one; otherwise ignores it. */
  void take(Piece piece) throws IOException {
    if (piece.offset() == received()) {
      writer.write(piece.bytes().duplicate());
      received += piece.bytes().remaining();
    }
  }

  long received() {
    return received;
  }

  boolean isComplete() {
    return received() == first.totalBytes();
  }

  /**
   * Reads the received state back from the disk, to verify it before it replaces another snapshot.
   *
   * @throws SnapshotDamagedException if it is unreadable
   */
  QueueState load() throws IOException {
    return SnapshotFiles.load(store, writer.finish());
  }

  void commit() throws IOException {
    writer.commit();
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }
}
