package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.LogEvents;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.events.LogLine.Severity;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.words.FaultSpan;
import io.mq.ctl.chaos.words.Headline.Remark;
import io.mq.ctl.chaos.words.HeadlineText;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the services have logged on the way to a failure, and never without faults. */
public final class ServiceErrors {

  private static final int MAX_PER_SERVICE = 4;
  private static final int MAX_SERVICES = 4;

  /** An error that comes so often after the last fault has ended is a lasting one. */
  private static final int LASTING = 3;

  private final Facts facts;

  /** Each kind once, in the order of their first lines. */
  private final List<NewError> errors;

  ServiceErrors(Facts facts) {
    this.facts = facts;
    Set<String> calm =
        facts.evidence().all(LogEvents.CalmErrors.class).stream()
            .flatMap(it -> it.kinds().stream())
            .collect(Collectors.toSet());
    long sinceNanos = sinceNanos(facts);
    errors =
        List.copyOf(
            facts.evidence().all(NewError.class).stream()
                .filter(it -> it.time() >= sinceNanos && !calm.contains(it.kind()))
                .sorted(Comparator.comparingLong(NewError::time))
                .collect(
                    Collectors.toMap(NewError::kind, it -> it, NewError::plus, LinkedHashMap::new))
                .values());
  }

  /** Returns when the first fault began that the tests have not got over; or else the last one. */
  static long sinceNanos(Facts facts) {
    long failedNanos =
        facts
            .history()
            .worst()
            .map(it -> it.operations().getLast().endNanos())
            .orElse(Long.MAX_VALUE);
    long passedNanos =
        facts.history().history().operations().stream()
            .filter(
                it ->
                    TestsWorkload.TEST.is(it)
                        && TestEnd.of(it) == TestEnd.PASSED
                        && it.endNanos() < failedNanos)
            .mapToLong(Operation::endNanos)
            .max()
            .orElse(0);
    List<FaultSpan> earlier =
        facts.spans().stream().filter(it -> it.fromNanos() <= failedNanos).toList();
    return earlier.stream()
        .filter(it -> it.toNanos() >= passedNanos)
        .findFirst()
        .or(() -> earlier.reversed().stream().findFirst())
        .map(FaultSpan::fromNanos)
        .orElse(0L);
  }

  /**
   * Returns true for a service that others call, if a fault has hit it or it calls none itself.
   * Such a service mostly reports the fault, and the bug is more often in its callers.
   */
  private boolean isDependency(String node) {
    boolean isHit = facts.spans().stream().anyMatch(it -> it.victims().contains(node));
    return isCalled(node) && (isHit || connections().noneMatch(it -> it.from().equals(node)));
  }

  /** Such a service logs errors while it recovers from each restart. */
  private boolean isRestartedDependency(String node) {
    return isCalled(node)
        && facts.spans().stream()
            .anyMatch(
                it ->
                    it.victims().contains(node)
                        && (it.has(Impact.RESTARTS) || it.has(Impact.RESTARTS_OTHER_PROGRAMS)));
  }

  private boolean isCalled(String node) {
    return connections().anyMatch(it -> it.to().equals(node));
  }

  private Stream<Course.Talk> connections() {
    return facts.evidence().last(Course.Talks.class).stream()
        .flatMap(it -> it.connections().stream());
  }

  private boolean isLasting(NewError error) {
    return error.count() >= LASTING
        && error.lastTime() > facts.clearedNanos() + Cause.AFTERMATH_NANOS;
  }

  private boolean hasEnded(NewError error) {
    return error.lastTime() <= facts.clearedNanos() + Cause.AFTERMATH_NANOS;
  }

  /** Returns the kinds of errors that went on after the faults. */
  public List<String> lasting() {
    return errors.stream().filter(this::isLasting).map(NewError::kind).toList();
  }

  /** Returns the error that most likely shows a bug. Among equals, the earliest explains others. */
  private Optional<NewError> likeliest(Predicate<NewError> test) {
    Set<String> dependencies =
        errors.stream()
            .map(NewError::node)
            .distinct()
            .filter(this::isDependency)
            .collect(Collectors.toSet());
    return errors.stream()
        .filter(test)
        .min(
            Comparator.comparing((NewError it) -> it.severity() == Severity.WARNING)
                .thenComparing(it -> it.place().isEmpty())
                .thenComparing(it -> dependencies.contains(it.node()))
                .thenComparingLong(NewError::time)
                .thenComparing(NewError::severity, Comparator.reverseOrder()));
  }

  private Optional<NewError> cause() {
    return likeliest(it -> !isRestartedDependency(it.node())).or(() -> likeliest(this::isLasting));
  }

  /** Returns the likeliest error, and the one that has lasted if that is another. */
  Optional<Remark> remark() {
    return cause()
        .map(
            cause ->
                new Remark.ServiceLogged(
                    cause, hasEnded(cause), likeliest(it -> isLasting(it) && !isLasting(cause))));
  }

  /** Returns a clause with an error that began before one time, and still came after another. */
  Optional<String> stillLogged(long afterNanos, long beforeNanos) {
    Predicate<NewError> isLate = it -> it.lastTime() >= afterNanos && it.time() <= beforeNanos;
    return likeliest(isLate.and(it -> !isRestartedDependency(it.node())))
        .or(() -> likeliest(isLate))
        .map(it -> facts.named(it.node()) + " still logged " + HeadlineText.error(it));
  }

  private static String times(NewError error) {
    return error.count() > 1 ? " (" + error.count() + " times)" : "";
  }

  /** Returns lines such as {@code app | Error: closed (12 times)}, the likeliest service first. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (String node :
        Stream.concat(cause().stream(), errors.stream())
            .map(NewError::node)
            .distinct()
            .limit(MAX_SERVICES)
            .toList()) {
      String name = facts.named(node);
      List<NewError> own = errors.stream().filter(it -> it.node().equals(node)).toList();
      List<NewError> shown =
          own.stream()
              .sorted(
                  Comparator.comparing((NewError it) -> it.place().isEmpty())
                      .thenComparing(NewError::severity, Comparator.reverseOrder()))
              .limit(MAX_PER_SERVICE)
              .toList();
      for (NewError error : own.stream().filter(shown::contains).toList()) {
        lines.add(name + " | " + Excerpt.of(error.line()) + times(error));
        if (!error.place().isEmpty()) {
          lines.add(name + " |   " + Excerpt.of(error.place()));
        }
      }
    }
    return lines;
  }
}
