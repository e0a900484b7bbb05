package io.mq.ctl.search.loop;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.judge.RaftCoverage;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.NodeError;
import io.mq.ctl.search.model.Observed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the runs of a search have shown beside their verdicts. Neither the judge nor the plan can
 * see it, so it cannot change a verdict. Each list is bounded, and keeps its most notable entries.
 *
 * @param errors the most notable first
 * @param lags the longest first
 * @param storms of all runs that have ended, also of the repeats of findings
 */
public record Observations(
    List<NodeError> errors,
    List<Observed.Lag> lags,
    List<Stopped> stopped,
    List<FailedStart> failedStarts,
    Optional<RaftCoverage> raft,
    Optional<Observed.Forgotten> forgotten,
    List<Cued.Stormed> storms) {
  public static final Observations NONE =
      new Observations(
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          List.of());

  public static final int MAX_ERRORS = 100;
  private static final int MAX_OTHERS = 100;
  private static final int MAX_STORMS = 10_000;

  /**
   * A run that the end of a call has stopped.
   *
   * @param trial its name for people
   * @param struck the attempts of the plan whose faults had begun
   * @param folder within that of the search
   * @param failure the sentence of the violation that it had shown by then
   */
  public record Stopped(
      String trial,
      List<Attempt> struck,
      String folder,
      Optional<String> failure,
      Optional<Observed.Silence> silence) {
    public boolean hasSeenSomething() {
      return failure.isPresent() || silence.isPresent();
    }
  }

  /**
   * A cluster that did not start.
   *
   * @param problem a sentence such as {@code n1 exited during startup.}
   * @param output the lines of the node that most likely say why
   * @param file with all that is known, within the folder of the search
   * @param wasSupervised whether mqctl was tracing the files of the nodes
   */
  public record FailedStart(
      String problem, List<String> output, String file, boolean wasSupervised, int count) {
    private boolean isLike(FailedStart other) {
      return wasSupervised == other.wasSupervised && kind().equals(other.kind());
    }

    private List<String> kind() {
      return Stream.concat(Stream.of(problem), output.stream()).map(StableText::of).toList();
    }
  }

  Observations plus(Observed run) {
    Map<String, NodeError> byKind = new LinkedHashMap<>();
    Stream.concat(errors.stream(), run.errors().stream())
        .forEach(it -> byKind.merge(it.kind(), it, NodeError::plus));
    return new Observations(
        byKind.values().stream().sorted(NodeError.MOST_NOTABLE_FIRST).limit(MAX_ERRORS).toList(),
        Stream.concat(lags.stream(), run.lags().stream())
            .sorted(Comparator.comparingLong(Observed.Lag::millis).reversed())
            .limit(MAX_OTHERS)
            .toList(),
        stopped,
        failedStarts,
        Stream.concat(raft.stream(), run.raft().stream()).reduce(RaftCoverage::plus),
        Stream.concat(forgotten.stream(), run.forgotten().stream())
            .reduce((first, more) ->
                new Observed.Forgotten(
                    first.sentence(), first.folder(), first.runs() + more.runs())),
        storms);
  }

  Observations plusStorms(List<Cued.Stormed> more) {
    List<Cued.Stormed> all =
        Stream.concat(storms.stream(), more.stream()).limit(MAX_STORMS).toList();
    return new Observations(errors, lags, stopped, failedStarts, raft, forgotten, all);
  }

  /** Adds those of another shard. */
  Observations plus(Observations other) {
    Observations all =
        plus(new Observed(other.errors, other.lags, Optional.empty(), other.raft, other.forgotten))
            .plusStorms(other.storms);
    for (Stopped run : other.stopped) {
      all = all.plus(run);
    }
    for (FailedStart start : other.failedStarts) {
      all = all.plus(start);
    }
    return all;
  }

  Observations plus(Stopped run) {
    return withStopped(
        Stream.concat(Stream.of(run), stopped.stream())
            .sorted(
                Comparator.comparing((Stopped it) -> it.failure().isEmpty())
                    .thenComparing(it -> !it.hasSeenSomething())));
  }

  Observations plus(FailedStart start) {
    List<FailedStart> all = new ArrayList<>(failedStarts);
    Optional<FailedStart> alike = all.stream().filter(start::isLike).findFirst();
    if (alike.isPresent()) {
      FailedStart old = alike.get();
      all.set(
          all.indexOf(old),
          new FailedStart(
              old.problem, old.output, old.file, old.wasSupervised, old.count + start.count));
    } else if (all.size() < MAX_OTHERS) {
      all.add(start);
    }
    return new Observations(errors, lags, stopped, List.copyOf(all), raft, forgotten, storms);
  }

  /** A later call runs the stopped trials again, but may not see again what they have seen. */
  Observations forNextCall() {
    return withStopped(
        stopped.stream()
            .filter(it ->
                it.failure().isPresent()
                    || it.silence().filter(quiet -> quiet.faultlessMillis() > 0).isPresent()));
  }

  private Observations withStopped(Stream<Stopped> runs) {
    return new Observations(
        errors, lags, runs.limit(MAX_OTHERS).toList(), failedStarts, raft, forgotten, storms);
  }
}
