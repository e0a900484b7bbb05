package io.mq.node.replica.snapshot;

import io.mq.node.raft.Entry;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.link.Links;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Fetches the entries of damaged kept files from peers, one file at a time, and answers such
 * requests. Any peer will do, even one with damage of its own: the entries are committed, so an
 * index identifies them. If the damage remains, because the peer lacks a needed message too, the
 * next peer is asked, and the copies are used together.
 *
 * <p>Part of the {@link SnapshotWorker}, and used by its thread.
 */
final class KeptRepair implements Closeable {

  private static final int SECOND_TICKS = 1_000 / SnapshotWorker.TICK_MILLIS;
  private static final int REPEAT_TICKS = SECOND_TICKS / 2;

  /** The wait for a peer, and the pause before the next, grow by a second with each attempt. */
  private static final int MAX_WAIT_SECONDS = 10;

  /** The attempts for a file. */
  private static final class Attempts {
    private int count;
    private long notBeforeTick;

    /** The position of the peer that was asked last. Each file goes round the peers by itself. */
    private int peer;

    long waitTicks() {
      return (long) Math.min(count, MAX_WAIT_SECONDS) * SECOND_TICKS;
    }
  }

  /** A running attempt. */
  private static final class Fetching {
    private final KeptFile file;
    private final NodeId peer;
    private final KeptWriter writer;
    private final Attempts attempts;
    private long upTo;
    private int silentTicks;

    Fetching(KeptFile file, NodeId peer, KeptWriter writer, Attempts attempts) {
      this.file = file;
      this.peer = peer;
      this.writer = writer;
      this.attempts = attempts;
      this.upTo = file.first() - 1;
    }
  }

  private final SnapshotStore store;
  private final Links links;
  private final Consumer<SnapshotEvent> events;
  private final int pieceBytes;
  private final Map<KeptFile, Attempts> attempts = new HashMap<>();
  private volatile List<NodeId> peers = List.of();
  private Optional<Fetching> fetching = Optional.empty();

  /** The position of the peer that has last sent a whole copy, and so is asked first. */
  private int answeringPeer;

  private long tick;

  KeptRepair(SnapshotStore store, Links links, Consumer<SnapshotEvent> events, int pieceBytes) {
    this.store = store;
    this.links = links;
    this.events = events;
    this.pieceBytes = pieceBytes;
  }

  /** Sets the peers to ask. Thread-safe. */
  void peers(List<NodeId> now) {
    peers = List.copyOf(now);
  }

  void tick() throws IOException {
    tick++;
    if (fetching.isEmpty()) {
      begin();
      return;
    }
    Fetching current = fetching.get();
    current.silentTicks++;
    if (current.silentTicks >= current.attempts.waitTicks()) {
      end(current);
    } else if (current.silentTicks % REPEAT_TICKS == 0) {
      request(current);
    }
  }

  private void begin() {
    List<KeptFile> damaged = store.kept().damagedFiles();
    attempts.keySet().retainAll(new HashSet<>(damaged));
    List<NodeId> known = peers;
    for (KeptFile file : damaged) {
      Attempts earlier = attempts.computeIfAbsent(file, _ -> new Attempts());
      if (!known.isEmpty() && tick >= earlier.notBeforeTick) {
        earlier.peer = (earlier.count == 0 ? answeringPeer : earlier.peer + 1) % known.size();
        earlier.count++;
        NodeId peer = known.get(earlier.peer);
        fetching = Optional.of(new Fetching(file, peer, store.beginKept(), earlier));
        request(fetching.get());
        return;
      }
    }
  }

  private void request(Fetching current) {
    send(current.peer, new RepairMessage.Fetch(current.upTo, current.file.last()));
  }

  /** Writes the entries if they are the next ones. */
  void received(NodeId from, RepairMessage.Fetched fetched) throws IOException {
    Fetching current = fetching.orElse(null);
    if (current == null || !current.peer.equals(from) || current.upTo != fetched.after()) {
      return;
    }
    try {
      for (Entry entry : fetched.entries()) {
        if (current.file.covers(entry.index().value())) {
          current.writer.append(entry);
        }
      }
    } catch (DiskFullException e) {
      pause(current);
      close();
      return;
    }
    current.upTo = fetched.upTo();
    current.silentTicks = 0;
    if (current.upTo < current.file.last()) {
      request(current);
    } else {
      answeringPeer = current.attempts.peer;
      pause(current);
      end(current);
    }
  }

  /** Leaves time for the snapshot that replaces the file. */
  private void pause(Fetching current) {
    current.attempts.notBeforeTick = tick + current.attempts.waitTicks();
  }

  /** Keeps what has arrived: even a part may contain the damaged entry. */
  private void end(Fetching current) throws IOException {
    try {
      List<KeptFile> copy = current.writer.finish();
      if (!copy.isEmpty()) {
        current.writer.commit();
        store.kept().addCopy(current.file, current.attempts.peer, copy);
        events.accept(new SnapshotEvent.Fetched());
      }
    } catch (DiskFullException e) {
      pause(current);
    }
    close();
  }

  /** Answers a peer with kept entries, or lets the replica answer from the log in memory. */
  void received(NodeId from, RepairMessage.Fetch fetch) {
    long covered = store.newest().map(newest -> newest.point().index().value()).orElse(0L);
    if (fetch.after() >= covered) {
      events.accept(new SnapshotEvent.Forwarded(from, fetch));
      return;
    }
    long last = Math.min(fetch.last(), covered);
    try (KeptEntries.View view = store.kept().view()) {
      List<Entry> entries = view.readableBetween(fetch.after(), last, pieceBytes);
      long upTo = entries.isEmpty() ? last : entries.getLast().index().value();
      send(from, new RepairMessage.Fetched(fetch.after(), upTo, entries));
    }
  }

  void send(NodeId to, RepairMessage message) {
    links.send(to, SnapshotCodec.encode(message));
  }

  /** Drops the running attempt. */
  @Override
  public void close() throws IOException {
    if (fetching.isPresent()) {
      fetching.get().writer.close();
      fetching = Optional.empty();
    }
  }
}
