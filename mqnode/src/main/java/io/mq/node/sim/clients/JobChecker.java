package io.mq.node.sim.clients;

import io.mq.node.queue.command.Command.Acknowledge;
import io.mq.node.queue.command.Command.Extend;
import io.mq.node.queue.command.Command.Lease;
import io.mq.node.queue.command.Command.Put;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.sim.clients.LeaseChecker.Call;
import io.mq.node.sim.engine.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks what the settings of a topic promise, from the point of view of the clients that do {@link
 * JobWork}. See {@link LeaseChecker} for log times.
 */
final class JobChecker {

  /** A message that a client put. */
  private record Sent(Message message, Call call, OptionalLong id) {}

  /** A message that a client got. */
  private record Got(String topic, Result.Delivered message, Call call) {

    long id() {
      return message.receipt().messageId();
    }

    String group() {
      return message.stored().message().group().orElse("");
    }

    boolean isDelayed() {
      return message.stored().message().delayMillis().isPresent();
    }

    /** Returns the earliest log time at which the lease can have expired. */
    long leastEndMillis() {
      return call.command() instanceof Lease lease ? call.fromLogMillis() + lease.leaseMillis() : 0;
    }
  }

  private final List<Call> calls;
  private final TopicSettings settings;
  private final Map<String, Sent> sent = new TreeMap<>();
  private final List<Got> got = new ArrayList<>();

  private JobChecker(List<Call> calls, TopicSettings settings) {
    this.calls = calls;
    this.settings = settings;
  }

  /**
   * Checks the calls of a run.
   *
   * @param drained true if all messages were acknowledged in the end
   * @throws InvariantViolation if an invariant is violated
   */
  static void check(List<Call> calls, TopicSettings settings, boolean drained) {
    JobChecker checker = new JobChecker(calls, settings);
    calls.forEach(checker::collect);
    checker.got.forEach(checker::checkDelivery);
    checker.got.stream()
        .filter(one -> one.topic().equals(JobWork.FAILED))
        .forEach(checker::checkReason);
    calls.stream()
        .filter(call -> call.command() instanceof Extend)
        .forEach(checker::checkExtension);
    checker.checkDuplicates();
    checker.checkGroups();
    checker.checkCopies();
    if (drained && settings.timeToLiveMillis() == 0) {
      checker.checkNotLost();
    }
  }

  private void collect(Call call) {
    if (call.command() instanceof Put put) {
      for (int i = 0; i < put.messages().size(); i++) {
        OptionalLong id =
            call.result().orElse(null) instanceof Result.Appended appended
                ? OptionalLong.of(appended.messageId(i))
                : OptionalLong.empty();
        sent.put(put.messages().get(i).body().text(), new Sent(put.messages().get(i), call, id));
      }
    }
    call.delivered().forEach(one -> got.add(new Got(call.command().topic(), one, call)));
  }

  private void checkDelivery(Got one) {
    Message message = one.message().stored().message();
    Sent put = sent.get(message.body().text());
    Call call = one.call();
    InvariantViolation.check(
        put != null && put.message().equals(message),
        "messages do not change",
        () -> one.message() + " was put as " + put);
    InvariantViolation.check(
        call.toLogMillis() >= put.call().fromLogMillis() + message.delayMillis().orElse(0),
        "a delayed message is not delivered early",
        () -> message + " of " + put.call() + " was delivered by " + call);
    InvariantViolation.check(
        !one.topic().equals(JobWork.JOBS)
            || one.message().receipt().attempt() <= JobWork.MAX_DELIVERIES,
        "a message is not delivered more often than the topic allows",
        () -> one.message().toString());
    boolean isFirstStay =
        one.topic().equals(JobWork.JOBS) && put.id().equals(OptionalLong.of(one.id()));
    InvariantViolation.check(
        settings.timeToLiveMillis() == 0
            || !isFirstStay
            || call.fromLogMillis() < put.call().toLogMillis() + settings.timeToLiveMillis(),
        "a message is not delivered after its time to live",
        () -> message + " of " + put.call() + " was delivered by " + call);
  }

  /** Checks why a message is in the dead-letter topic. */
  private void checkReason(Got one) {
    DeadLetter reason = one.message().deadLetter().orElse(new DeadLetter("", 0, 0));
    InvariantViolation.check(
        reason.topic().equals(JobWork.JOBS) && reason.deliveries() == JobWork.MAX_DELIVERIES,
        "a dead letter was delivered as often as the topic allows",
        () -> one.message().toString());
    InvariantViolation.check(
        calls.stream()
            .filter(call ->
                call.command() instanceof Acknowledge ack && ack.topic().equals(JobWork.JOBS))
            .flatMap(call -> call.honoured().stream())
            .noneMatch(receipt -> receipt.messageId() == reason.messageId()),
        "an acknowledged message is no dead letter",
        () -> one.message().toString());
  }

  private void checkExtension(Call extension) {
    Extend extend = (Extend) extension.command();
    for (Got later : got) {
      Receipt receipt = later.message().receipt();
      Receipt before = new Receipt(receipt.messageId(), receipt.attempt() - 1, receipt.tag());
      InvariantViolation.check(
          !extension.honoured().contains(before)
              || !later.topic().equals(extend.topic())
              || later.call().toLogMillis() >= extension.fromLogMillis() + extend.leaseMillis(),
          "an extended lease lasts as long as was asked",
          () -> later.message() + " was delivered in spite of " + extension);
    }
  }

  /** All messages with the same deduplication id are one. */
  private void checkDuplicates() {
    Map<String, Long> ids = new TreeMap<>();
    for (Sent each : sent.values()) {
      String key = each.message().deduplicationId().orElseThrow();
      if (each.id().isPresent()) {
        Long other = ids.putIfAbsent(key, each.id().getAsLong());
        InvariantViolation.check(
            other == null || other == each.id().getAsLong(),
            "a duplicate gets the id of the first message",
            () -> key + " is " + other + " and " + each.id());
      }
    }
    Map<String, String> bodies = new TreeMap<>();
    for (Got each : got) {
      Message message = each.message().stored().message();
      String body = message.body().text();
      String other = bodies.putIfAbsent(message.deduplicationId().orElseThrow(), body);
      InvariantViolation.check(
          other == null || other.equals(body),
          "duplicates are not delivered",
          () -> other + " and " + body + " have the same id");
    }
  }

  private void checkGroups() {
    List<Got> jobs = got.stream().filter(one -> one.topic().equals(JobWork.JOBS)).toList();
    for (Got first : jobs) {
      long namedNanos = firstNamedNanos(first);
      for (Got later : jobs) {
        if (first.id() != later.id() && first.group().equals(later.group())) {
          checkHeldBack(first, namedNanos, later);
          checkOrder(first, later);
        }
      }
    }
  }

  private void checkHeldBack(Got first, long firstNamedNanos, Got later) {
    InvariantViolation.check(
        later.call().fromNanos() < first.call().toNanos()
            || later.call().toLogMillis() >= first.leastEndMillis()
            || firstNamedNanos < later.call().toNanos(),
        "a message on lease holds back its group",
        () -> later.message() + " was delivered while " + first.message() + " was on lease");
  }

  /** Returns the earliest moment at which a receipt may have been used. */
  private long firstNamedNanos(Got one) {
    return calls.stream()
        .filter(call ->
            call.command().topic().equals(one.topic())
                && call.receipts().contains(one.message().receipt()))
        .mapToLong(Call::fromNanos)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** An earlier message that was ready comes first, unless it was delivered before. */
  private void checkOrder(Got earlier, Got later) {
    Sent put = sent.get(earlier.message().body().text());
    InvariantViolation.check(
        earlier.id() > later.id()
            || earlier.isDelayed()
            || earlier.message().receipt().attempt() > 1
            || !put.id().equals(OptionalLong.of(earlier.id()))
            || put.call().toNanos() > later.call().fromNanos()
            || later.call().toNanos() > earlier.call().fromNanos(),
        "messages of a group are delivered in order",
        () -> later.message() + " was delivered before " + earlier.message());
  }

  /** Each put reaches both topics in one step, so all copies are in the order of the messages. */
  private void checkCopies() {
    TreeMap<Long, Long> copies = new TreeMap<>();
    for (Got copy : got) {
      Sent put = sent.get(copy.message().body().text());
      if (copy.topic().equals(JobWork.COPIES) && put.id().isPresent()) {
        Long other = copies.put(put.id().getAsLong(), copy.id());
        InvariantViolation.check(
            other == null || other == copy.id(),
            "a topic gets one copy of each message",
            () -> other + " and " + copy.id() + " are copies of " + put);
      }
    }
    long last = 0;
    for (long copy : copies.values()) {
      long before = last;
      InvariantViolation.check(
          copy > before, "copies are in the order of their source", () -> before + ", " + copy);
      last = copy;
    }
  }

  private void checkNotLost() {
    checkNotLost(
        one -> !one.topic().equals(JobWork.COPIES),
        "no message is lost on its way to and from the dead letters");
    checkNotLost(one -> one.topic().equals(JobWork.COPIES), "no copy is lost");
  }

  private void checkNotLost(Predicate<Got> isThere, String invariant) {
    Set<String> done = new TreeSet<>();
    for (Got each : got) {
      if (isThere.test(each) && wasAcknowledged(each)) {
        done.add(each.message().stored().message().deduplicationId().orElseThrow());
      }
    }
    for (Sent each : sent.values()) {
      InvariantViolation.check(
          each.id().isEmpty() || done.contains(each.message().deduplicationId().orElseThrow()),
          invariant,
          () -> each.message() + " was put and has disappeared");
    }
  }

  private boolean wasAcknowledged(Got one) {
    return calls.stream()
        .anyMatch(call ->
            call.command() instanceof Acknowledge settled
                && settled.topic().equals(one.topic())
                && settled.receipts().contains(one.message().receipt()));
  }
}
