package io.mq.node.storage;

import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.SnapshotPoint;
import io.mq.shared.id.LogIndex;

/** A record in a file of the log, stored as a checksummed frame (see {@link RecordCodec}). */
public sealed interface LogRecord {

  /** A log entry, in the same encoding as on the network. */
  record Logged(Entry entry) implements LogRecord {}

  /** Term and vote. The last one counts. */
  record State(HardState hardState) implements LogRecord {}

  /**
   * Moves the start of the log to just after {@code mark}, which a snapshot covers.
   *
   * @param keepsSuffix whether the entries after the mark stay; otherwise the whole log is dropped
   */
  record Mark(SnapshotPoint mark, boolean keepsSuffix) implements LogRecord {}

  /**
   * Starts a batch: everything written between two forces.
   *
   * @param salt random number of this log; without it, a message containing a copy of a log file
   *     could be mistaken for part of the log
   * @param number increases with every batch
   * @param bodyBytes total size of the records that follow
   * @param records number of records that follow
   */
  record Batch(long salt, long number, int bodyBytes, int records) implements LogRecord {}

  /**
   * Confirms that all batches up to {@code number} were forced. The next batch overwrites it.
   *
   * @param continued whether there is a next segment
   */
  record Seal(long salt, long number, boolean continued) implements LogRecord {}

  /**
   * Starts a segment. It repeats the state established by earlier segments, so that these can be
   * deleted.
   *
   * @param previousBatch the last batch of all earlier segments, which were all forced; 0 where the
   *     log starts or restarts
   * @param last the last index of the log before this segment
   */
  record Header(
      long salt,
      Identity identity,
      long segment,
      long previousBatch,
      LogIndex last,
      HardState hardState,
      SnapshotPoint mark)
      implements LogRecord {

    /**
     * Returns true if the log starts here. Otherwise the previous segment has at least one batch.
     */
    public boolean isBeginning() {
      return previousBatch == 0;
    }
  }

  /** The contents of the identity file. */
  record Owner(long salt, Identity identity) implements LogRecord {}
}
