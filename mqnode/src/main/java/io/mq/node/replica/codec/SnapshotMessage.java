package io.mq.node.replica.codec;

import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Messages of a snapshot transfer. The receiver requests one piece at a time, so that it is never
 * overloaded and an interrupted transfer can resume.
 */
public sealed interface SnapshotMessage
    permits SnapshotMessage.Piece, SnapshotMessage.Kept, SnapshotMessage.Wanted, RepairMessage {

  /** Returns the term in which the snapshot is sent. */
  Term term();

  /** Returns the short form for traces. */
  String describe();

  /**
   * A piece of the state. The first one is empty and asks how much the receiver has already.
   *
   * @param totalBytes size of the whole state
   * @param offset position of the piece in the state
   */
  record Piece(Term term, SnapshotPoint point, long totalBytes, long offset, ByteBuffer bytes)
      implements SnapshotMessage {
    @Override
    public String describe() {
      return "snapshot %s of %s bytes %d to %d of %d"
          .formatted(point.describe(), term, offset, offset + bytes.remaining(), totalBytes);
    }
  }

  /**
   * Log entries that the snapshot refers to: all those after one index, up to another. They are
   * sent before the state.
   *
   * @param index last log index that the snapshot covers
   */
  record Kept(Term term, LogIndex index, LogIndex after, LogIndex upTo, List<Entry> entries)
      implements SnapshotMessage {
    @Override
    public String describe() {
      return "%d entries after %s up to %s for snapshot %s of %s"
          .formatted(entries.size(), after, upTo, index, term);
    }
  }

  /**
   * Requests the next entries or the next piece, or confirms the whole state if {@code offset} is
   * its size.
   *
   * @param index last log index that the snapshot covers
   * @param kept the receiver has the entries up to this index to which the snapshot refers
   * @param offset position of the next piece
   */
  record Wanted(Term term, LogIndex index, LogIndex kept, long offset) implements SnapshotMessage {
    @Override
    public String describe() {
      return kept.isBefore(index)
          ? "entries after " + kept + " wanted for snapshot " + index + " of " + term
          : "snapshot " + index + " of " + term + " wanted from byte " + offset;
    }
  }
}
