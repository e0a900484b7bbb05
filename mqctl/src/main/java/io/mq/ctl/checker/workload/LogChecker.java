package io.mq.ctl.checker.workload;

import static io.mq.shared.check.Findings.at;
import static io.mq.shared.history.Values.show;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Checks one log of the workload {@code kafka}. Each offset has one message and each message one
 * offset; offsets may have gaps. A poll returns the messages from its offset on, in order and
 * without leaving one out, but may stop anywhere and may lag behind. Only in the end must every
 * acknowledged message have come.
 */
final class LogChecker {

  private static final Kind OFFSET_CONFLICT =
      new Kind("OFFSET_CONFLICT", "two messages have the same offset");
  private static final Kind POLL_SKIPPED = new Kind("POLL_SKIPPED", "a poll skipped a message");
  private static final Kind POLL_BACKWARD = new Kind("POLL_BACKWARD", "a poll went backward");
  private static final Kind SEND_BACKWARD =
      new Kind("SEND_BACKWARD", "a later send of a client got a lower offset");
  private static final Kind COMMIT_AHEAD =
      new Kind("COMMIT_AHEAD", "a committed offset is beyond what clients committed");
  private static final Kind COMMIT_LOST = new Kind("COMMIT_LOST", "a committed offset is gone");

  /** The worst first. */
  private static final List<Kind> KINDS =
      List.of(
          Kind.LOST,
          OFFSET_CONFLICT,
          Kind.PHANTOM,
          Kind.DUPLICATE,
          POLL_SKIPPED,
          POLL_BACKWARD,
          SEND_BACKWARD,
          COMMIT_AHEAD,
          COMMIT_LOST);

  /** A message at an offset, according to an operation. */
  private record Entry(long offset, Object message, Operation witness) {

    Sentence told() {
      return Sentence.of(
          "%s %s %s at offset %d %s",
          witness.process(),
          LogWorkload.SEND.is(witness) ? "sent" : "polled",
          show(message),
          offset,
          at(witness.returnNanos()));
    }
  }

  /**
   * The part of a poll that concerns this log. Jepsen's histories do not always tell its start.
   *
   * @param presumed where it began unless a failed poll has moved the consumer; in the argument,
   *     this is an offset in a list
   */
  private record Poll(
      Operation operation, Optional<Long> from, Optional<Long> presumed, List<Entry> entries) {}

  /** An offset that was committed, or listed as committed; -1 for none. */
  private record Mark(Operation operation, long offset) {}

  private final String name;
  private final Map<Kind, Violation> found;
  private final Map<Object, Operation> attempts = new HashMap<>();
  private final List<Entry> sent = new ArrayList<>();
  private final List<Poll> polls = new ArrayList<>();
  private final List<Mark> commits = new ArrayList<>();
  private final List<Mark> listings = new ArrayList<>();
  private final NavigableMap<Long, Entry> byOffset = new TreeMap<>();
  private final Set<Object> polled = new HashSet<>();

  private LogChecker(String log, Map<Kind, Violation> found) {
    this.name = "log " + log;
    this.found = found;
  }

  /** Checks all logs, and reports the first violation of each kind. */
  static void check(List<Operation> operations, Findings findings) {
    Map<Kind, Violation> found = new HashMap<>();
    Map<String, LogChecker> logs = new LinkedHashMap<>();
    for (Operation operation : operations) {
      try {
        sort(operation, log -> logs.computeIfAbsent("" + log, key -> new LogChecker(key, found)));
      } catch (IllegalArgumentException e) {
        findings.undecided(
            "the %s by %s %s %s"
                .formatted(
                    operation.f(), operation.process(), at(operation.callNanos()), e.getMessage()));
        return;
      }
    }
    logs.values().forEach(log -> log.check(findings));
    PollCycles cycles = new PollCycles(operations);
    logs.values().forEach(log -> log.addDeliveries(cycles));
    cycles.check(findings);
    findings.keepOrder();
    KINDS.stream().map(found::get).filter(Objects::nonNull).forEach(findings::violation);
  }

  private interface Logs {
    LogChecker get(Object log);
  }

  /** Hands each log its part of an operation. */
  private static void sort(Operation operation, Logs logs) {
    boolean isOk = operation.outcome() == Outcome.OK;
    if (LogWorkload.SEND.is(operation)) {
      List<?> pair = pair(operation.argument());
      LogChecker log = logs.get(pair.getFirst());
      if (log.attempts.put(pair.getLast(), operation) != null) {
        throw new IllegalArgumentException("repeats the message " + show(pair.getLast()));
      }
      if (isOk) {
        log.sent.add(new Entry(offset(operation.result()), pair.getLast(), operation));
      }
    } else if (LogWorkload.COMMIT.is(operation) && operation.outcome() != Outcome.FAIL) {
      object(operation.argument())
          .forEach((log, offset) -> logs.get(log).commits.add(new Mark(operation, offset(offset))));
    } else if (LogWorkload.LIST.is(operation) && isOk) {
      for (Object log : Values.elements(operation.argument())) {
        Object offset = object(operation.result()).get("" + log);
        logs.get(log).listings.add(new Mark(operation, offset == null ? -1 : offset(offset)));
      }
    } else if (isOk && (LogWorkload.POLL.is(operation) || LogWorkload.FINAL_POLL.is(operation))) {
      Map<?, ?> offsets = object(operation.argument());
      Map<?, ?> messages = object(operation.result());
      Set<Object> all = new HashSet<>(offsets.keySet());
      all.addAll(messages.keySet());
      for (Object log : all) {
        List<Entry> entries =
            Values.elements(messages.get(log)).stream()
                .map(LogChecker::pair)
                .map(pair -> new Entry(offset(pair.getFirst()), pair.getLast(), operation))
                .toList();
        Optional<Long> from =
            Values.elements(offsets.get(log)).stream().map(LogChecker::offset).findFirst();
        logs.get(log)
            .polls
            .add(
                offsets.get(log) instanceof List
                    ? new Poll(operation, Optional.empty(), from, entries)
                    : new Poll(operation, from, Optional.empty(), entries));
      }
    }
  }

  private static List<?> pair(Object value) {
    if (value instanceof List<?> list && list.size() == 2) {
      return list;
    }
    throw new IllegalArgumentException("has " + show(value) + " instead of a list of two");
  }

  private static long offset(Object value) {
    if (value instanceof Long number) {
      return number;
    }
    throw new IllegalArgumentException("has " + show(value) + " instead of an offset of 64 bits");
  }

  private static Map<?, ?> object(Object value) {
    if (value == null || value instanceof Map) {
      return value == null ? Map.of() : (Map<?, ?>) value;
    }
    throw new IllegalArgumentException("has " + show(value) + " instead of an object");
  }

  private void check(Findings findings) {
    checkEntries();
    polls.forEach(this::checkOrder);
    checkLosses(findings);
    polls.forEach(poll -> checkPresumedStart(poll, findings));
    checkSendOrder();
    checkCommitsAhead();
    checkLostCommits();
  }

  private void addDeliveries(PollCycles cycles) {
    for (Poll poll : polls) {
      poll.entries().forEach(entry -> cycles.add(attempts.get(entry.message()), poll.operation()));
    }
  }

  private void checkEntries() {
    List<Entry> entries = new ArrayList<>(sent);
    for (Poll poll : polls) {
      entries.addAll(poll.entries());
      poll.entries().forEach(this::checkOrigin);
    }
    Map<Object, Entry> byMessage = new HashMap<>();
    for (Entry entry : entries) {
      Entry rival = byOffset.computeIfAbsent(entry.offset(), _ -> entry);
      if (!Objects.equals(rival.message(), entry.message())) {
        report(
            OFFSET_CONFLICT,
            () -> rival.told().plus(", but %s", entry.told()),
            rival.witness(),
            entry.witness());
      }
      Entry twin = byMessage.computeIfAbsent(entry.message(), _ -> entry);
      if (twin.offset() != entry.offset()) {
        report(
            Kind.DUPLICATE,
            () -> twin.told().plus(", but %s", entry.told()),
            twin.witness(),
            entry.witness());
      }
    }
  }

  private void checkOrigin(Entry entry) {
    polled.add(entry.message());
    Operation send = attempts.get(entry.message());
    if (send == null) {
      report(
          Kind.PHANTOM,
          () -> entry.told().plus(", but it was never sent to this log"),
          entry.witness());
    } else if (send.outcome() == Outcome.FAIL) {
      report(
          Kind.PHANTOM,
          () -> entry.told().plus(", although it was refused"),
          send,
          entry.witness());
    } else if (send.callIndex() > entry.witness().returnIndex()) {
      report(Kind.PHANTOM, () -> entry.told().plus(", before it was sent"), send, entry.witness());
    } else if (isSameTransaction(send, entry.witness())) {
      report(
          Kind.PHANTOM,
          () -> entry.told().plus(", before it had committed it"),
          send,
          entry.witness());
    }
  }

  /** The operations of a client overlap only if they are the steps of one transaction. */
  private static boolean isSameTransaction(Operation send, Operation poll) {
    return send.outcome() == Outcome.OK
        && send.process().equals(poll.process())
        && poll.callIndex() < send.returnIndex();
  }

  private void checkPresumedStart(Poll poll, Findings findings) {
    if (poll.presumed().isPresent() && !poll.entries().isEmpty()) {
      Entry first = poll.entries().getFirst();
      if (!Objects.equals(byOffset.ceilingKey(poll.presumed().get()), first.offset())) {
        findings.undecided(
            "%s in %s instead of continuing at offset %d, but a failed poll may have moved it"
                .formatted(first.told(), name, poll.presumed().get()));
      }
    }
  }

  private void checkOrder(Poll poll) {
    if (poll.entries().isEmpty()) {
      return;
    }
    long next = poll.from().orElse(poll.entries().getFirst().offset());
    for (Entry entry : poll.entries()) {
      long expected = next;
      if (entry.offset() < expected) {
        report(
            POLL_BACKWARD,
            () -> entry.told().plus(", when it had to go on at offset %d", expected),
            poll.operation());
        return;
      }
      Map.Entry<Long, Entry> first = byOffset.ceilingEntry(expected);
      if (first.getKey() < entry.offset()) {
        report(
            POLL_SKIPPED,
            () ->
                Sentence.of(
                    "%s, when it had to go on at offset %d; %s",
                    entry.told(), expected, first.getValue().told()),
            first.getValue().witness(),
            poll.operation());
      }
      next = entry.offset() + 1;
    }
  }

  /**
   * A message is lost if no poll returned it although one went past its offset, or if a final poll
   * found nothing at or before its offset.
   */
  private void checkLosses(Findings findings) {
    // By the offset at which polls began, the one that has come furthest from there or from before.
    NavigableMap<Long, Entry> reach = new TreeMap<>();
    Optional<Poll> end = Optional.empty();
    for (Poll poll : polls) {
      if (!poll.entries().isEmpty()) {
        long from = poll.from().orElse(poll.entries().getFirst().offset());
        reach.merge(from, poll.entries().getLast(), LogChecker::further);
      } else if (LogWorkload.FINAL_POLL.is(poll.operation()) && poll.from().isPresent()) {
        end = Optional.of(poll);
      }
    }
    Entry furthest = null;
    for (Map.Entry<Long, Entry> each : reach.entrySet()) {
      furthest = furthest == null ? each.getValue() : further(furthest, each.getValue());
      each.setValue(furthest);
    }
    for (Entry send : sent) {
      Optional<Operation> empty =
          end.filter(poll -> poll.from().orElseThrow() <= send.offset())
              .map(Poll::operation)
              .filter(poll -> poll.callIndex() > send.witness().returnIndex());
      Map.Entry<Long, Entry> past = reach.floorEntry(send.offset());
      boolean isUnseen = !polled.contains(send.message());
      if (empty.isPresent()) {
        findings.lost(1);
        report(
            Kind.LOST,
            () ->
                Sentence.of(
                    "%s, but the final poll found nothing there %s",
                    send.told(), at(empty.get().returnNanos())),
            send.witness(),
            empty.get());
      } else if (isUnseen && past != null && past.getValue().offset() >= send.offset()) {
        findings.lost(1);
        report(
            Kind.LOST,
            () ->
                Sentence.of(
                    "%s, but no poll returned it, although %s",
                    send.told(), past.getValue().told()),
            send.witness(),
            past.getValue().witness());
      } else if (isUnseen) {
        findings.undecided(
            "%s was not polled up to offset %d, so losses remain unseen"
                .formatted(name, send.offset()));
      }
    }
  }

  private static Entry further(Entry a, Entry b) {
    return b.offset() > a.offset() ? b : a;
  }

  private void checkSendOrder() {
    Map<String, Entry> latest = new HashMap<>();
    for (Entry send : sent) {
      Entry before = latest.put(send.witness().process(), send);
      if (before != null && send.offset() < before.offset()) {
        report(
            SEND_BACKWARD,
            () -> before.told().plus(", and then %s", send.told()),
            before.witness(),
            send.witness());
      }
    }
  }

  /**
   * A consumer that starts at the listed offset must not skip an uncommitted message. So a system
   * may list the last committed offset, or the one after it.
   */
  private void checkCommitsAhead() {
    NavigableMap<Long, Long> highestByCall = new TreeMap<>();
    long highest = -1;
    for (Mark commit : commits) {
      highest = Math.max(highest, commit.offset());
      highestByCall.put(commit.operation().callIndex(), highest);
    }
    for (Mark listed : listings) {
      Map.Entry<Long, Long> before = highestByCall.floorEntry(listed.operation().returnIndex());
      long committed = before == null ? -1 : before.getValue();
      Map.Entry<Long, Entry> skipped = byOffset.higherEntry(committed);
      if (skipped != null && skipped.getKey() < listed.offset()) {
        report(
            COMMIT_AHEAD,
            () ->
                Sentence.of(
                    "%s, but %s; %s",
                    told(listed),
                    committed < 0
                        ? "no client had committed any"
                        : "no client had committed more than " + committed,
                    skipped.getValue().told()),
            skipped.getValue().witness(),
            listed.operation());
      }
    }
  }

  /**
   * A node must remember a commit that it has acknowledged, unless a lower one can have replaced
   * it: one that had not ended before, or one at another node, which may take any time to arrive.
   */
  private void checkLostCommits() {
    Map<String, NavigableMap<Long, Mark>> byNodeAndEnd = new HashMap<>();
    NavigableMap<Long, List<Mark>> byValue = new TreeMap<>();
    for (Mark commit : commits) {
      byValue.computeIfAbsent(commit.offset(), _ -> new ArrayList<>()).add(commit);
      if (commit.operation().outcome() == Outcome.OK && commit.operation().node() != null) {
        byNodeAndEnd
            .computeIfAbsent(commit.operation().node(), _ -> new TreeMap<>())
            .put(commit.operation().returnIndex(), commit);
      }
    }
    for (Mark listed : listings) {
      Operation list = listed.operation();
      Optional.ofNullable(byNodeAndEnd.get(list.node()))
          .map(acknowledged -> acknowledged.floorEntry(list.callIndex()))
          .map(Map.Entry::getValue)
          .filter(last -> last.offset() > listed.offset() && !found.containsKey(COMMIT_LOST))
          .filter(last ->
              byValue.subMap(listed.offset() - 1, true, listed.offset(), true).values().stream()
                  .flatMap(List::stream)
                  .noneMatch(lower -> canReplace(lower.operation(), last.operation(), list)))
          .ifPresent(last ->
              report(
                  COMMIT_LOST,
                  () ->
                      Sentence.of(
                          "%s, but the same node had acknowledged the commit of offset %d %s",
                          told(listed), last.offset(), at(last.operation().returnNanos())),
                  last.operation(),
                  list));
    }
  }

  private static boolean canReplace(Operation lower, Operation commit, Operation list) {
    return lower.callIndex() < list.returnIndex()
        && (lower.returnIndex() > commit.callIndex() || !commit.node().equals(lower.node()));
  }

  private static Sentence told(Mark listed) {
    return Sentence.of(
        "%s was told %s that %s is committed",
        listed.operation().process(),
        at(listed.operation().returnNanos()),
        listed.offset() < 0 ? "nothing" : "offset " + listed.offset());
  }

  private void report(Kind kind, Supplier<Sentence> sentence, Operation... evidence) {
    found.computeIfAbsent(
        kind, _ -> new Violation(kind, name, sentence.get().plus("."), List.of(evidence)));
  }
}
