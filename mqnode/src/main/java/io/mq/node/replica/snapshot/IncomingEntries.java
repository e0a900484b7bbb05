package io.mq.node.replica.snapshot;

import io.mq.node.raft.Entry;
import io.mq.node.replica.codec.SnapshotMessage.Kept;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The log entries to which snapshots being received refer. What an older snapshot needed includes
 * what a newer one needs of the same part of the log, so they may come from several snapshots, as
 * long as these do not get older.
 */
final class IncomingEntries implements Closeable {

  private final SnapshotStore store;
  private final KeptWriter writer;
  private final List<KeptFile> files = new ArrayList<>();
  private LogIndex upTo;
  private LogIndex newest = LogIndex.ZERO;
  private Term term = Term.ZERO;

  /** Continues after the entries that this node's own snapshot refers to. */
  IncomingEntries(SnapshotStore store) {
    this.store = store;
    this.writer = store.beginKept();
    this.upTo = store.newest().map(own -> own.point().index()).orElse(LogIndex.ZERO);
  }

  /** Returns false for a message from a former leader. */
  boolean isCurrent(Term sent) {
    term = sent.isAfter(term) ? sent : term;
    return !sent.isBefore(term);
  }

  /** Returns the index up to which all needed entries are there. */
  LogIndex upTo() {
    return upTo;
  }

  /** Returns whether the entries so far include those that a snapshot needs. */
  boolean suit(LogIndex snapshot) {
    return !snapshot.isBefore(newest);
  }

  boolean isCompleteFor(LogIndex snapshot) {
    return !upTo.isBefore(snapshot);
  }

  /** Writes entries if they are the next ones; otherwise ignores them. */
  void take(Kept kept) throws IOException {
    if (kept.after().equals(upTo)) {
      newest = kept.index();
      for (Entry entry : kept.entries()) {
        writer.append(entry);
      }
      upTo = kept.upTo();
    }
  }

  /** Makes the entries durable. Returns all files that a snapshot needs. */
  List<KeptFile> finish() throws IOException {
    files.addAll(writer.finish());
    try (KeptEntries.View own = store.kept().view()) {
      return Stream.concat(own.files().stream(), files.stream()).toList();
    }
  }

  /** Keeps the files, because a snapshot is about to refer to them. */
  void commit() {
    writer.commit();
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }
}
