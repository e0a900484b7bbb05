package io.mq.node.replica.snapshot;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.storage.snapshot.KeptDamagedException;
import io.mq.shared.backup.BackupContent;
import java.io.Closeable;
import java.io.IOException;

/**
 * The queues at a moment. Keeps the log entries that they refer to until it is closed.
 *
 * @param onClose called when {@code bodies} is no longer needed
 */
public record Backup(FrozenState state, BodyRef.Reader<IOException> bodies, Runnable onClose)
    implements Closeable {

  /**
   * Writes all topics and messages. Blocks on the disk.
   *
   * @param pause called between two attempts to read from a damaged file, which is being repaired
   * @throws KeptDamagedException if the repair takes too long
   */
  public void writeTo(BackupContent<IOException> content, Runnable pause) throws IOException {
    state.writeTo(content, body -> read(body, pause));
  }

  private StoredMessage read(BodyRef body, Runnable pause) throws IOException {
    for (int attempt = 1; attempt < SnapshotFiles.MAX_READS; attempt++) {
      try {
        return bodies.read(body);
      } catch (KeptDamagedException e) {
        pause.run();
      }
    }
    return bodies.read(body);
  }

  @Override
  public void close() {
    onClose.run();
  }
}
