package io.mq.node.sim.clients;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Acknowledge;
import io.mq.node.queue.command.Command.Lease;
import io.mq.node.queue.command.Command.Put;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.sim.engine.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks leases from the clients' point of view (lessons 30, 34 and 35). It knows their requests
 * and replies, but not the log.
 *
 * <p>Leases are measured in log time, which clients cannot see. The log time of a command is
 * between that of the newest entry committed when it was sent, and that of the newest entry
 * committed when it was answered. If this range is shorter than a lease, the lease expired too
 * early. A lease may last longer than expected, since log time stops while there is no leader.
 */
final class LeaseChecker {

  /**
   * A client's command and its result.
   *
   * @param fromNanos time of the request
   * @param fromLogMillis log time of the newest committed entry at {@code fromNanos}
   * @param toNanos time of the reply; {@link #NEVER} if the command may still take effect
   * @param toLogMillis log time of the newest committed entry at {@code toNanos}
   * @param newestLogMillis the latest log time of any node at {@code toNanos}
   * @param result the answer, if any
   */
  record Call(
      String client,
      TopicCommand command,
      long fromNanos,
      long fromLogMillis,
      long toNanos,
      long toLogMillis,
      long newestLogMillis,
      Optional<Result> result) {

    static final long NEVER = Long.MAX_VALUE;

    /** Creates a call without an answer. */
    static Call begun(String client, TopicCommand command, long fromNanos, long fromLogMillis) {
      return new Call(
          client, command, fromNanos, fromLogMillis, NEVER, NEVER, NEVER, Optional.empty());
    }

    /** Returns the call with its end. */
    Call ended(
        long atNanos, long committedLogMillis, long leadersLogMillis, Optional<Result> answer) {
      return new Call(
          client,
          command,
          fromNanos,
          fromLogMillis,
          atNanos,
          committedLogMillis,
          leadersLogMillis,
          answer);
    }

    /** Returns the messages that the client received. */
    List<Result.Delivered> delivered() {
      return result.orElse(null) instanceof Result.Messages(List<Result.Delivered> messages)
          ? messages
          : List.of();
    }

    /** Returns the receipts in the command. */
    List<Receipt> receipts() {
      return command instanceof Command.ReceiptCommand settled ? settled.receipts() : List.of();
    }

    /** Returns the accepted receipts. */
    List<Receipt> honoured() {
      return result.orElse(null) instanceof Result.ReceiptsChecked checked
          ? checked.honoured()
          : List.of();
    }

    /** Returns the stale receipts. */
    List<Receipt> stale() {
      return result.orElse(null) instanceof Result.ReceiptsChecked checked
          ? checked.stale()
          : List.of();
    }

    /** Returns true if the command may have taken effect without being acknowledged. */
    boolean isUnknown() {
      return toNanos == NEVER;
    }
  }

  private static final Optional<Result> EMPTY =
      Optional.of(new Result.Refused(Result.Refusal.QUEUE_EMPTY));

  /** A message known to some client. */
  private static final class Message {
    private long putNanos = Call.NEVER;
    private Body body;
    private final TreeMap<Integer, Call> deliveries = new TreeMap<>();
    private final TreeMap<Integer, Call> acknowledged = new TreeMap<>();
    private final TreeMap<Integer, Call> returned = new TreeMap<>();

    /** Calls that may have ended a lease, by attempt. */
    private final TreeMap<Integer, List<Call>> naming = new TreeMap<>();

    List<Call> naming(int attempt) {
      return naming.getOrDefault(attempt, List.of());
    }
  }

  private final List<Call> calls;
  private final TreeMap<Long, Message> messages = new TreeMap<>();
  private final SortedSet<String> put = new TreeSet<>();

  private LeaseChecker(List<Call> calls) {
    this.calls = calls;
  }

  /**
   * Checks the calls of a run.
   *
   * @param drained true if all messages were acknowledged in the end
   * @throws InvariantViolation if an invariant is violated
   */
  static void check(List<Call> calls, boolean drained) {
    LeaseChecker checker = new LeaseChecker(calls);
    calls.forEach(checker::collect);
    checker.messages.forEach(checker::checkBody);
    checker.messages.forEach(LeaseChecker::checkDeliveries);
    checker.messages.forEach(LeaseChecker::checkReceipts);
    calls.forEach(checker::checkStale);
    checker.messages.forEach(checker::checkOrder);
    if (drained) {
      checker.messages.forEach(LeaseChecker::checkNotLost);
    }
  }

  private Message message(long id) {
    return messages.computeIfAbsent(id, _ -> new Message());
  }

  private void collect(Call call) {
    if (call.command() instanceof Put sent) {
      List<Body> bodies = sent.messages().stream().map(message -> message.body()).toList();
      bodies.forEach(body -> put.add(body.text()));
      if (call.result().orElse(null) instanceof Result.Appended(long first, int count, _)) {
        for (int i = 0; i < count; i++) {
          Message message = message(first + i);
          message.putNanos = call.toNanos();
          message.body = bodies.get(i);
        }
      }
    }
    for (Result.Delivered given : call.delivered()) {
      Receipt receipt = given.receipt();
      Message message = message(receipt.messageId());
      Call other = message.deliveries.putIfAbsent(receipt.attempt(), call);
      InvariantViolation.check(
          other == null,
          "each delivery goes to one client (lesson 34)",
          () -> receipt + " went to " + other.client() + " and " + call.client());
      message.body = message.body == null ? given.body() : message.body;
      InvariantViolation.check(
          message.body.equals(given.body()),
          "messages do not change",
          () -> receipt + " is " + message.body + " and " + given.body());
    }
    collectReceipts(call);
  }

  private void collectReceipts(Call call) {
    List<Receipt> answered = new ArrayList<>(call.honoured());
    answered.addAll(call.stale());
    InvariantViolation.check(
        answered.isEmpty()
            || new TreeSet<>(texts(answered)).equals(new TreeSet<>(texts(call.receipts()))),
        "every receipt is answered",
        () -> "wrong receipts in " + call);
    boolean acknowledges = call.command() instanceof Acknowledge;
    for (Receipt receipt : call.honoured()) {
      Message message = message(receipt.messageId());
      Call other =
          (acknowledges ? message.acknowledged : message.returned)
              .putIfAbsent(receipt.attempt(), call);
      InvariantViolation.check(
          other == null,
          "a receipt is accepted once (lesson 35)",
          () -> receipt + " was accepted from " + other.client() + " and " + call.client());
    }
    for (Receipt receipt : call.receipts()) {
      if (call.isUnknown() || call.honoured().contains(receipt)) {
        message(receipt.messageId())
            .naming
            .computeIfAbsent(receipt.attempt(), _ -> new ArrayList<>())
            .add(call);
      }
    }
  }

  private static List<String> texts(List<Receipt> receipts) {
    return receipts.stream().map(Receipt::toString).toList();
  }

  private void checkBody(long id, Message message) {
    InvariantViolation.check(
        message.body == null || put.remove(message.body.text()),
        "every message was put, and is there once",
        () -> id + " is " + message.body);
  }

  /** Returns the earliest log time at which a lease can have expired. */
  private static long leastEndMillis(Call delivery) {
    return delivery.command() instanceof Lease(_, _, long millis, _, _, _)
        ? delivery.fromLogMillis() + millis
        : 0;
  }

  private static void checkDeliveries(long id, Message message) {
    for (Map.Entry<Integer, Call> delivery : message.deliveries.entrySet()) {
      int attempt = delivery.getKey();
      Call call = delivery.getValue();
      Map.Entry<Integer, Call> next = message.deliveries.higherEntry(attempt);
      if (next == null) {
        continue;
      }
      Call after = next.getValue();
      InvariantViolation.check(
          after.toLogMillis() >= leastEndMillis(call)
              || message.naming(attempt).stream().anyMatch(c -> c.fromNanos() < after.toNanos()),
          "a leased message is not delivered again before its lease expires",
          () -> id + " was leased by " + call + " and then by " + after);
    }
  }

  private static void checkReceipts(long id, Message message) {
    message.acknowledged.forEach((attempt, call) ->
        InvariantViolation.check(
            message.deliveries.higherKey(attempt) == null
                && message.acknowledged.size() == 1
                && !message.returned.containsKey(attempt),
            "an acknowledged message is not delivered again (lesson 35)",
            () -> id + " was delivered again after " + call));
    message.returned.forEach((attempt, call) ->
        InvariantViolation.check(
            message.deliveries.tailMap(attempt, false).values().stream()
                .noneMatch(later -> later.toNanos() < call.fromNanos()),
            "only the newest receipt returns a message (lesson 35)",
            () -> id + " was delivered again and then returned by " + call));
  }

  private void checkStale(Call call) {
    for (Receipt receipt : call.stale()) {
      Message message = message(receipt.messageId());
      Call delivery = message.deliveries.get(receipt.attempt());
      InvariantViolation.check(
          call.newestLogMillis() >= leastEndMillis(delivery)
              || message.naming(receipt.attempt()).stream()
                  .anyMatch(other -> other.fromNanos() < call.toNanos()),
          "a receipt is valid until its lease expires",
          () -> receipt + " was stale in " + call);
    }
  }

  /** While a message is ready, no lease may find the topic empty or get a later message. */
  private void checkOrder(long id, Message message) {
    checkReady(id, message.putNanos, message.deliveries.get(1));
    message.returned.forEach(
        (attempt, call) -> checkReady(id, call.toNanos(), message.deliveries.get(attempt + 1)));
  }

  private void checkReady(long id, long sinceNanos, Call taken) {
    if (taken == null) {
      return; // The client that leased it got no reply.
    }
    for (Call call : calls) {
      if (call.command() instanceof Lease
          && sinceNanos < call.fromNanos()
          && call.toNanos() < taken.fromNanos()) {
        InvariantViolation.check(
            call.delivered().stream().allMatch(given -> given.receipt().messageId() < id)
                && !call.result().equals(EMPTY),
            "ready messages are delivered in order",
            () -> id + " was ready but skipped by " + call);
      }
    }
  }

  private static void checkNotLost(long id, Message message) {
    InvariantViolation.check(
        message.putNanos == Call.NEVER
            || message.naming.values().stream()
                .flatMap(List::stream)
                .anyMatch(call -> call.command() instanceof Acknowledge),
        "no acknowledged message is lost",
        () -> id + " was put and has disappeared");
  }
}
