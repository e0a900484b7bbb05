package io.mq.ctl.crash.judge;

import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Harm;
import io.mq.ctl.crash.judge.rule.Contents;
import io.mq.ctl.crash.judge.rule.OldOrNew;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.finding.AcceptReview;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.FindingKey;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares what a test has seen with what the team has accepted. Each damage of each state is
 * looked up before findings are joined, so that an entry hides nothing else. Not thread-safe.
 */
public final class DamageKeys {

  private static final Pattern ID =
      Pattern.compile("(?=[a-f]*[0-9])[0-9a-f]{8,}+([-_T:]?[0-9a-f]{2,}+)*+");

  private final CrashPlan plan;
  private final OldOrNew files;
  private final Recorded clean;
  private final Map<String, SortedSet<String>> seen = new LinkedHashMap<>();
  private final Set<Event> accepted = EnumSet.noneOf(Event.class);
  private final Set<Event> open = EnumSet.noneOf(Event.class);

  public DamageKeys(CrashPlan plan, OldOrNew files, Recorded clean) {
    this.plan = plan;
    this.files = files;
    this.clean = clean;
  }

  /** Returns the team's reason, if it has accepted a damage. */
  public Optional<String> reason(Recorded run, CrashState state, Damage damage) {
    if (plan.accepted().entries().isEmpty()) {
      return Optional.empty();
    }
    Set<String> reasons = new LinkedHashSet<>();
    for (FindingKey key : keys(run, state, damage)) {
      Optional<String> reason = plan.accepted().reason(key);
      if (reason.isEmpty()) {
        return reason;
      }
      reasons.add(reason.get());
    }
    return Optional.of(String.join(" ", reasons));
  }

  /** Takes a damage of a rejected state, and returns its keys. */
  public List<FindingKey> note(Recorded run, CrashState state, Damage damage) {
    List<FindingKey> keys = keys(run, state, damage);
    for (FindingKey key : keys) {
      (note(key).isPresent() ? accepted : open).add(Event.of(state, run.failure()));
    }
    return keys;
  }

  /** Takes the doubt about a command that fails, and returns the team's reason for accepting it. */
  public Optional<String> noteExit(String ending) {
    return note(new FindingKey(CrashPlan.EXIT_PLACE, List.of(StableText.ofFailure(ending))));
  }

  private Optional<String> note(FindingKey key) {
    seen.computeIfAbsent(key.place(), _ -> new TreeSet<>()).addAll(key.failures());
    return plan.accepted().reason(key);
  }

  /** Returns true if an event has left damage, and all of it is accepted. */
  public boolean excuses(Event event) {
    return accepted.contains(event) && !open.contains(event);
  }

  /** Each file that is hit shows in a key, because a process may say the same of all of them. */
  private List<FindingKey> keys(Recorded run, CrashState state, Damage damage) {
    String event = Event.of(state, run.failure()) + ": ";
    String harm = damage.harm() == Harm.DAMAGE ? "" : " (" + damage.harm().label() + ")";
    if (!(damage instanceof Damage.OfProcess process)) {
      String what = event + damage.kind();
      List<String> failures = new ArrayList<>();
      if (damage instanceof Damage.OfSource source) {
        source
            .broken()
            .forEach(
                (path, lack) -> failures.add(what + ", and " + name(path) + " is " + lack + harm));
      }
      return List.of(
          new FindingKey(
              name(damage.file()), failures.isEmpty() ? List.of(what + harm) : failures));
    }
    String said = StableText.ofFailure(process.said()) + harm;
    List<String> hit = files.tornFiles(run, state.folder());
    if (hit.isEmpty() && Contents.file(clean.first(), state.file()).isPresent()) {
      hit = List.of(state.file());
    }
    List<String> failure = List.of(event + process() + ": " + said);
    return hit.isEmpty()
        ? List.of(new FindingKey(process(), List.of(event + said)))
        : hit.stream().map(path -> new FindingKey(name(path), failure)).toList();
  }

  /** A new file may have a time or an id in its name, which the next test would not find again. */
  private String name(String path) {
    String name =
        Trees.find(clean.first(), path).isPresent() ? path : ID.matcher(path).replaceAll("#");
    return name.isBlank() ? "./" + name : name;
  }

  private String process() {
    return plan.criterion().isCheck() ? "--check" : "--read";
  }

  /** Only a complete test can tell that an entry is stale. */
  public AcceptReview review(boolean isComplete) {
    return plan.accepted()
        .review(
            seen.keySet().stream()
                .map(it -> new FindingKey(it, List.copyOf(seen.get(it))))
                // Files that fail alike share an entry.
                .collect(
                    Collectors.groupingBy(
                        it -> FindingKey.failures(List.of(it)),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values(),
            entry -> isComplete && wasTried(entry));
  }

  private boolean hasFile(AcceptedEntry entry) {
    return files.history().paths().stream().anyMatch(entry::names)
        || Trees.find(clean.first(), entry.place()).isPresent();
  }

  private boolean wasTried(AcceptedEntry entry) {
    boolean isOfFiles = plan.criterion().isOfFiles();
    String speaker = isOfFiles ? ": --" : ": " + process() + ":";
    boolean hasPlace =
        hasFile(entry)
            ? entry.failures().stream().allMatch(it -> it.contains(speaker) != isOfFiles)
            : !isOfFiles && entry.place().equals(process());
    return entry.place().equals(CrashPlan.EXIT_PLACE)
        || (hasPlace
            && Stream.of(Event.values())
                .filter(event -> !plan.events().covers(event))
                .noneMatch(
                    event -> entry.failures().stream().anyMatch(it -> it.startsWith(event + ":"))));
  }
}
