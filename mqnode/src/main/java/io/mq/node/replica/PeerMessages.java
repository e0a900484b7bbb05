package io.mq.node.replica;

import io.mq.node.raft.Input;
import io.mq.node.raft.Message;
import io.mq.node.raft.Output.Envelope;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.codec.DigestReport;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.node.replica.codec.MessageEncoder;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.codec.StopMessage;
import io.mq.node.replica.identity.Standing;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Passes each message of a peer to the part of the replica that handles it, and sends those of the
 * Raft core.
 *
 * <p>An outvoted replica is cut off here, as by a partition. A disputed one stays in Raft, so that
 * the members can be changed. See {@link StateComparison}.
 */
final class PeerMessages {

  private final RaftCore core;
  private final Standing standing;
  private final ReplicaEnvironment environment;
  private final StateComparison comparison;
  private final RequestRouting routing;
  private final StopChecks stopChecks;
  private final CatchUp catchUp;
  private final Consumer<Input> step;
  private final Runnable handOver;
  private final MessageEncoder encoder = new MessageEncoder();
  private boolean isWithdrawn;

  PeerMessages(
      RaftCore core,
      Standing standing,
      ReplicaEnvironment environment,
      StateComparison comparison,
      RequestRouting routing,
      StopChecks stopChecks,
      CatchUp catchUp,
      Consumer<Input> step,
      Runnable handOver) {
    this.core = core;
    this.standing = standing;
    this.environment = environment;
    this.comparison = comparison;
    this.routing = routing;
    this.stopChecks = stopChecks;
    this.catchUp = catchUp;
    this.step = step;
    this.handOver = handOver;
    this.isWithdrawn = comparison.isOutvoted();
  }

  void received(NodeId from, ByteBuffer bytes, long tick) {
    try {
      if (isWithdrawn) {
        MessageCodec.typeOf(bytes)
            .filter(type -> type.equals(MessageType.APPEND) && standing.hears(from))
            .ifPresent(_ -> routing.overheard(from));
      } else if (SnapshotCodec.isSnapshotMessage(bytes)) {
        if (!comparison.hasDiverged() && standing.hears(from)) {
          environment.snapshots().received(from, bytes);
        }
      } else if (DigestReport.isReport(bytes)) {
        comparison.received(from, DigestReport.decode(bytes), tick);
        withdrawIfOutvoted();
      } else if (StopMessage.isStopMessage(bytes)) {
        stopChecks.received(from, bytes);
      } else {
        Message message = MessageCodec.decode(bytes);
        catchUp.received(message);
        step.accept(new Input.Receive(from, message));
      }
    } catch (MessageCodec.UnreadableException e) {
      environment.observe(
          new ReplicaEvent.PeerNote("unreadable message from " + from + ": " + e.getMessage()));
    }
  }

  void send(Envelope envelope) {
    if (!isWithdrawn) {
      environment.send(envelope.to(), encoder.encode(envelope.message()));
    }
  }

  /** A leader first tries to hand over. If that fails, it steps down for lack of a quorum. */
  void withdrawIfOutvoted() {
    if (comparison.isOutvoted() && !isWithdrawn) {
      if (core.role() == RoleName.LEADER) {
        handOver.run();
      }
      isWithdrawn = true;
    }
  }
}
