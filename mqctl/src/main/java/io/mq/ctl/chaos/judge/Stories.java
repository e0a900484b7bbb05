package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.LoggedError;
import io.mq.ctl.chaos.events.TimedLine;
import io.mq.ctl.chaos.judge.Story.Event;
import io.mq.ctl.os.disk.PowerLoss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Chooses the {@link Story} of a run: its whole proof, the faults and elections nearest to it, and
 * the errors that the nodes logged on the way.
 */
public final class Stories {
  /** So many events are told beside the proof. The merged log has all of them. */
  private static final int MAX_CONTEXT = 12;

  /** So many faults before the first event of the proof belong to its story. */
  private static final int EARLIER_FAULTS = 3;

  /** A node may have led for so long when it is first seen to do so. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final RunVerdict verdict;
  private final Facts facts;
  private final ProofEvents proofs;
  private final List<FaultSpan> faults;

  private Stories(RunVerdict verdict) {
    this.verdict = verdict;
    facts = verdict.facts();
    proofs = new ProofEvents(verdict, facts);
    faults = facts.spans();
  }

  /**
   * Returns the story of a run; empty if nothing was seen to go wrong in it.
   *
   * @param logs returns the lines of each node, and is asked only if there is a story
   * @param isSource see {@link LoggedError#shrunk}
   */
  public static Optional<Story> of(
      RunVerdict verdict, Supplier<Map<String, List<TimedLine>>> logs, Predicate<String> isSource) {
    Stories stories = new Stories(verdict);
    List<Event> proof = stories.proofs.all();
    return proof.isEmpty()
        ? Optional.empty()
        : Optional.of(stories.tell(proof, new LogQuotes(verdict.facts(), logs.get(), isSource)));
  }

  private Story tell(List<Event> proof, LogQuotes quotes) {
    List<String> failed =
        Stream.concat(
                proofs.unrecovered().stream(),
                facts.evidence().all(Exit.class).stream().map(Exit::node))
            .distinct()
            .toList();
    List<Event> anchors = sorted(proof, quotes.ofFailed(failed, proof));
    List<Event> context = context();
    List<Event> told = sorted(around(anchors, context), anchors);
    List<Event> errors =
        told.stream()
            .filter(Story.FaultBegan.class::isInstance)
            .findFirst()
            .map(fault -> quotes.between(fault.nanos(), anchors.getLast().nanos(), failed, proof))
            .orElse(List.of());
    List<Event> quoted = sorted(told, errors);
    boolean isReplicated = !facts.isOfTests() && facts.events().showRoles();
    return new Story(
        isReplicated ? sorted(quoted, quotes.beforeFailure(proof, quoted)) : quoted,
        sorted(context, proof));
  }

  private static List<Event> sorted(List<Event> some, List<Event> more) {
    return Stream.concat(some.stream(), more.stream())
        .distinct()
        .sorted(Comparator.comparingLong(Event::nanos))
        .toList();
  }

  /** Returns all faults, elections and restarts of the run. */
  private List<Event> context() {
    List<Event> events = new ArrayList<>();

    List<String> failed = proofs.unrecovered();
    for (FaultSpan fault : faults) {
      Map<String, PowerLoss> losses = facts.disks().losses(fault);
      // A node that does not start can have read only its own files.
      if (!failed.isEmpty()) {
        losses.keySet().retainAll(failed);
      }
      events.add(new Story.FaultBegan(fault.fromNanos(), fault, losses));
      if (fault.toNanos() != Long.MAX_VALUE && !fault.isOverAtOnce()) {
        events.add(new Story.FaultEnded(fault.toNanos(), fault));
      }
    }
    facts
        .evidence()
        .all(Cued.StormRequest.class)
        .forEach(it -> events.add(new Story.Observed(it.time(), it.sentence())));
    if (facts.timeline().nodes().size() > 1 && facts.events().showRoles()) {
      // A leader that misses a poll is seen again in the same term, which is no news.
      Set<List<Object>> told = new HashSet<>();
      facts.timeline().leaders().stream()
          .filter(it -> it.term() == 0 || told.add(List.of(it.node(), it.term())))
          .forEach(it -> events.add(new Story.Leads(it.fromNanos(), it.node(), it.term())));
    }
    return sorted(
        events,
        facts.evidence().all(Exit.class).stream()
            .filter(Exit::isRestarted)
            .<Event>map(it -> new Story.Exited(it.time(), it))
            .toList());
  }

  /** Returns the part of the context that is told, and a gap wherever some of it is left out. */
  private List<Event> around(List<Event> anchors, List<Event> context) {
    long first = anchors.getFirst().nanos();
    long last = anchors.getLast().nanos();
    List<FaultSpan> earlier = verdict.earlierFaults();
    List<FaultSpan> named = earlier.size() <= Story.MAX_NAMED_FAULTS ? earlier : List.of();
    long from =
        Stream.of(
                named.stream(),
                faults.reversed().stream()
                    .filter(it -> it.fromNanos() <= first)
                    .limit(EARLIER_FAULTS),
                faults.stream().filter(it -> it.overlaps(first, first)))
            .flatMap(some -> some)
            .mapToLong(FaultSpan::fromNanos)
            .reduce(first, Math::min);
    List<Event> period =
        context.stream()
            .filter(it ->
                it.nanos() >= from
                    && it.nanos() <= last + (it instanceof Story.Leads ? POLL_NANOS : 0))
            .toList();
    ToLongFunction<Event> distance =
        event ->
            anchors.stream().mapToLong(it -> Math.abs(it.nanos() - event.nanos())).min().orElse(0);
    Set<Event> told = new HashSet<>();
    period.stream()
        .sorted(Comparator.comparingLong(distance))
        .limit(MAX_CONTEXT)
        .forEach(told::add);
    // A fault that was active during the proof matters however long before it began.
    Predicate<FaultSpan> isActive =
        fault -> anchors.stream().anyMatch(it -> fault.overlaps(it.nanos(), it.nanos()));
    for (Event event : period) {
      if (event instanceof Story.FaultBegan(_, FaultSpan it, _)
          && (named.contains(it) || isActive.test(it))) {
        told.add(event);
      }
    }
    List<Event> events =
        withGaps(
            period.stream().dropWhile(it -> !told.contains(it) && it.nanos() < first).toList(),
            told);
    long begin = Math.min(first, events.isEmpty() ? first : events.getFirst().nanos());
    events.addAll(0, leaderBefore(begin, context));
    return events;
  }

  /** Returns the last election before a time, so that a story begins with a known leader. */
  private static List<Event> leaderBefore(long nanos, List<Event> context) {
    List<Event> earlier = context.stream().filter(it -> it.nanos() < nanos).toList();
    return earlier.reversed().stream()
        .filter(Story.Leads.class::isInstance)
        .findFirst()
        .map(leader ->
            withGaps(earlier.subList(earlier.indexOf(leader), earlier.size()), Set.of(leader)))
        .orElse(List.of());
  }

  private static List<Event> withGaps(List<Event> period, Set<Event> told) {
    List<Event> events = new ArrayList<>();
    for (int next = 0; next < period.size(); ) {
      Event event = period.get(next);
      int untold = (int) period.stream().skip(next).takeWhile(it -> !told.contains(it)).count();
      // A gap takes a line itself, so it is not worth hiding one or two events.
      events.add(untold > 2 ? new Story.Gap(event.nanos(), untold) : event);
      next += untold > 2 ? untold : 1;
    }
    return events;
  }
}
