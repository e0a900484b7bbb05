package io.mq.node.replica;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The disk, network and event log of a replica: real ones in production, models in the simulator.
 * Called on the replica's thread; must not call back into the replica.
 */
public interface ReplicaEnvironment {

  /** Makes a write durable after all earlier ones, then has {@link Replica#persisted} called. */
  void write(Output.Write write);

  /**
   * Deletes the log on disk up to a durable snapshot, after all earlier writes.
   *
   * @param keepsSuffix whether to keep the later entries; if false, deletes the whole log
   */
  default void startLogAfter(SnapshotPoint point, boolean keepsSuffix) {
    throw new IllegalStateException("this replica keeps its whole log");
  }

  /** Returns whether the disk has space for new messages. */
  default boolean hasRoom() {
    return true;
  }

  /** Returns how many bytes of log files a snapshot could free; 0 while the disk has space. */
  default long reclaimableLogBytes() {
    return 0;
  }

  /** Writes a damaged log again, after all earlier writes, from all entries that are in memory. */
  default void rewriteLog(List<Entry> entries) {}

  /** Records that the disk is repaired, after all earlier writes. */
  default void repaired() {}

  /** Returns what {@link #record} had stored when the node started. */
  default Optional<Divergence> divergence() {
    return Optional.empty();
  }

  /** Durably stores that the queues differ from those of other nodes, or no longer do. */
  default void record(Optional<Divergence> divergence) {}

  /** Returns the service that takes, sends and receives snapshots. */
  default SnapshotPort snapshots() {
    return SnapshotPort.NONE;
  }

  /**
   * Reads the bodies of messages whose log entries are no longer in memory.
   *
   * @param whenRead called on the replica's thread later, never during the call; with an empty list
   *     if a damaged file was not repaired in time
   */
  default void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
    throw new IllegalStateException("this replica keeps its whole log");
  }

  /** Returns the entries that a snapshot has kept. The caller closes the view. */
  default KeptEntries.View keptEntries() {
    throw new IllegalStateException("this replica keeps its whole log");
  }

  /** Sends or drops a message. */
  void send(NodeId to, ByteBuffer message);

  /** Reports an event. */
  void observe(ReplicaEvent event);
}
