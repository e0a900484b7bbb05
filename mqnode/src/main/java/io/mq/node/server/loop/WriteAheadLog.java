package io.mq.node.server.loop;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import java.io.IOException;
import java.util.List;

/**
 * The durable log. Used by the log writer's thread only. After an exception, the log must reject
 * all further operations (lesson 14).
 */
public interface WriteAheadLog extends AutoCloseable {

  /** Writes in order. Nothing is durable until {@link #force}. */
  void write(List<Output.Write> writes) throws IOException;

  /** Makes all writes durable. */
  void force() throws IOException;

  /**
   * Deletes the log up to {@code point}, whose snapshot is durable. Called only when all writes are
   * durable.
   *
   * @param keepsSuffix whether to keep the later entries (lessons 21 and 22)
   * @throws io.mq.node.storage.disk.DiskFullException if there is no space; the log is unchanged
   */
  void startAfter(SnapshotPoint point, boolean keepsSuffix) throws IOException;

  /** Returns whether the disk has space for new messages. Called ten times per second. */
  default boolean hasRoom() throws IOException {
    return true;
  }

  /** Returns how many bytes of log files a snapshot could free. Called on a nearly full disk. */
  default long reclaimableBytes() throws IOException {
    return 0;
  }

  /**
   * Replaces damaged files with new ones, if there is room. Called when all writes are durable.
   *
   * @param entries all entries in memory
   */
  default void rewrite(List<Entry> entries) throws IOException {}

  /** Records that the disk is repaired. Called when all restored data is durable. */
  default void repaired() throws IOException {}

  /** Called when the log has been idle for a while and all writes are durable. */
  void idle() throws IOException;

  @Override
  void close() throws IOException;
}
