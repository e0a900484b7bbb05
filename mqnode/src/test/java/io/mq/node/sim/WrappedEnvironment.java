package io.mq.node.sim;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.replica.LogTask;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Forwards every call to another environment. Planted bugs override what they change. */
class WrappedEnvironment implements ReplicaEnvironment {

  private final ReplicaEnvironment environment;

  WrappedEnvironment(ReplicaEnvironment environment) {
    this.environment = environment;
  }

  @Override
  public void submit(LogTask task) {
    environment.submit(task);
  }

  @Override
  public boolean hasRoom() {
    return environment.hasRoom();
  }

  @Override
  public long reclaimableLogBytes() {
    return environment.reclaimableLogBytes();
  }

  @Override
  public Optional<Divergence> divergence() {
    return environment.divergence();
  }

  @Override
  public void record(Optional<Divergence> divergence) {
    environment.record(divergence);
  }

  @Override
  public SnapshotPort snapshots() {
    return environment.snapshots();
  }

  @Override
  public void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
    environment.readMessages(bodies, whenRead);
  }

  @Override
  public KeptEntries.View keptEntries() {
    return environment.keptEntries();
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    environment.send(to, message);
  }

  @Override
  public void observe(ReplicaEvent event) {
    environment.observe(event);
  }
}
