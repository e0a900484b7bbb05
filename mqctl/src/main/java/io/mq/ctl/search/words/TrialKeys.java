package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.Oddities;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.shared.text.Suggestions;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the findings and doubts of a search as the entries of a team's file do. */
public record TrialKeys(AcceptedFindings file, Layout layout) {

  private static final String BEFORE = " before ";
  private static final Pattern CELL = Pattern.compile("([^ :]+):([^ ]+)");
  private static final List<String> ROLES = List.of("leader", "follower");

  /**
   * Checks the places of the entries.
   *
   * @throws ClusterException if one names no outage
   */
  public TrialKeys {
    List<String> outages = Outage.ofTable().stream().map(Outage::word).toList();
    for (AcceptedEntry entry : file.entries()) {
      Matcher cell = CELL.matcher(entry.place());
      String start = file.file() + ", line " + entry.line() + ": ";
      if (cell.matches() && !outages.contains(cell.group(2))) {
        throw ClusterException.usage(
            start
                + "there is no outage \""
                + cell.group(2)
                + '"'
                + Suggestions.ending(Suggestions.of(cell.group(2), outages)));
      }
      if (!cell.matches() && !entry.place().matches(".*[^:] .*")) {
        throw ClusterException.usage(
            start
                + "expected a cell such as db:failover, or a point; got \""
                + entry.place()
                + "\".");
      }
    }
  }

  /** Returns a test of what the team had accepted during a call. */
  public static BiPredicate<Place, Outcome> accepting(Entry.Call call) {
    AcceptedFindings file =
        new AcceptedFindings(AcceptedFindings.DEFAULT_FILE, "search", call.accepted());
    return new TrialKeys(file, call.layout())::accepts;
  }

  /** Returns a text that changes with the findings that the entries name. */
  public String digest() {
    return Integer.toHexString(
        file.entries().stream().map(it -> List.of(it.place(), it.failures())).toList().hashCode());
  }

  public boolean accepts(Place place, Outcome outcome) {
    return !file.entries().isEmpty() && file.reason(key(place, outcome)).isPresent();
  }

  FindingKey key(Place place, Outcome outcome) {
    return new FindingKey(text(place), outcome.signature());
  }

  FindingKey key(Oddities.Doubt doubt) {
    return new FindingKey(
        doubt.attempt().map(it -> text(it.place())).orElse(AcceptedEntry.ANY_TRIAL),
        doubt.outcome().signature());
  }

  private String text(Place place) {
    return switch (place) {
      case Place.Cell(String target, Outage outage) -> new Place.Cell(group(target), outage).name();
      case Place.AtPoint(PointId point, _) ->
          (point.service().isEmpty() ? "" : point.service() + ":")
              + place.name()
              + suffix(point.stage());
      case Place.Storm _, Place.Sequence _ -> place.name();
    };
  }

  private static String suffix(PointId.Stage stage) {
    return switch (stage) {
      case WORK -> "";
      case START -> " (starting)";
      case CATCHING_UP -> " (catching up)";
    };
  }

  /** Any of its replicas may stand for a service. */
  private String group(String target) {
    return layout.services().stream()
        .filter(it -> it.isContainer() && it.name().equals(target))
        .findFirst()
        .map(Service::group)
        .orElse(target);
  }

  /** Returns a test of whether the finding of an entry has had its chance to show. */
  Predicate<AcceptedEntry> wasTried(Progress progress) {
    Set<String> open =
        progress.open().stream().map(it -> text(it.key().place())).collect(Collectors.toSet());
    Set<String> struck =
        Stream.concat(
                progress.tallies().stream()
                    .filter(TrialKeys::hasActed)
                    .map(it -> it.attempt().place()),
                progress.allFindings().stream().map(progress.known().findings::place))
            .map(this::text)
            .collect(Collectors.toSet());
    boolean isWhole =
        progress.isFinished()
            && progress.shard().isWhole()
            && progress.obstacle().isEmpty()
            && progress.known().options.selection().equals(new Selection(List.of(), List.of()));
    boolean hasSeenAllPoints =
        isWhole && progress.seeksPoints() && progress.plan().notAimed().isEmpty();
    return entry ->
        lacksService(entry)
            || (struck.contains(entry.place()) && !open.contains(entry.place()))
            || (isWhole && entry.place().equals(AcceptedEntry.ANY_TRIAL))
            || (hasSeenAllPoints && lacksPoint(entry, progress));
  }

  /** The fix of a bug often removes its point. */
  private static boolean lacksPoint(AcceptedEntry entry, Progress progress) {
    return entry.place().contains(BEFORE)
        && progress.plan().catalog.conclusions().points().stream()
            .noneMatch(it -> entry.place().contains(BEFORE + it.point().name()));
  }

  private static boolean hasActed(Tally tally) {
    return tally.state() == State.FAILED
        || (tally.state() == State.PASSED
            && tally.outcome().filter(it -> it.kind() == Outcome.Kind.IDLE).isEmpty());
  }

  /** No search of this system can ever match such an entry. */
  private boolean lacksService(AcceptedEntry entry) {
    Matcher cell = CELL.matcher(entry.place());
    return cell.lookingAt()
        && !ROLES.contains(cell.group(1))
        && layout.services().stream()
            .map(it -> it.isContainer() ? it.group() : it.name())
            .noneMatch(cell.group(1)::equals);
  }
}
