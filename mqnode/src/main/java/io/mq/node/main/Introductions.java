package io.mq.node.main;

import io.mq.node.raft.Founding;
import io.mq.node.raft.Greeting;
import io.mq.node.raft.Input;
import io.mq.node.raft.Storage;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.replica.link.Greeter;
import io.mq.node.server.admin.FoundingPort;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.loop.NodeLoop;
import io.mq.node.storage.KnownPeers;
import io.mq.node.storage.Refusal;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Takes the greetings of peers from the links to the data directory and the Raft core, which
 * decides who counts, and stores the core's decisions about this node. Thread-safe.
 */
final class Introductions implements Greeter, FoundingPort, AutoCloseable {

  private final DataDirectory data;
  private final NodeLoop loop;
  private final Runnable greetAgain;
  private final Consumer<IOException> onDiskFailure;
  private final Consumer<String> log;

  /** The last reason for which each peer was refused, so that the log has it once. */
  private final Map<NodeId, String> objections = new ConcurrentHashMap<>();

  /** Keeps a slow disk away from the replica's thread. Gets a few tasks in a node's life. */
  private final ExecutorService recorder =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("admission").factory());

  private boolean isClosed;

  Introductions(
      DataDirectory data,
      NodeLoop loop,
      Runnable greetAgain,
      Consumer<IOException> onDiskFailure,
      Consumer<String> log) {
    this.data = data;
    this.loop = loop;
    this.greetAgain = greetAgain;
    this.onDiskFailure = onDiskFailure;
    this.log = log;
  }

  @Override
  public Optional<String> greet(NodeId peer) {
    ReplicaStatus now = loop.status();
    return Optional.of(
        data.peers().greeting(peer, now.raft(), now.divergence().isPresent()).encode());
  }

  @Override
  public Optional<String> answered(NodeId peer, String greeting) {
    try {
      meet(peer, parse(greeting), true);
      return Optional.empty();
    } catch (ApiException refused) {
      return Optional.of(refused.getMessage());
    }
  }

  /** Takes the greeting of a peer that dials. One of an earlier release gives only its id. */
  void dialedBy(NodeId peer, String incarnation, Optional<String> greeting) throws ApiException {
    if (greeting.isPresent()) {
      // The request may have waited in a backlog since before the peer's last start. The core must
      // not shut out the peer for that; nothing arrives on a connection that is refused.
      meet(peer, parse(greeting.get()), false);
    } else {
      Storage storage = new Storage(Long.parseUnsignedLong(incarnation, 16), List.of());
      meet(peer, new Greeting(storage, Optional.empty()), true);
    }
  }

  @Override
  public void turnedAway(NodeId peer, String greeting) {
    Greeting.decode(greeting).ifPresent(said -> checkForRival(peer, said));
  }

  private void checkForRival(NodeId peer, Greeting greeting) {
    data.peers().rival(peer, greeting, loop.status().raft()).ifPresent(loop::met);
  }

  @Override
  public void denied(NodeId peer) {
    // The peer does not say which directory it knows, only that it is another one.
    Storage.Sighting other =
        new Storage.Sighting(~data.origin().incarnation(), Storage.Start.UNKNOWN);
    loop.met(
        new Input.Met(
            peer,
            false,
            Optional.of(new Greeting.Testimony(other, Term.ZERO, LogIndex.ZERO)),
            Optional.empty()));
  }

  private static Greeting parse(String text) throws ApiException {
    return Greeting.decode(text)
        .orElseThrow(() -> ApiException.badRequest("cannot read the greeting of the peer"));
  }

  private synchronized KnownPeers.Meeting store(NodeId peer, Greeting greeting)
      throws ApiException {
    if (isClosed) {
      throw new ApiException(ErrorCode.STOPPING, "this node is stopping");
    }
    try {
      return data.peers().meet(peer, greeting, loop.status().raft());
    } catch (DiskFullException e) {
      throw new ApiException(ErrorCode.DISK_FULL, e.getMessage()); // The peer dials again.
    } catch (IOException e) {
      onDiskFailure.accept(e);
      throw new ApiException(ErrorCode.STOPPING, "the disk of this node has failed");
    }
  }

  private void meet(NodeId peer, Greeting greeting, boolean reportsStranger) throws ApiException {
    KnownPeers.Meeting meeting = store(peer, greeting);
    checkForRival(peer, greeting);
    Input.Met met = meeting.met();
    if (reportsStranger || !met.isStranger()) {
      loop.met(met);
    }
    if (meeting.conflict().isEmpty() && !met.isStranger()) {
      objections.remove(peer);
      return;
    }
    String objection =
        meeting
            .conflict()
            .orElse(
                peer
                    + " has a different data directory than before, or an old copy, and may have"
                    + " lost votes and entries; start it on its own disk, or let it rejoin under a"
                    + " new name with mqctl node rejoin "
                    + peer);
    if (!objection.equals(objections.put(peer, objection))) {
      log.accept("refuses " + peer + ": " + objection);
    }
    throw new ApiException(ErrorCode.DATA_LOST, objection);
  }

  @Override
  public Optional<String> objection(NodeId peer) {
    return Optional.ofNullable(objections.get(peer));
  }

  @Override
  public CompletableFuture<AdminOutcome<NodeId>> found() {
    return loop.found();
  }

  @Override
  public AdminState.Founding founding() {
    Founding known = data.peers().founding();
    return new AdminState.Founding(
        known.id() == 0 ? null : known.describeId(),
        data.credentials().bootstrap().name().toLowerCase(Locale.ROOT),
        data.peers().hasJoined());
  }

  /**
   * Stores that this node has joined or is refused. Runs on the replica's thread, so that the
   * node's first vote is sent only afterwards; a failure ends that thread.
   */
  void record(ReplicaEvent event) {
    try {
      if (event instanceof ReplicaEvent.Joined(boolean isFounder)) {
        data.peers().joined(isFounder);
        recorder.execute(greetAgain);
      } else if (event instanceof ReplicaEvent.Admitted(Founding founding)) {
        recorder.execute(() -> recordAdmission(founding));
      } else if (event instanceof ReplicaEvent.Refused(String reason)) {
        Refusal.write(data.disk(), reason);
      }
    } catch (IOException e) {
      onDiskFailure.accept(e);
      throw new UncheckedIOException(e);
    }
  }

  private void recordAdmission(Founding founding) {
    try {
      data.peers().admitted(founding);
      greetAgain.run();
    } catch (IOException e) {
      onDiskFailure.accept(e);
    }
  }

  /**
   * Waits for what is still to be stored, and refuses further greetings: the threads of the links
   * may outlive the lock on the data directory. Comes after the replica has stopped.
   */
  @Override
  public void close() {
    recorder.close();
    synchronized (this) {
      isClosed = true;
    }
  }
}
