package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Trees;
import io.mq.ctl.crash.run.CrashResult.Harm;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.AcceptReview;
import io.mq.ctl.support.AcceptedEntry;
import io.mq.ctl.support.FindingKey;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Compares what a test has seen with what the team has accepted. Each damage of each state is
 * looked up before findings are joined, so that an entry hides nothing else. Not thread-safe.
 */
final class Acceptance {

  private static final String EXIT = "exit code";

  private final CrashPlan plan;
  private final Map<String, SortedSet<String>> seen = new LinkedHashMap<>();
  private final Set<Event> accepted = EnumSet.noneOf(Event.class);
  private final Set<Event> open = EnumSet.noneOf(Event.class);

  Acceptance(CrashPlan plan) {
    this.plan = plan;
  }

  /** Returns the team's reason, if it has accepted a damage. */
  Optional<String> reason(Event event, Damage damage) {
    return plan.accepted().entries().isEmpty()
        ? Optional.empty()
        : plan.accepted().reason(key(event, damage));
  }

  /** Takes a damage of a rejected state. */
  void note(Event event, Damage damage) {
    (note(key(event, damage)).isPresent() ? accepted : open).add(event);
  }

  /** Takes the doubt about a command that fails, and returns the team's reason for accepting it. */
  Optional<String> noteExit(String ending) {
    return note(new FindingKey(EXIT, List.of(stable(ending))));
  }

  private Optional<String> note(FindingKey key) {
    seen.computeIfAbsent(key.place(), _ -> new TreeSet<>()).addAll(key.failures());
    return plan.accepted().reason(key);
  }

  /** Returns true if an event has left damage, and all of it is accepted. */
  boolean excuses(Event event) {
    return accepted.contains(event) && !open.contains(event);
  }

  private FindingKey key(Event event, Damage damage) {
    String file = damage.file();
    String what = file.isEmpty() ? stable(damage.sentence()) : damage.kind();
    String harm = damage.harm() == Harm.DAMAGE ? "" : " (" + CrashText.label(damage.harm()) + ")";
    return new FindingKey(
        file.isEmpty() ? process() : file.isBlank() ? "./" + file : file,
        List.of(event + ": " + what + harm));
  }

  private String process() {
    return plan.criterion().isCheck() ? "--check" : "--read";
  }

  /** Keeps an exit code, and masks other numbers. */
  private static String stable(String text) {
    return StableText.ofFailure(text.replace("exited with ", "exited with code "));
  }

  /** Only a complete test can tell that an entry is stale. */
  AcceptReview review(Recorded clean, boolean isComplete) {
    return plan.accepted()
        .review(
            seen.keySet().stream()
                .map(it -> new FindingKey(it, List.copyOf(seen.get(it))))
                .toList(),
            entry -> isComplete && wasTried(entry, clean));
  }

  private boolean wasTried(AcceptedEntry entry, Recorded clean) {
    boolean hasPlace =
        plan.criterion().kind() == CrashPlan.Kind.OLD_OR_NEW
            ? Trees.find(clean.first(), entry.place()).isPresent()
            : entry.place().equals(process());
    return entry.place().equals(EXIT)
        || (hasPlace
            && Stream.of(Event.values())
                .filter(event -> !plan.events().covers(event))
                .noneMatch(
                    event -> entry.failures().stream().anyMatch(it -> it.startsWith(event + ":"))));
  }
}
