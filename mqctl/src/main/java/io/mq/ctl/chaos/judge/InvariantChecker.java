package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Observation;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.raft.ElectionSafety;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.check.raft.StateMachineSafety;
import io.mq.shared.wire.Checkpoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks invariants of Raft by comparing what nodes report about themselves: a term has at most one
 * leader, replicas have equal states after the same entry, and committed entries never change.
 * These hold for mqnode even if its files are damaged, and the first for any system with terms.
 * {@link RaftFindings} has the rules that need more. For one thread.
 */
public final class InvariantChecker {

  /** An invariant that did not hold at that time of the run. */
  public record Breach(Kind kind, Sentence sentence, long time) implements Observation {}

  /** What went wrong; part of {@code verdict.json}. */
  public enum Kind {
    TWO_LEADERS,
    STATE_DIVERGED,
    COMMITTED_ENTRY_CHANGED,
    /** A node ended by itself, or broke the protocol. */
    PROGRAM_FAILED,
    /** A node ended by itself after a fault, and no restart policy started it again. */
    EXITED,
    /** Nothing was acknowledged any more, although no fault was active. */
    STALLED,
    /** No node starts again after a power loss. */
    UNRECOVERABLE,
    /** A node has logged a line that its cluster file declares to mean a bug. */
    BUG_LOGGED,
    /** A leader lacked entries that were committed in an earlier term. */
    LEADER_INCOMPLETE,
    TERM_FELL,
    VOTE_CHANGED,
    /** A node lost entries that it had committed. */
    COMMITTED_ENTRY_LOST,
    LEADER_WITHOUT_MAJORITY
  }

  /** Reports about older entries are forgotten. */
  private static final int MAX_REPORTS = 200_000;

  private record Report(String node, long term, String hash, long nanos) {}

  private final ElectionSafety leaders = new ElectionSafety();
  private final StateMachineSafety states = new StateMachineSafety();
  private final Map<Long, Report> entriesByIndex = boundedMap();
  private final List<Breach> breaches = new ArrayList<>();
  private int comparisons;

  /** Takes the report of a node that leads. Ignores it if the system has no terms. */
  public void leader(String node, long term, long nanos) {
    leaders
        .see(RaftState.leading(node, term, nanos))
        .ifPresent(it -> add(Kind.TWO_LEADERS, RaftText.clause(it), nanos));
  }

  /** Takes the report that a node has failed without being stopped. */
  public void failure(String reason, long nanos) {
    add(Kind.PROGRAM_FAILED, Sentence.data(reason), nanos);
  }

  /** Takes the hash of a node's state after applying the entry at {@code index}. */
  public void state(String node, long index, String hash, long nanos) {
    if (hash != null) {
      states
          .see(RaftState.applying(node, index, hash, nanos))
          .ifPresent(it -> add(Kind.STATE_DIVERGED, difference(it.accused(), it.other()), nanos));
    }
  }

  private static Sentence difference(RaftState now, RaftState known) {
    return Sentence.of(
        "after applying entry %d, %s has state %s, but %s had state %s (at %s)",
        now.applied(),
        Sentence.node(now.node()),
        now.hash().orElseThrow(),
        Sentence.node(known.node()),
        known.hash().orElseThrow(),
        Sentence.time(known.nanos()));
  }

  /** Takes a node's own finding, after which it applies too few entries to be compared here. */
  public void diverged(String finding, long nanos) {
    add(Kind.STATE_DIVERGED, Sentence.data(finding), nanos);
  }

  /** Takes the hashes of a range of committed entries and of the state after them. */
  public void checkpoint(Checkpoint checkpoint, long nanos) {
    String node = checkpoint.node();
    long index = checkpoint.index();
    long term = checkpoint.term();
    state(node, index, checkpoint.stateHash(), nanos);
    if (checkpoint.entriesHash() == null) {
      return;
    }
    Report known =
        entriesByIndex.putIfAbsent(index, new Report(node, term, checkpoint.entriesHash(), nanos));
    if (known == null) {
      return;
    }
    if (!known.node().equals(node)) {
      comparisons++;
    }
    if (!known.hash().equals(checkpoint.entriesHash())) {
      add(
          Kind.COMMITTED_ENTRY_CHANGED,
          Sentence.of(
              "entries %d to %d differ between %s (last term %d) and %s (last term %d, at %s),"
                  + " although they were committed",
              index - checkpoint.entries() + 1,
              index,
              Sentence.node(node),
              term,
              Sentence.node(known.node()),
              known.term(),
              Sentence.time(known.nanos())),
          nanos);
    }
  }

  private static <V> Map<Long, V> boundedMap() {
    return new LinkedHashMap<>() {
      @Override
      protected boolean removeEldestEntry(Map.Entry<Long, V> eldest) {
        return size() > MAX_REPORTS;
      }
    };
  }

  /** Keeps the first breach of each kind: replicas that differ once differ from then on. */
  private void add(Kind kind, Sentence explanation, long nanos) {
    if (breaches.stream().noneMatch(breach -> breach.kind() == kind)) {
      breaches.add(new Breach(kind, explanation, nanos));
    }
  }

  /** Returns how often the committed entries of two nodes were compared. */
  public int comparisons() {
    return comparisons;
  }

  /** Returns how many terms have had a leader. */
  public int terms() {
    return leaders.terms();
  }

  public List<Breach> breaches() {
    return List.copyOf(breaches);
  }
}
