package io.mq.node.main;

import io.mq.node.raft.RaftStatus;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.identity.Admission;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.replica.identity.Founding;
import io.mq.node.replica.identity.Greeting;
import io.mq.node.replica.identity.Meeting;
import io.mq.node.server.admin.FoundingPort;
import io.mq.node.server.loop.NodeLoop;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Runs the {@link Admission} of a node with real threads and links. Thread-safe. */
final class Introductions implements Admission.Host, FoundingPort, AutoCloseable {

  final Admission admission;

  private final DataDirectory data;
  private final NodeLoop loop;
  private final Runnable greetAgain;

  /** Keeps a slow disk away from the replica's thread. Gets a few tasks in a node's life. */
  private final ExecutorService recorder =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("admission").factory());

  Introductions(
      DataDirectory data,
      NodeLoop loop,
      Runnable greetAgain,
      Consumer<IOException> onDiskFailure,
      Consumer<String> log) {
    this.data = data;
    this.loop = loop;
    this.greetAgain = greetAgain;
    this.admission = new Admission(data, this, onDiskFailure, log);
  }

  @Override
  public RaftStatus raft() {
    return loop.status().raft();
  }

  @Override
  public boolean hasDiverged() {
    return loop.status().divergence().isPresent();
  }

  @Override
  public void met(Meeting meeting) {
    loop.met(meeting);
  }

  @Override
  public void metRival(NodeId peer, Greeting.Status rival) {
    loop.metRival(peer, rival);
  }

  @Override
  public void later(Runnable task) {
    recorder.execute(task);
  }

  @Override
  public void greetAgain() {
    greetAgain.run();
  }

  @Override
  public Optional<String> objection(NodeId peer) {
    return admission.objection(peer);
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
        data.setup().bootstrap().name().toLowerCase(Locale.ROOT),
        data.peers().hasJoined());
  }

  /** Waits for what is still to be stored. Comes after the replica has stopped. */
  @Override
  public void close() {
    recorder.close();
    admission.close();
  }
}
