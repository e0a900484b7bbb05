package io.mq.node.replica;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An environment with room on its disk that stores and sends nothing. Tests override what they
 * watch.
 */
public abstract class BareEnvironment implements ReplicaEnvironment, SnapshotPort {

  /** Receives each write to the log. */
  protected abstract void write(Output.Write write);

  @Override
  public void submit(LogTask task) {
    if (task instanceof LogTask.Append(Output.Write write)) {
      write(write);
    }
  }

  @Override
  public boolean hasRoom() {
    return true;
  }

  @Override
  public long reclaimableLogBytes() {
    return 0;
  }

  @Override
  public Optional<Divergence> divergence() {
    return Optional.empty();
  }

  @Override
  public void record(Optional<Divergence> divergence) {}

  @Override
  public SnapshotPort snapshots() {
    return this;
  }

  @Override
  public void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
    throw new IllegalStateException("this replica keeps its whole log");
  }

  @Override
  public KeptEntries.View keptEntries() {
    throw new IllegalStateException("this replica keeps its whole log");
  }

  @Override
  public void observe(ReplicaEvent event) {}

  @Override
  public void send(NodeId to, ByteBuffer message) {}

  @Override
  public void send(NodeId to, Term term) {
    throw new IllegalStateException("this replica has no snapshot to send");
  }

  @Override
  public void take(SnapshotPoint point, FrozenState state, List<Entry> entries) {
    throw new IllegalStateException("this replica cannot store snapshots");
  }

  @Override
  public void stopSending() {}

  @Override
  public void received(NodeId from, ByteBuffer message) {}

  @Override
  public void tell(NodeId to, RepairMessage message) {}

  @Override
  public void repairFrom(List<NodeId> peers) {}
}
