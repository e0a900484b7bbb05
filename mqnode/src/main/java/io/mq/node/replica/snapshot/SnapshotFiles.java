package io.mq.node.replica.snapshot;

import io.mq.node.queue.BackupLoader;
import io.mq.node.queue.FrozenState;
import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.queue.command.StoredPut;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.Damage;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.snapshot.KeptDamagedException;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.PartTables;
import io.mq.node.storage.snapshot.SnapshotDamagedException;
import io.mq.node.storage.snapshot.SnapshotFile;
import io.mq.node.storage.snapshot.SnapshotReader;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.node.storage.snapshot.SnapshotWriter;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads and writes queue states as snapshot files. Blocks on the disk. */
public final class SnapshotFiles {

  /** Time between two attempts to read a message from a damaged file, which is being repaired. */
  public static final int REREAD_MILLIS = 100;

  /** Number of such attempts. */
  static final int MAX_READS = 100;

  /** Finds the messages in the entry of a put. */
  public static final PartTables.Splitter MESSAGES =
      (put, visitor) -> StoredPut.split(put, visitor::accept);

  private static final int PIECE_BYTES = 64 << 10;

  private SnapshotFiles() {}

  /**
   * Returns the state in the newest snapshot, or an empty state if there is none.
   *
   * @throws SnapshotDamagedException if the snapshot is damaged
   * @throws LogRefusedException if this version of mq is too old for it
   */
  public static QueueState loadNewest(SnapshotStore store) throws IOException {
    Optional<SnapshotFile> newest = store.newest();
    return newest.isPresent() ? load(store, newest.get()) : new QueueState();
  }

  static QueueState load(SnapshotStore store, SnapshotFile file) throws IOException {
    try (SnapshotReader reader = store.read(file, 0)) {
      return QueueState.restore(() -> next(reader), store.newestFormat());
    } catch (QueueState.NewerFormatException e) {
      throw LogRefusedException.newerFormat(e.getMessage(), store.newestFormat());
    } catch (QueueState.DamagedException e) {
      throw new SnapshotDamagedException(new Damage(file.name(), 0, e.getMessage()));
    }
  }

  /**
   * Writes a durable snapshot.
   *
   * @param entries the entries of the log since the last snapshot
   * @return true if sparse files are left for the next snapshot to rewrite
   */
  public static boolean save(
      SnapshotStore store, SnapshotPoint point, FrozenState state, List<Entry> entries)
      throws IOException {
    try (KeptWriter kept = store.beginKept()) {
      KeptSelection.Selected selected = KeptSelection.select(store, state, entries, kept);
      save(store, point, state, selected.files(), kept);
      return selected.leavesSparse();
    }
  }

  /**
   * Writes a durable snapshot.
   *
   * @param files all files with entries that the state refers to
   * @param kept the writer of the new ones among them
   */
  public static void save(
      SnapshotStore store,
      SnapshotPoint point,
      FrozenState state,
      List<KeptFile> files,
      KeptWriter kept)
      throws IOException {
    try (SnapshotWriter writer = store.begin(point, files)) {
      state.writeTo(writer::write);
      writer.finish();
      kept.commit();
      writer.commit();
    }
  }

  /** Returns a loader that stores each message as a kept entry of its own. */
  public static BackupLoader<IOException> loader(KeptWriter kept) {
    // Term 0 precedes every election, so all entries of the next leader are newer.
    return new BackupLoader<>((index, timeMillis, put) ->
        kept.append(
            Entry.of(
                new LogIndex(index),
                Term.ZERO,
                Entry.Kind.COMMAND,
                timeMillis,
                CommandCodec.encode(put))));
  }

  /** Reads a message. */
  public static StoredMessage readMessage(KeptEntries.View kept, BodyRef ref)
      throws KeptDamagedException {
    Optional<PartTables.Part> part = kept.readPart(ref.index(), ref.position(), MESSAGES);
    if (part.isPresent()) {
      return messageIn(part.get());
    }
    Entry entry = kept.read(ref.index(), put -> StoredPut.retains(put.payload(), ref.position()));
    return messageIn(entry, ref);
  }

  /** Reads messages. */
  public static List<StoredMessage> readMessages(KeptEntries.View kept, List<BodyRef> refs)
      throws KeptDamagedException {
    List<StoredMessage> read = new ArrayList<>(refs.size());
    for (BodyRef ref : refs) {
      read.add(readMessage(kept, ref));
    }
    return read;
  }

  /**
   * Reads messages and closes {@code kept}. Waits for the repair of a damaged file.
   *
   * @param later runs the next attempt after {@link #REREAD_MILLIS}
   * @param whenRead gets an empty list if the repair takes too long
   */
  public static void readMessages(
      KeptEntries.View kept,
      List<BodyRef> refs,
      Consumer<Runnable> later,
      Consumer<List<StoredMessage>> whenRead) {
    readMessages(kept, refs, later, whenRead, 1);
  }

  private static void readMessages(
      KeptEntries.View kept,
      List<BodyRef> refs,
      Consumer<Runnable> later,
      Consumer<List<StoredMessage>> whenRead,
      int attempt) {
    List<StoredMessage> read = List.of();
    try {
      read = readMessages(kept, refs);
    } catch (KeptDamagedException e) {
      if (attempt < MAX_READS) {
        later.accept(() -> readMessages(kept, refs, later, whenRead, attempt + 1));
        return;
      }
    }
    kept.close();
    whenRead.accept(read);
  }

  /** Returns the message in a part that {@link #MESSAGES} has found. */
  public static StoredMessage messageIn(PartTables.Part part) {
    return new StoredMessage(StoredPut.decode(part.bytes(), part.encoding()), part.timeMillis());
  }

  /** Returns a message in the entry of its put. */
  public static StoredMessage messageIn(Entry entry, BodyRef ref) {
    return new StoredMessage(
        StoredPut.messageAt(entry.payload(), ref.position()), entry.timeMillis());
  }

  private static Optional<ByteBuffer> next(SnapshotReader reader) throws IOException {
    byte[] piece = reader.readNBytes(PIECE_BYTES);
    return piece.length == 0 ? Optional.empty() : Optional.of(ByteBuffer.wrap(piece));
  }
}
