package io.mq.node.sim;

import io.mq.node.queue.FrozenState;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.List;

/** Forwards every call to another port. Planted bugs override what they change. */
class WrappedPort implements SnapshotPort {
  final SnapshotPort port;

  WrappedPort(SnapshotPort port) {
    this.port = port;
  }

  @Override
  public void take(SnapshotPoint point, FrozenState state, List<Entry> entries) {
    port.take(point, state, entries);
  }

  @Override
  public void send(NodeId to, Term term) {
    port.send(to, term);
  }

  @Override
  public void stopSending() {
    port.stopSending();
  }

  @Override
  public void received(NodeId from, ByteBuffer message) {
    port.received(from, message);
  }

  @Override
  public void tell(NodeId to, RepairMessage message) {
    port.tell(to, message);
  }

  @Override
  public void repairFrom(List<NodeId> peers) {
    port.repairFrom(peers);
  }
}
