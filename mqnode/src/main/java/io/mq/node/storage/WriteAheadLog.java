package io.mq.node.storage;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * What the log writer needs of the {@link SegmentedLog}. Tests put faulty logs in its place. After
 * an exception, the log must reject all further operations (lesson 14).
 */
public interface WriteAheadLog extends Closeable {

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
  boolean hasRoom() throws IOException;

  /** Returns how many bytes of log files a snapshot could free. Called on a nearly full disk. */
  long reclaimableBytes() throws IOException;

  /**
   * Replaces damaged files with new ones, if there is room. Called when all writes are durable.
   *
   * @param entries all entries in memory
   */
  void rewrite(List<Entry> entries) throws IOException;

  /** Records that the disk is repaired. Called when all restored data is durable. */
  void repaired() throws IOException;

  /** Called when the log has been idle for a while and all writes are durable. */
  void sealIdle() throws IOException;
}
