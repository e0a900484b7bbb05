package io.mq.node.main;

import io.mq.node.http.ApiException;
import io.mq.node.link.Greeter;
import io.mq.node.loop.NodeLoop;
import io.mq.node.raft.Greeting;
import io.mq.node.raft.Input;
import io.mq.node.raft.Storage;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.storage.Refusal;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Takes the greetings of peers from the links to the data directory and the Raft core, which
 * decides who counts, and stores the core's decisions about this node. Thread-safe.
 */
final class Introductions implements Greeter {

  private final DataDirectory data;
  private final NodeLoop loop;
  private final Consumer<IOException> onDiskFailure;

  Introductions(DataDirectory data, NodeLoop loop, Consumer<IOException> onDiskFailure) {
    this.data = data;
    this.loop = loop;
    this.onDiskFailure = onDiskFailure;
  }

  @Override
  public Optional<String> greet(NodeId peer) {
    return Optional.of(data.peers().greeting(peer, loop.status().raft()).encode());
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
  public void denied(NodeId peer) {
    // The peer does not say which directory it knows, only that it is another one.
    Storage.Sighting other =
        new Storage.Sighting(~data.origin().incarnation(), Storage.Start.UNKNOWN);
    loop.met(
        new Input.Met(
            peer, false, Optional.of(new Greeting.Testimony(other, Term.ZERO, LogIndex.ZERO))));
  }

  private static Greeting parse(String text) throws ApiException {
    return Greeting.decode(text)
        .orElseThrow(() -> ApiException.badRequest("cannot read the greeting of the peer"));
  }

  private void meet(NodeId peer, Greeting greeting, boolean reportsStranger) throws ApiException {
    Input.Met met;
    try {
      met = data.peers().meet(peer, greeting);
    } catch (IOException e) {
      onDiskFailure.accept(e);
      throw new ApiException(ErrorCode.STOPPING, "the disk of this node has failed");
    }
    if (reportsStranger || !met.isStranger()) {
      loop.met(met);
    }
    if (met.isStranger()) {
      throw new ApiException(
          ErrorCode.DATA_LOST,
          peer
              + " has a different data directory than before, or an old copy, and may have lost"
              + " votes and entries; let it rejoin under a new name with mqctl node rejoin "
              + peer);
    }
  }

  /**
   * Stores that this node has joined or is refused. Runs on the replica's thread, so that the
   * node's first vote is sent only afterwards; a failure ends that thread.
   */
  void record(ReplicaEvent event) {
    try {
      if (event instanceof ReplicaEvent.Joined) {
        data.peers().joined();
      } else if (event instanceof ReplicaEvent.Refused(String reason)) {
        Refusal.write(data.disk(), reason);
      }
    } catch (IOException e) {
      onDiskFailure.accept(e);
      throw new UncheckedIOException(e);
    }
  }
}
