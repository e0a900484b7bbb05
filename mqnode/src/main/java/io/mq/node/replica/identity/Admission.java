package io.mq.node.replica.identity;

import io.mq.node.raft.RaftStatus;
import io.mq.node.replica.link.Greeter;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Meets the peers of a running node, and stores what {@link Standing} decides about it. Nothing is
 * answered before it is on disk. Thread-safe.
 */
public final class Admission implements Greeter {

  /** The running node: threads and sockets in production, events in the simulator. */
  public interface Host {
    /** Returns a recent state of the replica. */
    RaftStatus raft();

    /** Returns true if the node refuses to serve, even if it knows a leader. */
    boolean hasDiverged();

    /** Tells the replica's standing, before any message of that peer. */
    void met(Meeting meeting);

    /** Tells the replica's standing. This may be lost, because a rival greets again. */
    void metRival(NodeId peer, Greeting.Status rival);

    /** Runs tasks in their order, but not on the replica's thread. */
    void later(Runnable task);

    /** Sends the current greeting to all peers, and takes their answers. Does not block. */
    void greetAgain();
  }

  /** Why a peer may not connect. */
  public record Objection(ErrorCode code, String reason) {}

  private static final Objection UNREADABLE =
      new Objection(ErrorCode.BAD_REQUEST, "cannot read the greeting of the peer");

  private final DataDirectory data;
  private final KnownPeers peers;
  private final AdmissionRules rules;
  private final Host host;
  private final Consumer<IOException> onDiskFailure;
  private final Consumer<String> log;

  /** The last reason for which each peer was refused. Has a lock of its own, for a slow disk. */
  private final Map<NodeId, String> objections = new TreeMap<>();

  /** The start of each peer from which its last greeting came. */
  private final Map<NodeId, Long> starts = new TreeMap<>();

  /** The peers that have not answered since they greeted from two starts. */
  private final Set<NodeId> inDoubt = new TreeSet<>();

  private boolean isClosed;

  /** Creates the admission for the start in which this directory was opened. */
  public Admission(
      DataDirectory data, Host host, Consumer<IOException> onDiskFailure, Consumer<String> log) {
    this.onDiskFailure = onDiskFailure;
    this.log = log;
    this.data = data;
    this.peers = data.peers();
    this.rules = data.setup().rules();
    this.host = host;
  }

  @Override
  public Optional<String> greet(NodeId peer) {
    return Optional.of(peers.greeting(peer, host.raft(), host.hasDiverged()).encode());
  }

  /**
   * Takes the greeting of a peer that dials.
   *
   * @param isRemoved this node takes the peer for a former member
   * @param text empty if the greeting is missing or not authentic
   */
  public Optional<Objection> dialedBy(NodeId peer, boolean isRemoved, Optional<String> text) {
    if (isRemoved) {
      text.flatMap(Greeting::decode).ifPresent(greeting -> conflict(peer, greeting));
      String reason = peer + " was removed from the cluster and can be stopped";
      return Optional.of(new Objection(ErrorCode.NODE_REMOVED, reason));
    }
    return meet(peer, text.flatMap(Greeting::decode), false);
  }

  @Override
  public Optional<String> answered(NodeId peer, String text) {
    return meet(peer, Greeting.decode(text), true).map(Objection::reason);
  }

  @Override
  public void refusedBy(NodeId peer, ErrorCode code, Optional<String> text) {
    if (code == ErrorCode.NODE_REMOVED) {
      text.flatMap(Greeting::decode).ifPresent(greeting -> conflict(peer, greeting));
    } else if (code == ErrorCode.DATA_LOST && text.isPresent()) {
      answered(peer, text.get());
    }
  }

  /** Returns why a peer belongs to another founding, if it does. That one may serve as well. */
  private Optional<String> conflict(NodeId peer, Greeting greeting) {
    Optional<String> conflict = peers.conflict(peer, greeting, host.raft(), rules);
    if (conflict.isPresent() && greeting.status().rank() != 0) {
      host.metRival(peer, greeting.status());
    }
    return conflict;
  }

  /**
   * Takes a greeting.
   *
   * @param isCurrent false for a request, which may have waited in a backlog since before the
   *     peer's last start. The peer must not be shut out for that; nothing arrives on a connection
   *     that is refused
   */
  private Optional<Objection> meet(NodeId peer, Optional<Greeting> greeting, boolean isCurrent) {
    if (greeting.isEmpty()) {
      return Optional.of(UNREADABLE);
    }
    Optional<String> conflict;
    Meeting meeting;
    boolean asksAgain;
    synchronized (this) {
      if (isClosed) {
        return Optional.of(new Objection(ErrorCode.STOPPING, "this node is stopping"));
      }
      try {
        asksAgain = isFromAnotherStart(peer, greeting.get());
        conflict = conflict(peer, greeting.get());
        meeting = peers.meet(peer, greeting.get(), conflict.isPresent(), rules);
        if (asksAgain) {
          inDoubt.add(peer);
        } else if (isCurrent) {
          inDoubt.remove(peer);
        }
        if (inDoubt.contains(peer)) {
          peers.forgetNewcomer(peer);
        }
      } catch (DiskFullException e) {
        return Optional.of(new Objection(ErrorCode.DISK_FULL, e.getMessage())); // It dials again.
      } catch (IOException e) {
        onDiskFailure.accept(e);
        return Optional.of(new Objection(ErrorCode.STOPPING, "the disk of this node has failed"));
      }
    }
    if (isCurrent || !meeting.isStranger()) {
      host.met(meeting);
    }
    if (asksAgain) {
      host.greetAgain();
    }
    return object(peer, conflict.or(() -> describeStranger(meeting)));
  }

  /**
   * Returns true if the last greeting of a peer came from another process. Greetings overtake each
   * other, so either process may be the one that has ended, perhaps on another disk. Only a further
   * answer can tell.
   */
  private boolean isFromAnotherStart(NodeId peer, Greeting greeting) {
    long start = greeting.status().start();
    Long before = starts.put(peer, start);
    return before != null && rules.doubts(before, start);
  }

  private static Optional<String> describeStranger(Meeting meeting) {
    if (!meeting.isStranger()) {
      return Optional.empty();
    }
    return Optional.of(
        meeting.peer()
            + " has a different data directory than before, or an old copy, and may have"
            + " lost votes and entries; start it on its own disk, or let it rejoin under a"
            + " new name with mqctl node rejoin "
            + meeting.peer());
  }

  /** Remembers the result of a greeting, so that the log has each objection once. */
  private Optional<Objection> object(NodeId peer, Optional<String> reason) {
    synchronized (objections) {
      if (reason.isEmpty()) {
        objections.remove(peer);
      } else if (!reason.get().equals(objections.put(peer, reason.get()))) {
        log.accept("refuses " + peer + ": " + reason.get());
      }
    }
    return reason.map(text -> new Objection(ErrorCode.DATA_LOST, text));
  }

  /** Returns why this node has refused a peer at its last greeting, if it has. */
  public Optional<String> objection(NodeId peer) {
    synchronized (objections) {
      return Optional.ofNullable(objections.get(peer));
    }
  }

  /**
   * Stores a decision. Runs on the replica's thread, so that the node's first vote is sent only
   * after it has joined durably. An admission comes with every start and promises nothing, so the
   * replica does not wait for the disk then. After a refusal, the caller must stop the node.
   *
   * @throws UncheckedIOException if the disk has failed; the replica must not go on
   */
  public void record(Decision decision) {
    try {
      switch (decision) {
        case Decision.Joined(boolean isFounder) -> {
          peers.joined(isFounder);
          host.later(host::greetAgain);
        }
        case Decision.Admitted(Founding founding) -> host.later(() -> recordAdmission(founding));
        case Decision.Refused(String reason) -> Refusal.write(data.disk(), reason);
      }
    } catch (IOException e) {
      onDiskFailure.accept(e);
      throw new UncheckedIOException(e);
    }
  }

  private void recordAdmission(Founding founding) {
    try {
      peers.admitted(founding);
      host.greetAgain();
    } catch (IOException e) {
      onDiskFailure.accept(e);
    }
  }

  /** Refuses further greetings: the threads of the links may outlive the lock on the directory. */
  public synchronized void close() {
    isClosed = true;
  }
}
