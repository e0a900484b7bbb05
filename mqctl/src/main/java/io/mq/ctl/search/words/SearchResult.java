package io.mq.ctl.search.words;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.store.SearchFolder;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.finding.AcceptReview;
import io.mq.ctl.support.finding.Finding;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The result of one call of a search, for people, programs and CI servers. */
public final class SearchResult {

  /** Why a call has ended. */
  public enum Stop {
    /** The time or the work has ended. */
    IN_ORDER("The time has ended; the same command continues"),
    OVERDUE(
        "The time has ended, and trials that ran far beyond it were stopped; the same command"
            + " continues"),
    INTERRUPTED("The search was interrupted; the same command continues"),
    CLUSTER_FAILED("A cluster failed; the same command continues"),
    /** The saved violation would stop an unchanged command again at once. */
    FAILED_FAST(
        "The search has stopped at its first violation; the same command continues after a fix, or"
            + " without --fail-fast");

    private final String ending;

    Stop(String ending) {
      this.ending = ending;
    }
  }

  final Summary summary;
  private final Optional<String> backWithin;
  private final Stop stop;

  /**
   * Creates the result of a call.
   *
   * @param backWithin the limit for coming back; a template has none
   */
  public SearchResult(
      Path folder,
      Progress progress,
      Options options,
      TrialKeys acceptance,
      Optional<String> backWithin,
      Stop stop) {
    this.backWithin = backWithin;
    this.stop = stop;
    summary = new Summary(folder, progress, options, acceptance, stop.ending);
  }

  public boolean wasInterrupted() {
    return stop == Stop.INTERRUPTED;
  }

  /** Returns true if the time has ended, and nothing at all has gone wrong until then. */
  public boolean isOnlyUnfinished() {
    return !summary.isFinished
        && stop == Stop.IN_ORDER
        && summary.pace.isPresent()
        && entries().size() == 1;
  }

  /** Returns true if further entries in the team's file would change this result. */
  public boolean hasOpenFindings() {
    return !summary.hasObstacle && !review().open().isEmpty();
  }

  /** Returns the verdict of the search first, and then all else that is not well. */
  public List<Finding> entries() {
    return summary.entries;
  }

  /** Returns the stale entries of the team's file, and those that it could add. */
  public AcceptReview review() {
    return summary.triage.review;
  }

  /** Returns the result for people. */
  public List<String> lines(boolean isVerbose) {
    return new ResultLines(summary).lines(isVerbose);
  }

  /** Returns the result for {@code --quiet}. */
  public List<String> quietLines() {
    return new ResultLines(summary).quiet();
  }

  /** Returns everything for programs. */
  public Map<String, Object> asMap() {
    return new ResultJson(summary).asMap(backWithin);
  }

  /** See {@link ResultCases#cases}. */
  public List<Case> cases(boolean skipsRest) {
    return new ResultCases(summary).cases(skipsRest);
  }

  /** Writes the files of the result into the folder of the search. */
  public void write() throws IOException {
    Path folder = summary.folder;
    LocalFiles.writeResult(folder.resolve(SearchFolder.RESULT), Json.writePretty(asMap()) + "\n");
    if (!summary.points().isEmpty()) {
      LocalFiles.writeResult(
          folder.resolve("points.tsv"),
          summary.points().stream()
              .map(row -> String.join("\t", row) + "\n")
              .collect(Collectors.joining()));
    }
    LocalFiles.writeResult(folder.resolve(AcceptReview.DRAFTS), review().drafts());
    new SearchPage(summary).write(new RunFolder(folder).report());
  }
}
