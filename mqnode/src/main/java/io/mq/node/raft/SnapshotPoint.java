package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;

/**
 * Metadata of a snapshot (Raft §7).
 *
 * @param index last index that the snapshot covers
 * @param term term at {@code index}
 * @param timeMillis log time at {@code index}
 * @param configuration the members at {@code index}
 */
public record SnapshotPoint(
    LogIndex index, Term term, long timeMillis, Configuration configuration) {

  /** Returns the start of a log that has no snapshot yet. */
  public static SnapshotPoint initial(Configuration configuration) {
    return new SnapshotPoint(LogIndex.ZERO, Term.ZERO, 0, configuration);
  }

  /** Encodes this point, as files and messages have it. */
  public ByteBuffer encode() {
    ByteBuffer members = configuration.encode();
    ByteBuffer out = ByteBuffer.allocate(3 * Long.BYTES + members.remaining());
    return out.putLong(index.value()).putLong(term.value()).putLong(timeMillis).put(members).flip();
  }

  /** Reads what {@link #encode} has written. */
  public static SnapshotPoint decode(ByteBuffer in) {
    return new SnapshotPoint(
        new LogIndex(in.getLong()), new Term(in.getLong()), in.getLong(), Configuration.decode(in));
  }

  /** Returns {@code term/index}, as for entries. */
  public String describe() {
    return term.value() + "/" + index;
  }
}
