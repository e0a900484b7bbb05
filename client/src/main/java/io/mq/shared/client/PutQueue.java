package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Pipelining;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which asynchronous puts of a session leave together, and when. Pure; not thread-safe.
 *
 * <p>Puts that follow each other to one topic are one command. The first command under way is
 * retried like any call. Those behind it are <em>chained</em>: each gets one attempt, and takes
 * effect only if the one before it has. So when a command is refused, all behind it are too, and
 * their puts return to the queue. A command whose outcome stayed unknown cannot overtake later
 * ones: they confirm it, and the session then refuses it.
 */
final class PutQueue {

  private static final int MAX_PUTS = 16 << 10;
  private static final long MAX_CHARS = 16 << 20;

  /**
   * A put that cannot join the one before it costs a command. Thousands of them would wait for
   * long, where the caller should rather be slowed down.
   */
  private static final int MAX_RUNS = 128;

  /** The most that a node accepts in one command. */
  private static final int MAX_GROUP = 1000;

  private static final int MAX_GROUP_CHARS = 256 << 10;

  /** If a chained command timed out before the node gives it up, its outcome would be unknown. */
  private static final long HOLD_NANOS = MILLISECONDS.toNanos(Pipelining.MAX_HOLD_MILLIS + 1_000);

  /** Refusals that may be due to one message, or to the number of them. */
  private static final Set<ErrorCode> WORTH_SPLITTING =
      Set.of(
          ErrorCode.BAD_REQUEST,
          ErrorCode.TOO_LARGE,
          ErrorCode.TOPIC_FULL,
          ErrorCode.QUEUES_FULL,
          ErrorCode.NOT_UPGRADED,
          ErrorCode.NOT_FOUND);

  /** Gets each put that leaves the queue. */
  interface Results {
    /** Takes its outcome, or else null and the exception that its call has thrown. */
    void ended(BufferedPut put, Outcome<Boolean> outcome, Throwable failure);
  }

  /** Why the last command ran out of time. */
  private record Obstacle(String topic, ErrorCode code, String detail) {}

  /** A command that has a sequence number. */
  private static final class Flight {
    final List<BufferedPut> puts;
    final Change change;
    final long number;

    /** Null while it is not being sent. */
    Call<Boolean> call;

    boolean isChained;
    boolean isDone;
    boolean mayHaveTakenEffect;

    Flight(List<BufferedPut> puts, Change change, long number) {
      this.puts = puts;
      this.change = change;
      this.number = number;
    }

    int chars() {
      return change.request().body().length();
    }
  }

  private final Numbering session;
  private final Results results;
  private final SessionClock clock;
  private final PutWindow window;
  private final ArrayDeque<BufferedPut> unsent = new ArrayDeque<>();
  private final ArrayDeque<Flight> flights = new ArrayDeque<>();
  private Call<Numbering.Opened> opening;
  private int count;
  private long chars;
  private long flightChars;
  private int runs;
  private String lastTopic;
  private int groupLimit = MAX_GROUP;
  private boolean refusalIsNext;
  private Obstacle obstacle;

  PutQueue(Numbering session, Link link, SessionClock clock, Results results) {
    this.session = session;
    this.window = new PutWindow(link);
    this.clock = clock;
    this.results = results;
  }

  boolean isEmpty() {
    return count == 0;
  }

  boolean isFull() {
    return count >= MAX_PUTS || chars >= MAX_CHARS || runs >= MAX_RUNS;
  }

  /** Returns true if a put to this topic could not share a command with the last one. */
  boolean startsRun(String topic) {
    return isEmpty() || !topic.equals(lastTopic) || !session.isSupported();
  }

  void add(BufferedPut put) {
    unsent.add(put);
    count++;
    chars += put.json().length();
    runs += put.startsRun() ? 1 : 0;
    lastTopic = put.topic();
  }

  /** Returns the oldest put, or null. */
  BufferedPut first() {
    return flights.isEmpty() ? unsent.peekFirst() : flights.getFirst().puts.getFirst();
  }

  /** Returns true if the session is in use for puts, or is to be before the call with a number. */
  boolean comesBefore(long call) {
    return opening != null || (!isEmpty() && first().call().number() < call);
  }

  Stream<BufferedPut> all() {
    return Stream.concat(flights.stream().flatMap(flight -> flight.puts.stream()), unsent.stream());
  }

  /**
   * Returns the time until {@link #next} has something to do, or {@link Long#MAX_VALUE}.
   *
   * @param before the number of the session's next blocking call, which later puts must not pass
   */
  long nanosUntilNext(long before, long now) {
    if (!flights.isEmpty() && flights.getFirst().call == null) {
      return 0;
    }
    BufferedPut next = unsent.peekFirst();
    if (opening != null || next == null || next.call().number() > before) {
      return Long.MAX_VALUE;
    }
    if (flights.isEmpty()) {
      return 0;
    }
    if (!mayChain(next)) {
      return Long.MAX_VALUE;
    }
    boolean isComplete =
        unsent.size() >= groupLimit
            || chars - flightChars >= MAX_GROUP_CHARS
            || !next.topic().equals(lastTopic);
    return window.nanosUntilRoom(flights.size(), flightChars, isComplete, now);
  }

  private boolean mayChain(BufferedPut next) {
    for (Flight flight : flights) {
      if (flight.call == null && !flight.isDone) {
        return false;
      }
    }
    // A chained put has no outcome before the earlier ones, so its deadline must not be earlier.
    // And a series must be able to say after which put it stopped.
    return session.isPipelined()
        && !clock.isStalled()
        && !refusalIsNext
        && next.call().deadline() >= flights.getLast().puts.getLast().call().deadline()
        && next.seriesFailed() == null;
  }

  /** Returns the next call to run, or null. Its end must be reported to {@link #ended}. */
  Call<?> next(long before, long now) {
    Call<?> call = null;
    if (nanosUntilNext(before, now) <= 0) {
      call =
          flights.isEmpty() || flights.getFirst().call != null ? begin(before, now) : repeat(now);
    }
    clock.setSending(opening != null || !flights.isEmpty(), now);
    return call;
  }

  private Call<?> begin(long before, long now) {
    while (!unsent.isEmpty() && unsent.getFirst().isWithdrawn()) {
      end(unsent.remove(), new Outcome.Refused<>(ErrorCode.BUSY, "withdrawn"), null);
    }
    List<BufferedPut> group = group(before);
    if (group.isEmpty()) {
      return null;
    }
    SessionCall newest = group.getLast().call();
    Change change = changeOf(group, !flights.isEmpty());
    boolean isLate = newest.expires() < clock.time(now);
    Optional<Outcome<Boolean>> refusal =
        isLate ? Optional.of(timedOut(newest)) : Changes.refusal(change.request());
    refusalIsNext = refusal.isPresent();
    if (refusal.isPresent()) {
      // Outcomes come in the order of the puts.
      if (flights.isEmpty() && (isLate || !shouldSplit(group, refusal.get()))) {
        endUnsent(group, refusal.get(), null);
      }
      return null;
    }
    if (session.needsOpening()) {
      opening = session.open(deadline(group, now));
      return opening;
    }
    Flight flight = new Flight(group, change, session.next());
    group.forEach(put -> unsent.remove());
    flightChars += charsOf(group);
    window.sent(now);
    flights.add(flight);
    if (flights.size() == 1) {
      return lead(flight, now);
    }
    flight.isChained = true;
    flight.call =
        session.chained(change, flight.number, flights.getFirst().number - 1, deadline(group, now));
    flight.call.stopRetrying();
    flight.call.holdUntil(now + HOLD_NANOS);
    return flight.call;
  }

  private Call<Boolean> lead(Flight flight, long now) {
    obstacle = null;
    flight.isChained = false;
    flight.call =
        session.call(flight.change, flight.number, response -> true, deadline(flight.puts, now));
    if (flight.puts.size() > 1) {
      flight.call.giveUpWhenFull();
    }
    if (flight.mayHaveTakenEffect) {
      flight.call.repeatUnanswered();
    }
    return flight.call;
  }

  /** Resends or ends a failed chained command that is now first in line. */
  private Call<Boolean> repeat(long now) {
    Flight first = flights.getFirst();
    if (!first.mayHaveTakenEffect && !hasDoneFlight()) {
      takeBack();
    } else if (hasDoneFlight() || first.puts.getLast().call().expires() < clock.time(now)) {
      endFirst(new Outcome.Unknown<>("timed out behind earlier puts, after it was sent"), null);
    } else {
      return lead(first, now);
    }
    return null;
  }

  /** Returns the first unsent puts that can be one command. */
  private List<BufferedPut> group(long before) {
    int limit = session.isSupported() ? groupLimit : 1;
    List<BufferedPut> group = new ArrayList<>();
    long size = 0;
    for (BufferedPut put : unsent) {
      size += put.json().length();
      if (put.call().number() > before
          || (!group.isEmpty()
              && (group.size() == limit
                  || size > MAX_GROUP_CHARS
                  || !put.canJoin(group.getFirst())))) {
        break;
      }
      group.add(put);
    }
    return group;
  }

  private static Change changeOf(List<BufferedPut> group, boolean isChained) {
    BufferedPut first = group.getFirst();
    if (group.size() == 1 && !first.hasOptions() && !isChained) {
      return Changes.putOne(first.topic(), first.json());
    }
    boolean asObjects = group.stream().anyMatch(BufferedPut::hasOptions);
    List<String> messages = new ArrayList<>(group.size());
    for (BufferedPut put : group) {
      messages.add(
          asObjects && !put.hasOptions() ? "{\"message\":" + put.json() + "}" : put.json());
    }
    return Changes.putList(first.topic(), "[" + String.join(",", messages) + "]");
  }

  private static long charsOf(List<BufferedPut> group) {
    long sum = 0;
    for (BufferedPut put : group) {
      sum += put.json().length();
    }
    return sum;
  }

  private Deadline deadline(List<BufferedPut> group, long now) {
    long left = group.getLast().call().deadline() - clock.time(now);
    return new Deadline(now, NANOSECONDS.toMillis(left), clock.isStrict());
  }

  /**
   * Takes the end of a call.
   *
   * @param failure what it has thrown, such as for an invalid URL, or null
   */
  void ended(Call<?> call, Throwable failure, long now) {
    if (call.equals(opening)) {
      openingEnded(failure);
    }
    // There is none if the command was taken back.
    Flight flight = flights.stream().filter(each -> call.equals(each.call)).findAny().orElse(null);
    if (flight != null) {
      Outcome<Boolean> outcome = flight.call.outcome();
      flight.call = null;
      flight.mayHaveTakenEffect = failure != null || call.mayHaveTakenEffect();
      flight.isDone = outcome instanceof Outcome.Done;
      session.ended(flight.number, call);
      if (flight.isDone) {
        clock.succeeded(call.progressNanos(), now);
        window.done(flight.chars(), call.attemptNanos());
        groupLimit = Math.min(MAX_GROUP, 2 * groupLimit);
      } else if (!flight.isChained) {
        clock.stall(now);
      }
      if (!flight.isChained) {
        firstEnded(call, outcome, failure);
      }
      while (!flights.isEmpty() && flights.getFirst().isDone) {
        endFirst(new Outcome.Done<>(true), null);
      }
      if (!flights.contains(flight)) {
        releaseChained(call.lastNode(), now);
      }
    }
    clock.setSending(opening != null || !flights.isEmpty(), now);
  }

  /** Stops waiting for chained commands at a former leader, and lets the next one time out. */
  private void releaseChained(String leader, long now) {
    for (Flight each : flights) {
      if (each.call != null && !each.call.mayBeAt(leader)) {
        each.call = null;
        each.mayHaveTakenEffect = true;
      }
    }
    if (!flights.isEmpty() && flights.getFirst().call != null) {
      flights.getFirst().call.holdUntil(now);
    }
  }

  /** Returns the call that is opening the session, or null. */
  Call<Numbering.Opened> opening() {
    return opening;
  }

  private void openingEnded(Throwable failure) {
    Outcome<Numbering.Opened> opened = opening.outcome();
    Outcome<Boolean> refusal = failure == null ? session.openedOrDoneWithout(opened) : null;
    if ((failure != null || refusal != null) && !unsent.isEmpty()) {
      noteObstacle(unsent.getFirst().topic(), refusal);
      endUnsent(group(Long.MAX_VALUE), refusal, failure);
    }
    opening = null;
  }

  private void firstEnded(Call<?> call, Outcome<Boolean> outcome, Throwable failure) {
    List<BufferedPut> group = flights.getFirst().puts;
    if (!(outcome instanceof Outcome.Refused)) {
      endFirst(outcome, failure);
      return;
    }
    takeBack();
    noteObstacle(group.getFirst().topic(), outcome);
    if (call.needsNewSession()) {
      session.expired();
    } else if (!shouldSplit(group, outcome)) {
      groupLimit = Math.min(MAX_GROUP, 2 * groupLimit);
      endUnsent(group, outcome, null);
    }
  }

  private void noteObstacle(String topic, Outcome<Boolean> outcome) {
    if (outcome instanceof Outcome.Refused<Boolean>(ErrorCode code, String detail)
        && (code.retryRule() == ErrorCode.RetryRule.ALWAYS || code == ErrorCode.SESSION_UNKNOWN)) {
      obstacle = new Obstacle(topic, code, detail);
    }
  }

  private boolean shouldSplit(List<BufferedPut> group, Outcome<Boolean> outcome) {
    boolean splits =
        group.size() > 1
            && outcome instanceof Outcome.Refused<Boolean> refused
            && WORTH_SPLITTING.contains(refused.code());
    groupLimit = splits ? group.size() / 2 : groupLimit;
    return splits;
  }

  private boolean hasDoneFlight() {
    return flights.stream().anyMatch(flight -> flight.isDone);
  }

  /**
   * Returns the puts of all commands to the queue. The first has had no effect, and so none has.
   */
  private void takeBack() {
    while (!flights.isEmpty()) {
      flights.removeLast().puts.reversed().forEach(unsent::addFirst);
    }
    flightChars = 0;
  }

  private void endFirst(Outcome<Boolean> outcome, Throwable failure) {
    // A chained command that has taken effect proves that all before it have.
    boolean isDone = hasDoneFlight();
    List<BufferedPut> group = flights.remove().puts;
    flightChars -= charsOf(group);
    Outcome<Boolean> known = isDone ? new Outcome.Done<>(true) : outcome;
    group.forEach(put -> end(put, known, isDone ? null : failure));
  }

  private void endUnsent(List<BufferedPut> first, Outcome<Boolean> outcome, Throwable failure) {
    first.forEach(put -> end(unsent.remove(), outcome, failure));
  }

  private void end(BufferedPut put, Outcome<Boolean> outcome, Throwable failure) {
    count--;
    chars -= put.json().length();
    runs -= put.startsRun() ? 1 : 0;
    results.ended(put, outcome, failure);
  }

  /** Refuses some of the puts that are not under way. */
  void refuse(Predicate<BufferedPut> which, Function<SessionCall, Outcome<Boolean>> refusal) {
    List<BufferedPut> refused = unsent.stream().filter(which).toList();
    if (!refused.isEmpty()) {
      unsent.removeIf(which);
      refused.forEach(put -> end(put, refusal.apply(put.call()), null));
    }
  }

  /**
   * Returns the refusal of a call that was never sent. It has the code of the last command only if
   * that applies to this call too.
   */
  <T> Outcome<T> timedOut(SessionCall call) {
    String detail = "timed out behind earlier calls of the session";
    boolean applies =
        obstacle != null
            && switch (obstacle.code()) {
              case TOPIC_FULL -> obstacle.topic().equals(call.topic());
              case QUEUES_FULL, DISK_FULL -> call.topic() != null;
              default -> true;
            };
    return applies
        ? new Outcome.Refused<>(obstacle.code(), detail + "; last error: " + obstacle.detail())
        : new Outcome.Refused<>(ErrorCode.BUSY, detail);
  }
}
