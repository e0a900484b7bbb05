package io.mq.node.replica.snapshot;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.QueueState;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.codec.SnapshotMessage;
import io.mq.node.replica.codec.SnapshotMessage.Kept;
import io.mq.node.replica.codec.SnapshotMessage.Piece;
import io.mq.node.replica.codec.SnapshotMessage.Wanted;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.SnapshotLinks;
import io.mq.node.storage.Damage;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.node.storage.snapshot.KeptDamagedException;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.SnapshotDamagedException;
import io.mq.node.storage.snapshot.SnapshotFile;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Takes, sends and receives snapshots. Has no thread of its own, so that production and the
 * simulator run the same code. Its methods block on the disk.
 *
 * <p>A follower first gets the log entries that the snapshot refers to, then the small state. The
 * sender offers a snapshot, the receiver replies with what it needs next, the sender sends it, and
 * so on. While entries are sent, the newest snapshot replaces the one that was offered, so that the
 * log need not be kept for long. Messages may be lost or duplicated: the sender repeats its last
 * message after half a second without a reply (later on slow links), and gives up after ten
 * seconds. The receiver keeps an incomplete snapshot for a minute, so that the next attempt can
 * resume it.
 *
 * <p>The worker also runs the {@link Scrubber} and the {@link KeptRepair}, and reports damage.
 *
 * <p>Not thread-safe. An {@link IOException} is a disk error, after which the node must stop
 * (lesson 14). A full disk is reported as an event instead.
 */
public final class SnapshotWorker implements Closeable {

  /** Interval at which {@link #tick} must be called. */
  public static final int TICK_MILLIS = 100;

  public static final int PIECE_BYTES = 128 << 10;

  private static final int ABANDONED_TICKS = 60_000 / TICK_MILLIS;
  private static final int REANNOUNCE_TICKS = 10_000 / TICK_MILLIS;

  private final SnapshotStore store;
  private final SnapshotLinks links;
  private final Consumer<SnapshotEvent> events;
  private final int pieceBytes;
  private final SortedMap<NodeId, OutgoingSnapshot> sendings = new TreeMap<>();
  private Optional<IncomingEntries> receivingEntries = Optional.empty();
  private Optional<IncomingSnapshot> receiving = Optional.empty();
  private int ticksSinceReceived;
  private final KeptRepair repair;
  private List<Damage> reported = List.of();
  private Optional<Piece> announced = Optional.empty();

  /** The last piece of an unreadable snapshot, kept to ignore repetitions. */
  private Optional<Piece> unusable = Optional.empty();

  /** Creates a worker that sends snapshots in pieces of {@code pieceBytes}. */
  public SnapshotWorker(
      SnapshotStore store, SnapshotLinks links, Consumer<SnapshotEvent> events, int pieceBytes) {
    this.store = store;
    this.pieceBytes = pieceBytes;
    this.links = links;
    this.events = events;
    this.repair = new KeptRepair(store, links.pieces(), events, pieceBytes);
  }

  /**
   * Takes a snapshot. Drops one being received, because the store allows only one writer. If it
   * would only rewrite sparse files, it waits for the one being received instead.
   *
   * @param entries the entries of the log since the last snapshot
   */
  public void take(SnapshotPoint point, FrozenState state, List<Entry> entries) throws IOException {
    if (isCovered(point.index().next())) {
      events.accept(new SnapshotEvent.Postponed());
      return;
    }
    if (receivingEntries.isPresent() && isCovered(point.index())) {
      events.accept(new SnapshotEvent.Taken(point.index(), true));
      return;
    }
    dropUnfinished();
    try {
      boolean leavesSparse = SnapshotFiles.save(store, point, state, entries);
      events.accept(new SnapshotEvent.Taken(point.index(), leavesSparse));
    } catch (DiskFullException e) {
      events.accept(new SnapshotEvent.NotTaken());
    } catch (KeptDamagedException e) {
      events.accept(new SnapshotEvent.Postponed());
    }
    reportDamage(List.of());
  }

  /** Starts to send the newest snapshot. Replaces an earlier transfer to the same node. */
  public void send(NodeId to, Term term) throws IOException {
    OutgoingSnapshot before = sendings.remove(to);
    if (before != null) {
      before.close();
    }
    SnapshotFile newest =
        store.newest().orElseThrow(() -> new IllegalStateException("no snapshot to send"));
    try {
      OutgoingSnapshot sending = new OutgoingSnapshot(store, newest, term, pieceBytes);
      sendings.put(to, sending);
      send(to, sending.offer());
    } catch (SnapshotDamagedException e) {
      damaged(e);
      events.accept(new SnapshotEvent.Sent(to, newest.point().index(), false));
    }
  }

  /** Aborts all transfers without reporting them. */
  public void stopSending() throws IOException {
    for (OutgoingSnapshot sending : sendings.values()) {
      sending.close();
    }
    sendings.clear();
  }

  /**
   * Handles a message from a peer.
   *
   * @throws UnreadableException if the message cannot be decoded
   */
  public void received(NodeId from, ByteBuffer bytes) throws IOException, UnreadableException {
    switch (SnapshotCodec.decode(bytes)) {
      case Piece piece -> takePiece(from, piece);
      case Kept kept -> takeEntries(from, kept);
      case Wanted wanted -> givePiece(from, wanted);
      case RepairMessage.Fetch fetch -> repair.received(from, fetch);
      case RepairMessage.Fetched fetched -> repair.received(from, fetched);
      case RepairMessage other -> events.accept(new SnapshotEvent.Forwarded(from, other));
    }
  }

  /** See {@link SnapshotPort#tell}. */
  public void tell(NodeId to, RepairMessage message) {
    repair.send(to, message);
  }

  /** See {@link SnapshotPort#repairFrom}. Thread-safe. */
  public void repairFrom(List<NodeId> peers) {
    repair.peers(peers);
  }

  /** Repeats messages and ends timed-out transfers. Call this every {@link #TICK_MILLIS}. */
  public void tick() throws IOException {
    List<NodeId> over = new ArrayList<>();
    for (var entry : sendings.entrySet()) {
      Optional<SnapshotMessage> repeat = entry.getValue().tick();
      repeat.ifPresent(message -> send(entry.getKey(), message));
      if (entry.getValue().isTimedOut()) {
        over.add(entry.getKey());
      }
    }
    for (NodeId to : over) {
      end(to, false);
    }
    ticksSinceReceived++;
    if (ticksSinceReceived >= REANNOUNCE_TICKS) {
      // The replica ignores a snapshot while it does not hear its sender, who then offers it again.
      announced = Optional.empty();
    }
    if (ticksSinceReceived >= ABANDONED_TICKS) {
      dropUnfinished();
    }
    store.kept().deleteUnused();
    reportDamage(store.scrubber().step());
    repair.tick();
  }

  /** Reports the damaged files if they have changed. Small ones were {@code restored} already. */
  private void reportDamage(List<Damage> restored) {
    List<Damage> now = store.scrubber().damages();
    if (!restored.isEmpty()) {
      reported = Stream.concat(now.stream(), restored.stream()).toList();
      events.accept(new SnapshotEvent.Damaged(reported));
    }
    if (!now.equals(reported)) {
      reported = now;
      events.accept(new SnapshotEvent.Damaged(now));
    }
  }

  /** Aborts all transfers. */
  @Override
  public void close() throws IOException {
    stopSending();
    repair.close();
    dropUnfinished();
  }

  private void givePiece(NodeId from, Wanted wanted) throws IOException {
    OutgoingSnapshot sending = sendings.get(from);
    if (sending == null || !sending.isAnsweredBy(wanted) || sending.isUnderWay(wanted)) {
      return;
    }
    try {
      if (sending.lacksEntries(wanted)) {
        send(from, newestTo(from, sending).entriesAfter(wanted.kept()));
      } else if (sending.isCompleteAt(wanted.offset())) {
        end(from, true);
      } else {
        send(from, sending.pieceAt(wanted.offset()));
      }
    } catch (SnapshotDamagedException e) {
      damaged(e);
      end(from, false);
    } catch (KeptDamagedException e) {
      end(from, false);
    }
  }

  /** Returns the transfer of the newest snapshot, which replaces that of an earlier one. */
  private OutgoingSnapshot newestTo(NodeId to, OutgoingSnapshot sending) throws IOException {
    SnapshotFile newest = store.newest().orElseThrow();
    if (newest.point().index().equals(sending.index())) {
      return sending;
    }
    OutgoingSnapshot next = new OutgoingSnapshot(store, newest, sending.term(), pieceBytes);
    sendings.put(to, next);
    sending.close();
    events.accept(new SnapshotEvent.Sending(to, next.index()));
    return next;
  }

  /** The state is still in memory, so a new snapshot can replace the damaged one. */
  private void damaged(SnapshotDamagedException e) {
    store.noteDamage(e.damage());
    reportDamage(List.of());
  }

  private void end(NodeId to, boolean complete) throws IOException {
    OutgoingSnapshot sending = sendings.remove(to);
    sending.close();
    events.accept(new SnapshotEvent.Sent(to, sending.index(), complete));
  }

  private void takePiece(NodeId from, Piece piece) throws IOException {
    if (isFromFormerLeader(piece)) {
      return;
    }
    // The same snapshot is received again if this node's own is damaged.
    LogIndex index = piece.point().index();
    if (isCovered(store.damage().isPresent() ? index.next() : index)) {
      try {
        announceNewest(from, piece);
        answer(from, piece, piece.point().index(), piece.totalBytes());
      } catch (SnapshotDamagedException e) {
        damaged(e); // Without a reply, the sender repeats its offer.
      }
      return;
    }
    if (unusable.filter(piece::equals).isPresent()) {
      return; // Without a reply, the sender times out and starts again.
    }
    unusable = Optional.empty();
    ticksSinceReceived = 0;
    try {
      IncomingEntries entries = entriesFor(index);
      if (!entries.isCompleteFor(index)) {
        answer(from, piece, entries.upTo(), 0);
        return;
      }
      IncomingSnapshot target = receivingFor(from, piece);
      target.take(piece);
      if (target.isComplete()) {
        install(target, from, piece);
      }
      answer(from, piece, index, target.received());
    } catch (DiskFullException e) {
      dropUnfinished(); // Without a reply, the sender times out and retries later.
    } catch (SnapshotDamagedException | LogRefusedException e) {
      dropUnfinished();
      unusable = Optional.of(piece);
      events.accept(new SnapshotEvent.Unusable(from, e.getMessage()));
    }
  }

  private void takeEntries(NodeId from, Kept kept) throws IOException {
    if (isFromFormerLeader(kept)) {
      return;
    }
    ticksSinceReceived = 0;
    LogIndex upTo = kept.index();
    if (!isCovered(kept.index())) {
      try {
        IncomingEntries entries = entriesFor(kept.index());
        entries.take(kept);
        upTo = entries.upTo();
      } catch (DiskFullException e) {
        dropUnfinished(); // Without a reply, the sender times out and retries later.
        return;
      }
    }
    send(links.answers(), from, new Wanted(kept.term(), kept.index(), upTo, 0));
  }

  private boolean isFromFormerLeader(SnapshotMessage message) {
    return receivingEntries.filter(entries -> !entries.isCurrent(message.term())).isPresent();
  }

  private IncomingEntries entriesFor(LogIndex snapshot) throws IOException {
    if (receivingEntries.filter(entries -> entries.suit(snapshot)).isEmpty()) {
      dropUnfinished();
      receivingEntries = Optional.of(new IncomingEntries(store));
    }
    return receivingEntries.get();
  }

  /** Loads the state before committing the file: an unreadable snapshot must not replace others. */
  private void install(IncomingSnapshot whole, NodeId from, Piece last) throws IOException {
    QueueState state = whole.load();
    receivingEntries.orElseThrow().commit();
    whole.commit();
    dropUnfinished();
    announced = Optional.of(last);
    events.accept(new SnapshotEvent.Received(from, last.term(), last.point(), state));
  }

  private IncomingSnapshot receivingFor(NodeId from, Piece piece) throws IOException {
    if (receiving.isEmpty() || !receiving.get().isOf(from, piece)) {
      dropState();
      List<KeptFile> kept = receivingEntries.orElseThrow().finish();
      receiving = Optional.of(new IncomingSnapshot(store, from, piece, kept));
    }
    return receiving.get();
  }

  /** Returns whether this node already has this snapshot or a newer one. */
  private boolean isCovered(LogIndex snapshot) {
    return store.newest().filter(newest -> !newest.point().index().isBefore(snapshot)).isPresent();
  }

  /** Reports the newest snapshot to the replica, once per term and snapshot. */
  private void announceNewest(NodeId from, Piece piece) throws IOException {
    boolean reported =
        announced
            .filter(before -> before.term().equals(piece.term()))
            .filter(before -> before.point().equals(piece.point()))
            .isPresent();
    if (!reported) {
      SnapshotFile newest = store.newest().orElseThrow();
      QueueState state = SnapshotFiles.load(store, newest);
      announced = Optional.of(piece);
      ticksSinceReceived = 0;
      events.accept(new SnapshotEvent.Received(from, piece.term(), newest.point(), state));
    }
  }

  private void dropUnfinished() throws IOException {
    dropState();
    if (receivingEntries.isPresent()) {
      receivingEntries.get().close();
      receivingEntries = Optional.empty();
    }
  }

  private void dropState() throws IOException {
    if (receiving.isPresent()) {
      receiving.get().close();
      receiving = Optional.empty();
    }
  }

  private void answer(NodeId to, Piece piece, LogIndex kept, long offset) {
    send(links.answers(), to, new Wanted(piece.term(), piece.point().index(), kept, offset));
  }

  private void send(NodeId to, SnapshotMessage message) {
    send(links.pieces(), to, message);
  }

  private static void send(Links through, NodeId to, SnapshotMessage message) {
    through.send(to, SnapshotCodec.encode(message));
  }
}
