package io.mq.ctl.crash.plan;

import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.shared.text.Suggestions;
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
 * @param allowsNetwork whether the user's programs can reach servers that they have not started
 * @param setup a line for the shell
 * @param checkTimeout empty to derive it from how long the check takes without a crash
 * @param isPosixBinding whether states that only POSIX allows are violations, and not notes
 * @param jobs how many checks and commands run at once
 * @param earlierRuns where to look for an unfinished run of this test; empty to start again
 */
public record CrashPlan(
    Places places,
    boolean allowsNetwork,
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
    requireEvents(accepted);
  }

  /** Returns true if a rejection of the state is no violation, because only POSIX allows it. */
  public boolean isNote(CrashState state) {
    return state.isOnlyPosix() && !isPosixBinding;
  }

  /** Returns a last line for the error about a program that fails without any crash. */
  public String networkHint() {
    return allowsNetwork
        ? ""
        : "\nIt had no network. If it needs a test server, give --allow-network.";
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

    public boolean isOfFiles() {
      return kind == Kind.OLD_OR_NEW;
    }

    public boolean isCheck() {
      return kind == Kind.CHECK || stays();
    }

    public boolean stays() {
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
    public boolean covers(Event event) {
      return Stream.of(Event.values()).anyMatch(each -> isChosen(each) && each.includes(event));
    }

    /** A failed sync does most of its harm only when the power fails, so that belongs to it. */
    public boolean losesPowerAfter(Event failure) {
      return failure == Event.FAILED_SYNC
          ? !skip.contains(Event.POWER_LOSS)
          : isChosen(Event.POWER_LOSS);
    }
  }

  /** The place in an entry that accepts the doubt about a command that fails. */
  public static final String EXIT_PLACE = "exit code";

  /** Returns a time as its option takes it. */
  public static String text(Duration time) {
    return time.toMillis() < 10_000 && time.toMillisPart() > 0
        ? time.toMillis() + "ms"
        : time.toSeconds() + "s";
  }

  /** Throws a usage error for an entry whose failure does not begin with an event. */
  private static void requireEvents(AcceptedFindings file) {
    List<String> events = Stream.of(Event.values()).map(Event::toString).toList();
    for (AcceptedEntry entry : file.entries()) {
      for (String failure :
          entry.place().equals(EXIT_PLACE) ? List.<String>of() : entry.failures()) {
        String event = failure.split(":", 2)[0];
        if (!event.contains("*") && !(events.contains(event) && failure.contains(":"))) {
          List<String> near = failure.contains(":") ? Suggestions.of(event, events) : List.of();
          throw ClusterException.usage(
              "%s, line %d: ".formatted(file.file(), entry.line())
                  + (near.isEmpty()
                      ? "the finding \"%s\" must begin with one of %s, and a colon; copy it from the result."
                          .formatted(Excerpt.of(failure), String.join(", ", events))
                      : "there is no event \"" + event + '"' + Suggestions.ending(near)));
        }
      }
    }
  }
}
