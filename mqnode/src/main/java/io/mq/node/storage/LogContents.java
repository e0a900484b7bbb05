package io.mq.node.storage;

import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.SnapshotPoint;
import io.mq.shared.id.LogIndex;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state that results from replaying the records of a log: entries, hard state, mark. An entry
 * whose index already exists replaces that entry and all after it.
 *
 * <p>After the first damage, entries are only collected in {@code afterDamage}.
 */
public final class LogContents {

  /**
   * One segment.
   *
   * @param last the highest index ever written to it, zero if it has no entries
   * @param tail where its contents end
   */
  public record Segment(long number, LogIndex last, long sizeBytes, SegmentScanner.Tail tail) {
    public String name() {
      return FileNames.segment(number);
    }
  }

  public final List<Segment> segments = new ArrayList<>();
  public final List<Damage> damages = new ArrayList<>();
  public final List<Entry> afterDamage = new ArrayList<>();
  public HardState hardState = HardState.INITIAL;
  public boolean hardStateCertain = true;
  SnapshotPoint mark = RecordCodec.NO_MARK;

  /** The last complete batch of the last segment, needed to write it again. */
  ByteBuffer lastBatchBytes = ByteBuffer.allocate(0);

  /** Offset after the last non-zero byte of the last segment. */
  int usedBytes;

  private final List<Entry> entries = new ArrayList<>();
  private boolean started;
  private LogIndex base = LogIndex.ZERO;
  private LogIndex lastInSegment = LogIndex.ZERO;

  void header(LogRecord.Header header) {
    lastInSegment = LogIndex.ZERO;
    if (!started && damages.isEmpty()) {
      base = header.last();
    }
    if (!started || !damages.isEmpty()) {
      mark = header.mark();
      hardState = header.hardState();
      hardStateCertain = true;
    }
    started = true;
  }

  void damage(Damage damage) {
    damages.add(damage);
    hardStateCertain = false;
  }

  /** Replays the next record. Returns an error if it does not fit the records before it. */
  Optional<String> record(LogRecord record) {
    return switch (record) {
      case LogRecord.State state -> {
        hardState = state.hardState();
        hardStateCertain = true;
        yield Optional.empty();
      }
      case LogRecord.Mark marked -> mark(marked);
      case LogRecord.Logged logged -> entry(logged.entry());
      case LogRecord.Batch _ -> Optional.empty();
      case LogRecord.Seal _, LogRecord.Header _, LogRecord.Owner _ ->
          Optional.of("unexpected record type");
    };
  }

  private Optional<String> entry(Entry entry) {
    lastInSegment = LogIndex.max(lastInSegment, entry.index());
    if (!damages.isEmpty()) {
      afterDamage.add(entry);
      return Optional.empty();
    }
    LogIndex last = last();
    if (entry.index().isAfter(last.next())) {
      return Optional.of("entry " + entry.index() + " follows entry " + last);
    }
    if (!entry.index().isAfter(mark.index())) {
      return Optional.of("entry " + entry.index() + " is older than the snapshot " + mark.index());
    }
    if (entry.index().isAfter(base)) {
      long keep = entry.index().value() - base.value() - 1;
      entries.subList((int) keep, entries.size()).clear();
    } else {
      entries.clear();
      base = entry.index().previous();
    }
    entries.add(entry);
    return Optional.empty();
  }

  private Optional<String> mark(LogRecord.Mark marked) {
    mark = marked.mark();
    if (!damages.isEmpty()) {
      return Optional.empty();
    }
    if (!marked.keepsSuffix()) {
      entries.clear();
      base = mark.index();
    } else if (mark.index().isAfter(last())) {
      return Optional.of("the snapshot " + mark.index() + " is newer than the log " + last());
    }
    return Optional.empty();
  }

  void endSegment(long number, long sizeBytes, SegmentScanner.Tail tail) {
    segments.add(new Segment(number, lastInSegment, sizeBytes, tail));
  }

  LogIndex last() {
    return base.plus(entries.size());
  }

  /**
   * Returns true if entries are missing between the mark and the first entry. Without damage,
   * segments are missing. With damage, a later mark may be lost and the segments before it deleted.
   */
  boolean hasGapAfterMark() {
    return base.isAfter(mark.index());
  }

  /** Returns the entries after the mark, or none if there is a gap. */
  public List<Entry> entries() {
    if (hasGapAfterMark()) {
      return List.of();
    }
    long covered = Math.clamp(mark.index().value() - base.value(), 0, entries.size());
    return List.copyOf(entries.subList((int) covered, entries.size()));
  }

  /** Returns the mark, or empty if the log starts at index 1. */
  public Optional<SnapshotPoint> markIfAny() {
    return mark.index().equals(LogIndex.ZERO) ? Optional.empty() : Optional.of(mark);
  }

  long highestBatch() {
    return segments.stream().mapToLong(s -> s.tail().highestNumber()).max().orElse(0);
  }

  Recovered.Damaged damaged() {
    List<Entry> before = entries();
    LogIndex first = LogIndex.min(last(), mark.index().plus(before.size())).next();
    if (!afterDamage.isEmpty()) {
      first = LogIndex.min(first, afterDamage.getFirst().index());
    }
    return new Recovered.Damaged(
        List.copyOf(damages),
        first,
        hardState,
        hardStateCertain,
        markIfAny(),
        before,
        List.copyOf(afterDamage));
  }
}
