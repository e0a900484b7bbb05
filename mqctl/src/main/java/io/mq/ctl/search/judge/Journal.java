package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The runs from which a result counts the tries of its findings and its storms. A {@link Proof}
 * cannot tell those, because it counts only the runs of one recipe. Bounded: when it is full, the
 * oldest entry goes.
 */
public final class Journal {
  private static final int MAX_ENTRIES = 10_000;

  /** Why a run was made. Saved searches have these names. */
  public enum Purpose {
    /** It tried something of the plan. */
    TRIAL,
    REPEAT,
    /** It was a repeat with fewer faults than the finding had. */
    SHORTENING
  }

  /**
   * One run.
   *
   * @param folder within that of the search
   * @param finding the id of the one that it began or repeated
   * @param failure the label of what went wrong, such as {@code STALE READ}; empty if nothing did
   * @param isEvidence whether that failure counted for the finding
   */
  public record Entry(
      String folder,
      Purpose purpose,
      Optional<Integer> finding,
      String failure,
      boolean isEvidence,
      List<Cued.Stormed> storms) {

    /** Returns the same run of a finding whose id has been raised. */
    public Entry shifted(int offset) {
      return new Entry(
          folder, purpose, finding.map(id -> id + offset), failure, isEvidence, storms);
    }

    /** A repeat that has failed in another way confirms a finding, but has not shown it. */
    public boolean shows(Suspicion other) {
      return isEvidence && looksLike(other);
    }

    /** Returns true if it has failed under the label of a finding, whether or not that counted. */
    public boolean looksLike(Suspicion other) {
      return failure.equals(other.outcome().text());
    }
  }

  private final Deque<Entry> entries;

  Journal(List<Entry> saved) {
    entries = new ArrayDeque<>(saved);
  }

  public List<Entry> all() {
    return List.copyOf(entries);
  }

  /** Returns the runs of a finding in their order. The first ones may be missing. */
  public List<Entry> of(int finding) {
    return entries.stream().filter(it -> it.finding().equals(Optional.of(finding))).toList();
  }

  /** Takes a trial of the plan, and the finding that it has begun. */
  void tried(Result result, Optional<Suspicion> finding) {
    if (finding.isPresent() || !result.outcome().notes().storms().isEmpty()) {
      String failure = finding.map(it -> it.outcome().text()).orElse("");
      add(result, Purpose.TRIAL, finding.map(Suspicion::id), failure, finding.isPresent());
    }
  }

  void repeated(Result result, Purpose purpose, int finding, boolean isEvidence) {
    String failure = result.accuses() ? result.outcome().text() : "";
    add(result, purpose, Optional.of(finding), failure, isEvidence);
  }

  private void add(
      Result result,
      Purpose purpose,
      Optional<Integer> finding,
      String failure,
      boolean isEvidence) {
    Outcome outcome = result.outcome();
    entries.add(
        new Entry(
            outcome.run().folder(),
            purpose,
            finding,
            failure,
            isEvidence,
            outcome.notes().storms()));
    if (entries.size() > MAX_ENTRIES) {
      entries.removeFirst();
    }
  }
}
