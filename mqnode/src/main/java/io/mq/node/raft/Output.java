package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a node must do after a step of its Raft core. {@link OutputHandler} does it in the right
 * order.
 *
 * @param restore a snapshot that replaces the log and the applied state
 * @param write what to make durable
 * @param sendNow messages that do not depend on this node's disk
 * @param sendAfterPersist messages to send once all writes so far, this one included, are durable
 * @param sendSnapshot followers that need the newest snapshot; report the end of each transfer with
 *     {@link Input.SnapshotSent}
 * @param committed entries of all kinds to apply, without gaps; at most {@link
 *     RaftSettings#maxApplyBytes}, the rest follows with the next steps
 * @param moreCommitted true if more committed entries are waiting; any input fetches them
 * @param proposal the answer to an {@link Input.Propose}, otherwise empty
 * @param reads reads that can be answered now
 * @param admin the answer to an {@link Input.TransferLeadership}, {@link Input.StartElection} or
 *     {@link Input.ChangeMembership}, otherwise empty
 * @param repaired true if the repair that started with {@link Restored#repair()} is complete. Once
 *     all writes so far are durable, the disk counts as undamaged at the next start
 * @param notes what this step has decided in an election, and why: lines for the node's log, whose
 *     subject is the node
 */
public record Output(
    Optional<SnapshotPoint> restore,
    Optional<Write> write,
    List<Envelope> sendNow,
    List<Envelope> sendAfterPersist,
    List<NodeId> sendSnapshot,
    List<Entry> committed,
    boolean moreCommitted,
    Optional<Proposal> proposal,
    List<ReadAnswer> reads,
    Optional<AdminAnswer> admin,
    boolean repaired,
    List<String> notes) {

  /**
   * A write that becomes durable as a whole.
   *
   * @param sequence 1, 2, 3, ... since the node's start; reported back with {@link Input.Persisted}
   * @param hardState the new hard state, if it has changed
   * @param entries the new entries, which replace those from the index of the first one on
   */
  public record Write(long sequence, Optional<HardState> hardState, List<Entry> entries) {}

  /**
   * A message and its receiver.
   *
   * @param to never the sender itself
   */
  public record Envelope(NodeId to, Message message) {}

  /** The answer to a proposal. */
  public sealed interface Proposal {
    /** Appended from index {@code first} on in {@code term}, but not yet committed. */
    record Appended(LogIndex first, Term term) implements Proposal {}

    /** This node is not the leader. */
    record NotLeader(Optional<NodeId> leader) implements Proposal {}

    /** Too many uncommitted bytes (lesson 27), or a leadership transfer is in progress. */
    record Busy() implements Proposal {}
  }

  /** The answer to a read. */
  public sealed interface ReadAnswer {
    /** Returns the id from {@link Input.Read}. */
    long readId();

    /** The state can be read once {@code index} is applied. */
    record Ready(long readId, LogIndex index) implements ReadAnswer {}

    /** This node is not, or no longer, the leader. */
    record NotLeader(long readId, Optional<NodeId> leader) implements ReadAnswer {}
  }

  /** The answer to an administrative input. */
  public sealed interface AdminAnswer {
    /** Started; the role or the configuration shows whether it succeeds. */
    record Started() implements AdminAnswer {}

    /** This node is not the leader. */
    record NotLeader(Optional<NodeId> leader) implements AdminAnswer {}

    /** Rejected for a temporary reason. */
    record NotYet(String reason) implements AdminAnswer {}

    /** Rejected. */
    record Refused(String reason) implements AdminAnswer {}
  }

  /** Collects the output of one step. */
  static final class Builder {

    private boolean hardStateChanged;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Envelope> sendNow = new ArrayList<>();
    private final List<Envelope> sendAfterPersist = new ArrayList<>();
    private final List<NodeId> sendSnapshot = new ArrayList<>();
    private Optional<SnapshotPoint> restore = Optional.empty();
    private final List<ReadAnswer> reads = new ArrayList<>();
    private Optional<Proposal> proposal = Optional.empty();
    private Optional<AdminAnswer> admin = Optional.empty();
    private boolean repaired;
    private final List<String> notes = new ArrayList<>();

    void hardStateChanged() {
      hardStateChanged = true;
    }

    boolean isHardStateChanged() {
      return hardStateChanged;
    }

    void write(Entry entry) {
      Check.that(
          entries.isEmpty() || entries.getLast().index().next().equals(entry.index()),
          "the entries of one write are contiguous",
          entry);
      entries.add(entry);
    }

    void sendNow(NodeId to, Message message) {
      sendNow.add(new Envelope(to, message));
    }

    void sendAfterPersist(NodeId to, Message message) {
      sendAfterPersist.add(new Envelope(to, message));
    }

    void sendSnapshot(NodeId to) {
      sendSnapshot.add(to);
    }

    void restore(SnapshotPoint snapshot) {
      restore = Optional.of(snapshot);
    }

    void answer(ReadAnswer answer) {
      reads.add(answer);
    }

    void answer(Proposal answer) {
      proposal = Optional.of(answer);
    }

    void answer(AdminAnswer answer) {
      admin = Optional.of(answer);
    }

    void repaired() {
      repaired = true;
    }

    void note(String note) {
      notes.add(note);
    }

    /** Returns the output, with the next write and the next committed entries. */
    Output finish(ReplicaState state) {
      Optional<Write> write = Optional.empty();
      if (hardStateChanged || !entries.isEmpty()) {
        long sequence =
            state.durability.started(state.nowTick, hardStateChanged, state.log.lastIndex());
        Optional<HardState> hardState =
            hardStateChanged ? Optional.of(state.hardState()) : Optional.empty();
        write = Optional.of(new Write(sequence, hardState, List.copyOf(entries)));
      }
      List<Entry> committed = state.log.takeCommitted(state.settings.maxApplyBytes());
      boolean more = state.log.appliedIndex().isBefore(state.log.commitIndex());
      return new Output(
          restore,
          write,
          sendNow,
          sendAfterPersist,
          sendSnapshot,
          committed,
          more,
          proposal,
          reads,
          admin,
          repaired,
          notes);
    }
  }
}
