package io.mq.ctl.crash.run;

import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.support.AcceptedFindings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * What to test.
 *
 * @param setup a line for the shell
 * @param checkTimeout empty to derive it from how long the check takes without a crash
 * @param isPosixBinding whether states that only POSIX allows are violations, and not notes
 * @param jobs how many checks and commands run at once
 * @param earlierRuns where to look for an unfinished run of this test; empty to start again
 */
public record CrashPlan(
    Places places,
    Optional<String> setup,
    List<String> command,
    CommandInput input,
    Ignored ignored,
    AcceptedFindings accepted,
    Criterion criterion,
    Optional<Duration> checkTimeout,
    Events events,
    Set<FileSystemKind> fileSystems,
    boolean isPosixBinding,
    Duration time,
    int jobs,
    Optional<Path> earlierRuns,
    Map<String, String> environment) {

  public CrashPlan {
    Acceptance.requireEvents(accepted);
  }

  /** How states are judged. */
  public enum Kind {
    OLD_OR_NEW,
    READ,
    CHECK,
    /** One process of the check answers for many states. */
    STAYING_CHECK
  }

  /**
   * What makes a state acceptable.
   *
   * @param line for the shell; empty if the kind needs none
   * @param isDurable whether no crash may undo a command that has succeeded
   */
  public record Criterion(Kind kind, String line, boolean isDurable) {

    public boolean isCheck() {
      return kind == Kind.CHECK || stays();
    }

    boolean stays() {
      return kind == Kind.STAYING_CHECK;
    }
  }

  /**
   * The values of {@code --only} and {@code --skip}.
   *
   * @param only empty for all
   */
  public record Events(SortedSet<Event> only, SortedSet<Event> skip) {

    /** Returns true if the event gets a verdict. */
    public boolean isChosen(Event event) {
      return (only.isEmpty() || only.contains(event)) && !skip.contains(event);
    }

    /** Returns true if a chosen event can leave the states of this one. */
    boolean covers(Event event) {
      return Stream.of(Event.values()).anyMatch(each -> isChosen(each) && each.includes(event));
    }

    /** A failed sync does most of its harm only when the power fails, so that belongs to it. */
    boolean losesPowerAfter(Event failure) {
      return failure == Event.FAILED_SYNC
          ? !skip.contains(Event.POWER_LOSS)
          : isChosen(Event.POWER_LOSS);
    }
  }
}
