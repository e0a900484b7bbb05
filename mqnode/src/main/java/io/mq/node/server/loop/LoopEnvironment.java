package io.mq.node.server.loop;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.SnapshotLinks;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Connects a replica to the threads of its {@link NodeLoop} and to its peers. */
final class LoopEnvironment implements ReplicaEnvironment {

  private final LogWriter writer;
  private final SnapshotStore store;
  private final Consumer<IOException> onDiskFailure;
  private final Consumer<ReplicaEvent> observer;
  private final Consumer<Runnable> loop;

  // Set by the loop before it starts, because they need the replica.
  volatile Links links = (to, message) -> {};
  volatile SnapshotLinks snapshotLinks = SnapshotLinks.over(links);
  SnapshotPort snapshots = SnapshotPort.NONE;
  BodyReader bodies;

  LoopEnvironment(
      LogWriter writer,
      SnapshotStore store,
      Consumer<ReplicaEvent> observer,
      Consumer<IOException> onDiskFailure,
      Consumer<Runnable> loop) {
    this.loop = loop;
    this.writer = writer;
    this.store = store;
    this.onDiskFailure = onDiskFailure;
    this.observer = observer;
  }

  @Override
  public void write(Output.Write write) {
    writer.submit(write);
  }

  @Override
  public void startLogAfter(SnapshotPoint point, boolean keepsSuffix) {
    writer.startAfter(point, keepsSuffix);
  }

  @Override
  public boolean hasRoom() {
    return writer.hasRoom();
  }

  @Override
  public long reclaimableLogBytes() {
    return writer.reclaimableBytes();
  }

  @Override
  public void rewriteLog(List<Entry> entries) {
    writer.rewrite(entries);
  }

  @Override
  public void repaired() {
    writer.repaired();
  }

  @Override
  public Optional<Divergence> divergence() {
    return store.divergence();
  }

  @Override
  public void record(Optional<Divergence> divergence) {
    try {
      store.record(divergence);
    } catch (IOException e) {
      onDiskFailure.accept(e);
    }
  }

  @Override
  public SnapshotPort snapshots() {
    return snapshots;
  }

  @Override
  public void readMessages(List<BodyRef> refs, Consumer<List<StoredMessage>> whenRead) {
    bodies.read(refs, read -> loop.accept(() -> whenRead.accept(read)));
  }

  @Override
  public KeptEntries.View keptEntries() {
    return store.kept().view();
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    links.send(to, message);
  }

  @Override
  public void observe(ReplicaEvent event) {
    observer.accept(event);
  }
}
