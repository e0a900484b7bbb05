package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.judge.InvariantChecker.Breach;
import io.mq.ctl.chaos.judge.InvariantChecker.Kind;
import io.mq.ctl.chaos.words.FaultSpan;
import io.mq.ctl.chaos.words.Headline;
import io.mq.ctl.chaos.words.Headline.Failure;
import io.mq.ctl.chaos.words.HeadlineText;
import io.mq.shared.check.Sentence;
import io.mq.shared.json.Json;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The rules about nodes that have ended by themselves. */
final class ExitRules {

  /** SIGHUP, SIGINT, SIGKILL and SIGTERM, which another process or the kernel has sent. */
  private static final Set<Integer> FROM_OUTSIDE = Set.of(129, 130, 137, 143);

  private static final long START_NANOS = TimeUnit.SECONDS.toNanos(5);

  private ExitRules() {}

  /** Returns the exits after which a node was still down at the end of the run. */
  private static List<Exit> lasting(Facts facts) {
    long retry =
        facts.evidence().last(Course.Retry.class).map(Course.Retry::time).orElse(Long.MIN_VALUE);
    return facts.evidence().all(Exit.class).stream()
        .filter(exit -> !exit.isRestarted() && exit.time() > retry)
        .sorted(Comparator.comparingLong(Exit::time))
        .toList();
  }

  /** What fails after such an end is not the system's doing. */
  static Optional<Answer> foreignEnd(Facts facts) {
    Optional<Exit> ofTests =
        facts.evidence().all(Exit.class).stream().filter(Exit::holdsTests).findFirst();
    return ofTests
        .map(
            exit ->
                "%s, in which the tests run, exited with %d; give it a command that does not end"
                    .formatted(exit.node(), exit.code()))
        .map(Answer::voided)
        .or(
            () ->
                lasting(facts).stream()
                    .filter(exit -> FROM_OUTSIDE.contains(exit.code()))
                    .findFirst()
                    .map(
                        exit ->
                            Answer.voided(
                                    "%s; that is signal %d, which no fault has sent"
                                        .formatted(facts.words().exit(exit), exit.code() - 128))
                                .about(Optional.of(exit))));
  }

  /**
   * A node that refuses the files that a fault has left it is a matter for {@link DiskFindings}.
   */
  static Optional<Answer> stayedDown(Facts facts) {
    return lasting(facts).stream()
        .filter(exit -> !facts.disks().refusing().containsKey(exit.node()))
        .map(exit -> answer(facts, exit).about(Optional.of(exit)))
        .max(Comparator.comparing(Answer::weight));
  }

  private static Answer answer(Facts facts, Exit exit) {
    List<FaultSpan> earlier = facts.spansUntil(exit.time());
    String words = HeadlineText.lastWords(exit).map(it -> ": " + it).orElse("");
    if (earlier.isEmpty()) {
      return Answer.doubt(facts.words().exit(exit) + " before any fault had acted" + words);
    }
    if (exit.code() == 0 || facts.hasEscape()) {
      return Answer.doubt(
          facts.words().exit(exit)
              + words
              + "; a node must keep running, unless x-mq.spare names it");
    }
    boolean hasPolicy =
        facts.evidence().all(Exit.class).stream()
            .anyMatch(it -> it.node().equals(exit.node()) && it.isRestarted());
    List<String> output =
        Stream.concat(
                Stream.of("the last output of " + exit.node() + ":"),
                exit.lastLines().stream().map(line -> "| " + line))
            .limit(exit.lastLines().isEmpty() ? 0 : Long.MAX_VALUE)
            .toList();
    Breach breach = new Breach(Kind.EXITED, Sentence.data(facts.words().exit(exit)), exit.time());
    Sentence advice =
        Sentence.of("If something starts it again in production, say so with restart: on-failure");
    return Answer.violation(accusation(facts).orElseThrow(), output, List.of(breach))
        .hinting(List.of(), hasPolicy ? List.of() : List.of(advice));
  }

  /** Returns the first exit after which a node stayed down, which may have caused the others. */
  static Optional<Exit> first(Facts facts) {
    return facts.evidence().all(Exit.class).stream()
        .filter(exit -> !exit.isRestarted())
        .min(Comparator.comparingLong(Exit::time));
  }

  /** Returns the accusation for the first exit after which a node stayed down. */
  static Optional<Answer.Accusation> accusation(Facts facts) {
    return first(facts)
        .map(
            exit -> {
              Failure failure = new Failure.Exited(exit);
              Symptom symptom =
                  Symptom.of(
                      Symptom.Kind.EXIT,
                      facts.wording().name(exit.node()) + " EXITS",
                      facts.words().clause(failure),
                      Optional.of(exit.node()),
                      exit.time());
              return new Answer.Accusation(
                  new Headline(Occasions.until(facts, exit.time()), failure, List.of()),
                  symptom.atStart(isAtStart(facts, exit)));
            });
  }

  private static boolean isAtStart(Facts facts, Exit exit) {
    return facts.spans().stream()
        .filter(fault -> facts.disks().hasRestarted(fault) && fault.victims().contains(exit.node()))
        .anyMatch(fault -> fault.overlaps(exit.time() - START_NANOS, exit.time()));
  }

  /**
   * Returns a sentence for each way in which a node has ended. Leaves out the exit in the headline,
   * unless it happened more than once.
   */
  static List<String> all(Facts facts, Optional<Exit> told) {
    List<Exit> lasting = lasting(facts);
    Map<String, Integer> counts = new LinkedHashMap<>();
    for (Exit exit : facts.evidence().all(Exit.class)) {
      boolean wasRetried = !exit.isRestarted() && !lasting.contains(exit);
      counts.merge(
          wasRetried
              ? facts.words().exit(exit) + " until mqctl tried once more"
              : facts.words().exit(exit),
          1,
          Integer::sum);
    }
    told.ifPresent(exit -> counts.remove(facts.words().exit(exit), 1));
    return counts.entrySet().stream()
        .map(
            each -> each.getKey() + (each.getValue() > 1 ? " (" + each.getValue() + " times)" : ""))
        .toList();
  }

  /** Returns the exits for {@code verdict.json}. */
  static List<Map<String, Object>> asMaps(Facts facts) {
    return facts.evidence().all(Exit.class).stream()
        .map(
            exit ->
                Json.object(
                    "node", facts.named(exit.node()),
                    "time", exit.time(),
                    "code", (long) exit.code(),
                    "restarted", exit.isRestarted(),
                    "last_lines", exit.lastLines()))
        .toList();
  }
}
