package io.mq.node.replica;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredMessage;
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

  /** Hands a task to the log writer, which carries it out after all earlier ones. */
  void submit(LogTask task);

  /** Returns whether the disk has space for new messages. */
  boolean hasRoom();

  /** Returns how many bytes of log files a snapshot could free; 0 while the disk has space. */
  long reclaimableLogBytes();

  /** Returns what {@link #record} had stored when the node started. */
  Optional<Divergence> divergence();

  /** Durably stores that the queues differ from those of other nodes, or no longer do. */
  void record(Optional<Divergence> divergence);

  /** Returns the service that takes, sends and receives snapshots. */
  SnapshotPort snapshots();

  /**
   * Reads the bodies of messages whose log entries are no longer in memory.
   *
   * @param whenRead called on the replica's thread later, never during the call; with an empty list
   *     if a damaged file was not repaired in time
   */
  void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead);

  /** Returns the entries that a snapshot has kept. The caller closes the view. */
  KeptEntries.View keptEntries();

  /** Sends or drops a message. */
  void send(NodeId to, ByteBuffer message);

  /** Reports an event. */
  void observe(ReplicaEvent event);

  /** Reports a {@link ReplicaEvent.StorageNote}. */
  default void note(String text) {
    observe(new ReplicaEvent.StorageNote(text));
  }
}
