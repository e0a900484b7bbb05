package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.drive.run.UserSources;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.LoggedError;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.store.TimedLogs;
import io.mq.ctl.chaos.words.RaftText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.NodeError;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads from the folder of a run what it has shown beside its verdict; see {@link Observed}. */
public record SideEvidence(RunFolder run, Facts facts, List<Move> moves) {
  /** A healthy replica that has been away needs a few seconds, and the polls add one. */
  private static final long LONG_LAG_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A replica is behind if it lacks what another one had applied so long before. */
  private static final long USUAL_LAG_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A shorter silence is part of almost any outage. */
  private static final long LONG_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How far a node had got at some time. */
  public record Applied(long nanos, String node, long index) {}

  /**
   * Reads it.
   *
   * @param isViolation whether the story of the run already quotes its errors
   */
  Observed read(boolean isViolation) throws IOException {
    List<FaultSpan> faults = facts.spans();
    return new Observed(
        isViolation ? List.of() : errors(),
        lags(
            polls(), (from, to) -> faults.stream().anyMatch(it -> it.overlaps(from, to)), folder()),
        silence(faults),
        facts.raftCoverage(),
        isViolation ? Optional.empty() : forgotten());
  }

  private Optional<Observed.Forgotten> forgotten() {
    return RaftText.observation(facts)
        .map(it -> new Observed.Forgotten(Wording.of(facts).of(it) + ".", folder(), 1));
  }

  private String folder() {
    return run.path().getFileName().toString();
  }

  private List<NodeError> errors() throws IOException {
    // The record of a fault does not bound its effects: a late start stops nodes before it begins.
    boolean isUnharmed =
        moves.isEmpty() && facts.evidence().last(Course.EarlierFaults.class).isEmpty();
    Map<String, List<LoggedError>> byKind =
        TimedLogs.read(run).values().stream()
            .flatMap(log -> LoggedError.all(log).stream())
            .filter(error -> !NodeError.isInjected(error.messages(), moves))
            .sorted(Comparator.comparingLong(LoggedError::nanos))
            .collect(
                Collectors.groupingBy(LoggedError::kind, LinkedHashMap::new, Collectors.toList()));
    Predicate<String> isSource = new UserSources(Path.of(""));
    List<NodeError> errors = new ArrayList<>();
    byKind.forEach((kind, alike) -> {
      LoggedError first = alike.getFirst();
      errors.add(
          new NodeError(
              kind,
              first.isException(),
              first.messages().stream().map(it -> Excerpt.of(it.strip())).toList(),
              first.isException() ? first.firstFrame(isSource).map(Excerpt::of).orElse("") : "",
              alike.stream().map(LoggedError::node).distinct().sorted().toList(),
              alike.size(),
              1,
              isUnharmed,
              folder() + "/logs/" + first.node() + ".log"));
    });
    return errors;
  }

  private List<Applied> polls() {
    List<Applied> polls = new ArrayList<>();
    for (TimedEvent timed : facts.events().all()) {
      if (timed.event() instanceof Polled(NodeStatus status, _)) {
        status
            .state()
            .map(NodeStatus.State::appliedIndex)
            .filter(index -> index >= 0)
            .ifPresent(it -> polls.add(new Applied(timed.nanos(), status.id().toString(), it)));
      }
    }
    return polls;
  }

  /**
   * Returns each time that a node stayed behind for long while no fault was active, and caught up.
   *
   * @param hasFault tests whether a fault was active at some moment between two times
   */
  public static List<Observed.Lag> lags(
      List<Applied> polls, BiPredicate<Long, Long> hasFault, String folder) {
    record Behind(Applied since, long goal, long lastNanos, long faultlessNanos) {}
    List<Observed.Lag> lags = new ArrayList<>();
    Map<String, Behind> behind = new HashMap<>();
    Map<String, Long> earlier = new HashMap<>();
    int old = 0;
    for (Applied poll : polls) {
      for (; polls.get(old).nanos() < poll.nanos() - USUAL_LAG_NANOS; old++) {
        earlier.put(polls.get(old).node(), polls.get(old).index());
      }
      long goal =
          earlier.entrySet().stream()
              .filter(it -> !it.getKey().equals(poll.node()))
              .mapToLong(Map.Entry::getValue)
              .max()
              .orElse(0);
      Behind was = behind.remove(poll.node());
      if (poll.index() < goal && was == null) {
        behind.put(poll.node(), new Behind(poll, goal, poll.nanos(), 0));
      } else if (poll.index() < goal) {
        boolean isExcused = hasFault.test(was.lastNanos(), poll.nanos());
        long nanos = was.faultlessNanos() + (isExcused ? 0 : poll.nanos() - was.lastNanos());
        behind.put(poll.node(), new Behind(was.since(), was.goal(), poll.nanos(), nanos));
      } else if (was != null
          && was.faultlessNanos() >= LONG_LAG_NANOS
          && poll.index() >= was.goal()) {
        lags.add(
            new Observed.Lag(
                poll.node(),
                was.faultlessNanos() / 1_000_000,
                was.since().index(),
                was.goal(),
                folder));
      }
    }
    return lags;
  }

  /** Only a run that was stopped has no verdict on its silence. */
  private Optional<Observed.Silence> silence(List<FaultSpan> faults) {
    Optional<Course.Interrupt> stop = facts.evidence().last(Course.Interrupt.class);
    if (stop.isEmpty()) {
      return Optional.empty();
    }
    long endNanos = stop.get().time();
    long sinceNanos =
        facts.operations().stream()
            .filter(this::hasSucceeded)
            .mapToLong(Operation::endNanos)
            .max()
            .orElse(0);
    // A slow suite may just not have got to its end.
    boolean hasFailedSince =
        !facts.isOfTests()
            || facts.endedTests().stream().anyMatch(it -> it.endNanos() > sinceNanos);
    if (endNanos - sinceNanos < LONG_SILENCE_NANOS || !hasFailedSince) {
      return Optional.empty();
    }
    long clearedNanos = faults.stream().mapToLong(FaultSpan::toNanos).reduce(sinceNanos, Math::max);
    return Optional.of(
        new Observed.Silence(
            (endNanos - sinceNanos) / 1_000_000, Math.max(0, endNanos - clearedNanos) / 1_000_000));
  }

  private boolean hasSucceeded(Operation operation) {
    return facts.isOfTests()
        ? TestEnd.PASSED.has(operation)
        : operation.outcome() == Operation.Outcome.OK;
  }
}
