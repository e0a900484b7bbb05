package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.LogEvents;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.events.LogLine.Severity;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.shared.history.Operation;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the services have logged on the way to a failure, and never without faults. */
public final class ServiceErrors {
  /** A service may report an outage for so long after it has ended. */
  private static final long AFTERMATH_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** An error that comes so often, and still after the aftermath, is a lasting one. */
  private static final int LASTING = 3;

  private final Facts facts;
  private final List<NewError> errors;

  public ServiceErrors(Facts facts) {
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
  public static long sinceNanos(Facts facts) {
    long failedNanos =
        facts
            .history()
            .worst()
            .map(it -> it.operations().getLast().endNanos())
            .orElse(Long.MAX_VALUE);
    long passedNanos =
        facts.operations().stream()
            .filter(it -> TestEnd.PASSED.has(it) && it.endNanos() < failedNanos)
            .mapToLong(Operation::endNanos)
            .max()
            .orElse(0);
    List<FaultSpan> earlier = facts.spansUntil(failedNanos);
    return earlier.stream()
        .filter(it -> it.toNanos() >= passedNanos)
        .findFirst()
        .or(() -> earlier.reversed().stream().findFirst())
        .map(FaultSpan::fromNanos)
        .orElse(0L);
  }

  /** Returns each kind of error once, in the order of their first lines. */
  public List<NewError> all() {
    return errors;
  }

  private boolean isLasting(NewError error) {
    return error.count() >= LASTING && !hasEnded(error);
  }

  /** Returns true if an error came only during the faults, or just after them. */
  public boolean hasEnded(NewError error) {
    return error.lastTime() <= facts.clearedNanos() + AFTERMATH_NANOS;
  }

  /** Returns the kinds of errors that went on after the faults. */
  public List<String> lasting() {
    return errors.stream().filter(this::isLasting).map(NewError::kind).toList();
  }

  /**
   * Returns the errors that a headline quotes: the first that ended a thread or else has a place in
   * the code, and the first that outlasted the faults. Any other may only report the outage, as
   * does a service that a fault has hit.
   */
  public List<NewError> quoted() {
    Set<String> victims =
        facts.spans().stream().flatMap(it -> it.victims().stream()).collect(Collectors.toSet());
    Stream<NewError> thrown =
        Stream.concat(
                errors.stream().filter(it -> it.severity() == Severity.UNCAUGHT),
                errors.stream().filter(it -> !it.place().isEmpty()))
            .limit(1);
    Optional<NewError> late =
        errors.stream()
            .filter(it ->
                isLasting(it)
                    || (it.lastTime() > facts.clearedNanos() && !victims.contains(it.node())))
            .min(
                Comparator.comparing((NewError it) -> !isLasting(it))
                    .thenComparing(it -> it.severity() == Severity.WARNING));
    return Stream.concat(thrown, late.stream()).distinct().toList();
  }
}
