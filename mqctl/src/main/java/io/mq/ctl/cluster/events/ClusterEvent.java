package io.mq.ctl.cluster.events;

import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Something that has happened to a cluster. A {@link TimedEvent} adds the time, and {@code
 * EventText} puts it into words. A text in an event is only ever shown, and never searched.
 */
public sealed interface ClusterEvent {

  /** An event that concerns exactly one node. */
  sealed interface OfNode extends ClusterEvent {
    NodeId node();
  }

  /** The user has told mqctl to do something to a node. */
  record Commanded(NodeId node, Verb verb) implements OfNode {}

  /** What mqctl can do to a node. */
  enum Verb {
    START,
    STOP,
    KILL,
    PAUSE,
    RESUME,
    POWER_LOSS,
    WIPE,
    REJOIN,
    REMOVE,
    ELECT;

    /** Returns the name of the command, such as {@code power-loss}. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** A timer will start or resume a node, unless a later command cancels that. */
  record ReturnPlanned(NodeId node, Verb verb, long epochMillis) implements OfNode {}

  /** A timer has started or resumed a node. */
  record Returned(NodeId node, Verb verb) implements OfNode {}

  /** A node could not be started, or has exited before it was ready. */
  record StartFailed(NodeId node) implements OfNode {}

  /**
   * A node has ended, although mqctl has not stopped it.
   *
   * @param code empty if no parent has seen the exit. The time is then that of the discovery
   */
  record Exited(NodeId node, OptionalInt code) implements OfNode {}

  /** A node has not confirmed a request, so the request may have had no effect. */
  record Unconfirmed(NodeId node, Request request) implements OfNode {}

  /** What a node has to confirm. */
  enum Request {
    TRANSFER,
    ELECTION,
    POWER_LOSS,
    FAULT,
    REPAIR
  }

  /** What one node contributes to a fault, such as its block in a partition. */
  record Part(NodeId node, FaultSpec spec) {}

  /**
   * The user has injected a fault.
   *
   * @param text such as {@code partition n1 | n2 n3}
   * @param millis from this event until the fault expires
   */
  record FaultBegan(String text, long millis, List<Part> parts) implements ClusterEvent {}

  /** A fault has ended. Its parts are those that began, apart from their seeds and leases. */
  record FaultEnded(String text, Reason reason, List<Part> parts) implements ClusterEvent {}

  /** Why a fault has ended. */
  enum Reason {
    CLEARED,
    EXPIRED
  }

  /** The user has cleared all faults of some nodes, or of the whole cluster. */
  record Healed(List<NodeId> nodes, boolean isWholeCluster) implements ClusterEvent {}

  /** The user has ended the blocks between each of these nodes and the peers of its part. */
  record Unblocked(List<Part> parts) implements ClusterEvent {}

  /** The user has stopped the whole cluster, which ends all faults. */
  record ShutDown() implements ClusterEvent {}

  /** A node reports that its part of a fault has begun or ended, even if mqctl did not ask. */
  record FaultReported(NodeId node, boolean hasExpired, String text) implements OfNode {}

  /**
   * A node has a new role, term or leader.
   *
   * @param role in upper case. Another program than mqnode may report any word
   * @param term 0 if the program has none
   * @param text the words of the node or its sidecar
   */
  record RoleChanged(NodeId node, String role, long term, Optional<NodeId> leader, String text)
      implements OfNode {

    public boolean leads() {
      return role.equals("LEADER");
    }

    public boolean follows() {
      return role.equals("FOLLOWER");
    }
  }

  /** A node reports the members, which it also does at each start. */
  record MembersReported(NodeId node, String text) implements OfNode {}

  /** The commit index of a node has moved. */
  record Committed(NodeId node, long index) implements OfNode {}

  /** The connection over which mqctl follows a node has changed. */
  record ContactChanged(NodeId node, Contact contact) implements OfNode {}

  /** The state of that connection. */
  enum Contact {
    /** The first attempt to connect has failed. */
    ABSENT,
    LOST,
    REGAINED
  }

  /** A program has broken the protocol of a test, or has ended during it. */
  record ProgramFailed(NodeId node, String text) implements OfNode {}

  /**
   * A poll has found a node in some state, which it may have had for long.
   *
   * @param leader the one that the node follows, if that is known
   */
  record Polled(NodeStatus status, Optional<NodeId> leader) implements OfNode {
    @Override
    public NodeId node() {
      return status.id();
    }
  }

  /** A poll has found that a node is no longer a member. */
  record Left(NodeId node) implements OfNode {}

  /**
   * The faults of a run now affect these directions of links, such as {@code n1>n2}.
   *
   * @param cut those on which no message passes
   * @param slow those with any other fault
   */
  record LinksChanged(List<String> cut, List<String> slow) implements ClusterEvent {}

  /** Free text, on which nothing depends. */
  record Note(Type type, Optional<NodeId> node, String text) implements ClusterEvent {}

  /** The groups of events that {@code mqctl events --type} selects. */
  enum Type {
    ACTION,
    ROLE,
    MEMBERS,
    FAULT,
    PEER,
    STORAGE,
    PROCESS,
    COMMIT;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  default Type type() {
    return switch (this) {
      case Commanded _, FaultBegan _, Healed _, Unblocked _, ShutDown _ -> Type.ACTION;
      case FaultEnded ended -> ended.reason() == Reason.CLEARED ? Type.ACTION : Type.FAULT;
      case ReturnPlanned _, Returned _, StartFailed _, Unconfirmed _, FaultReported _ -> Type.FAULT;
      case Exited _, ContactChanged _, ProgramFailed _, Polled _ -> Type.PROCESS;
      case LinksChanged _ -> Type.FAULT;
      case RoleChanged _ -> Type.ROLE;
      case MembersReported _, Left _ -> Type.MEMBERS;
      case Committed _ -> Type.COMMIT;
      case Note note -> note.type();
    };
  }

  /** Returns the node that this event concerns; empty if it concerns several. */
  default Optional<NodeId> subject() {
    return switch (this) {
      case OfNode event -> Optional.of(event.node());
      case Note note -> note.node();
      default -> Optional.empty();
    };
  }
}
