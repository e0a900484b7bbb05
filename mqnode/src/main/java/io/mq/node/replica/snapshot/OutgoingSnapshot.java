package io.mq.node.replica.snapshot;

import io.mq.node.raft.Entry;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.replica.codec.SnapshotMessage;
import io.mq.node.replica.codec.SnapshotMessage.Kept;
import io.mq.node.replica.codec.SnapshotMessage.Piece;
import io.mq.node.replica.codec.SnapshotMessage.Wanted;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.SnapshotFile;
import io.mq.node.storage.snapshot.SnapshotReader;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** A snapshot being sent to one follower. Keeps one piece in memory. */
final class OutgoingSnapshot implements Closeable {

  private static final int MIN_REPEAT_TICKS = 500 / SnapshotWorker.TICK_MILLIS;
  private static final int MAX_REPEAT_TICKS = 5_000 / SnapshotWorker.TICK_MILLIS;
  private static final int TIMEOUT_TICKS = 10_000 / SnapshotWorker.TICK_MILLIS;

  private final SnapshotStore store;
  private final SnapshotFile file;
  private final Term term;
  private final int pieceBytes;
  private SnapshotReader reader;
  private long position;
  private SnapshotMessage last;
  private int repeatTicks = MIN_REPEAT_TICKS;
  private int ticksSinceSent;
  private int ticksSinceHeard;

  OutgoingSnapshot(SnapshotStore store, SnapshotFile file, Term term, int pieceBytes)
      throws IOException {
    this.pieceBytes = pieceBytes;
    this.store = store;
    this.file = file;
    this.term = term;
    this.reader = store.read(file, 0); // Keeps the file from being deleted.
    this.last = piece(0, ByteBuffer.allocate(0));
  }

  LogIndex index() {
    return file.point().index();
  }

  Term term() {
    return term;
  }

  /** Returns the first message, which offers the snapshot without any data. */
  SnapshotMessage offer() {
    return last;
  }

  /** Returns whether a reply belongs to this transfer and asks for a valid offset. */
  boolean isAnsweredBy(Wanted wanted) {
    return wanted.term().equals(term)
        && wanted.index().equals(index())
        && wanted.offset() >= 0
        && wanted.offset() <= file.payloadBytes();
  }

  /**
   * Returns whether the requested message was already sent. The receiver asks for it again if it
   * got a repeated message. Answering each time would send every later piece several times, too.
   */
  boolean isUnderWay(Wanted wanted) {
    return switch (last) {
      case Piece piece ->
          piece.bytes().hasRemaining()
              && piece.offset() == wanted.offset()
              && !lacksEntries(wanted);
      case Kept kept -> kept.after().equals(wanted.kept());
      case Wanted _, RepairMessage _ ->
          throw new IllegalStateException("a request is not sent with a snapshot");
    };
  }

  /** Returns whether the receiver needs log entries before the state. */
  boolean lacksEntries(Wanted wanted) {
    return wanted.kept().isBefore(index());
  }

  boolean isCompleteAt(long offset) {
    return offset == file.payloadBytes();
  }

  /** Returns the next entries to which the snapshot refers. */
  SnapshotMessage entriesAfter(LogIndex after) throws IOException {
    try (KeptEntries.View view = store.kept().view()) {
      List<Entry> entries = view.entriesAfter(after.value(), pieceBytes);
      LogIndex upTo = entries.isEmpty() ? index() : entries.getLast().index();
      return sent(new Kept(term, index(), after, upTo, entries));
    }
  }

  /**
   * Returns the piece at {@code offset}. Reopens the file only if the offset is not the next one.
   */
  SnapshotMessage pieceAt(long offset) throws IOException {
    if (offset != position) {
      SnapshotReader moved = store.read(file, offset);
      reader.close();
      reader = moved;
      position = offset;
    }
    byte[] bytes = reader.readNBytes(pieceBytes);
    position += bytes.length;
    return sent(piece(offset, ByteBuffer.wrap(bytes)));
  }

  private SnapshotMessage sent(SnapshotMessage next) {
    last = next;
    repeatTicks = Math.clamp(2L * ticksSinceHeard, MIN_REPEAT_TICKS, MAX_REPEAT_TICKS);
    ticksSinceSent = 0;
    ticksSinceHeard = 0;
    return last;
  }

  /** Returns the last message if it must be repeated: after twice the previous reply's delay. */
  Optional<SnapshotMessage> tick() {
    ticksSinceHeard++;
    ticksSinceSent++;
    if (ticksSinceSent < repeatTicks) {
      return Optional.empty();
    }
    ticksSinceSent = 0;
    return Optional.of(last);
  }

  boolean isTimedOut() {
    return ticksSinceHeard >= TIMEOUT_TICKS;
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }

  private Piece piece(long offset, ByteBuffer bytes) {
    return new Piece(term, file.point(), file.payloadBytes(), offset, bytes);
  }
}
