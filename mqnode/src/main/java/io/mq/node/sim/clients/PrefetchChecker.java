package io.mq.node.sim.clients;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Handling;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.sim.clients.LeaseChecker.Call;
import io.mq.node.sim.engine.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks the attempts and dead letters of one message of {@link PrefetchWork}, by counting what its
 * consumers have reported. A report without an answer may have taken effect, so the checker keeps
 * every count that is still possible.
 */
final class PrefetchChecker {

  private enum Outcome {
    EXPIRED,
    EXPIRED_AFTER_START,
    FAILED,
    RETURNED,
    ACKNOWLEDGED;

    Outcome after(Command report) {
      if (this == RETURNED || this == ACKNOWLEDGED) {
        return this;
      }
      if (report instanceof Command.Acknowledge) {
        return ACKNOWLEDGED;
      }
      Handling handling =
          report instanceof Command.Extend extend ? extend.handling() : Handling.UNREPORTED;
      if (this == FAILED || handling == Handling.FAILED) {
        return FAILED;
      }
      if (report instanceof Command.Extend extend && extend.leaseMillis() > 0) {
        return handling == Handling.STARTED ? EXPIRED_AFTER_START : this;
      }
      return RETURNED;
    }
  }

  private record Count(int attempts, int failures, Outcome last) {

    Count plus(Outcome next) {
      return new Count(
          attempts + (next == Outcome.RETURNED ? 0 : 1),
          failures + (next == Outcome.FAILED ? 1 : 0),
          next);
    }

    int deliveries() {
      return last == Outcome.EXPIRED_AFTER_START ? attempts : failures;
    }
  }

  private record Leased(Result.Delivered message, boolean isPrefetched, List<Call> reports) {

    /** Returns the ways in which the lease may have ended. An ordinary one always counts. */
    List<Outcome> outcomes() {
      List<Outcome> outcomes = List.of(isPrefetched ? Outcome.EXPIRED : Outcome.FAILED);
      for (Call report : reports) {
        boolean isUnknown = report.toNanos() == Call.NEVER;
        if (isUnknown || report.honoured().contains(message.receipt())) {
          List<Outcome> next = new ArrayList<>(isUnknown ? outcomes : List.of());
          outcomes.forEach(outcome -> next.add(outcome.after(report.command())));
          outcomes = next;
        }
      }
      return outcomes;
    }
  }

  private final long id;

  /** By the number in the receipt, which counts all leases. */
  private final Map<Integer, Leased> leases = new TreeMap<>();

  /** By their ids in the dead-letter topic. */
  private final Map<Long, DeadLetter> deadLetters = new TreeMap<>();

  private List<Count> possible = List.of(new Count(0, 0, Outcome.RETURNED));

  private PrefetchChecker(long id) {
    this.id = id;
  }

  /**
   * Checks the calls of a run.
   *
   * @param drained true if both topics were emptied in the end
   * @throws InvariantViolation if an invariant is violated
   */
  static void check(List<Call> calls, int maxDeliveries, boolean drained) {
    Map<Long, PrefetchChecker> messages = new TreeMap<>();
    for (Call call : calls) {
      if (call.result().orElse(null) instanceof Result.Appended put) {
        messages.computeIfAbsent(put.messageId(0), PrefetchChecker::new);
      }
      for (Result.Delivered each : call.delivered()) {
        long id = each.deadLetter().map(DeadLetter::messageId).orElse(each.receipt().messageId());
        messages.computeIfAbsent(id, PrefetchChecker::new).add(each, call);
      }
      if (call.command().topic().equals(PrefetchWork.TOPIC)) {
        for (Receipt receipt : call.receipts()) {
          messages.get(receipt.messageId()).leases.get(receipt.attempt()).reports().add(call);
        }
      }
    }
    for (PrefetchChecker message : messages.values()) {
      message.checkLeases(maxDeliveries);
      if (drained) {
        message.checkEnd(maxDeliveries);
      }
    }
  }

  private void add(Result.Delivered message, Call call) {
    if (message.deadLetter().isPresent()) {
      deadLetters.put(message.receipt().messageId(), message.deadLetter().get());
      return;
    }
    boolean isPrefetched = ((Command.Lease) call.command()).ahead().isPresent();
    Leased lease = new Leased(message, isPrefetched, new ArrayList<>());
    Leased other = leases.put(message.receipt().attempt(), lease);
    InvariantViolation.check(other == null, "each lease has its own receipt", message::toString);
  }

  private void checkLeases(int maxDeliveries) {
    int number = 0;
    for (Leased lease : leases.values()) {
      while (++number < lease.message().receipt().attempt()) {
        // No consumer has received this lease.
        count(List.of(Outcome.EXPIRED), maxDeliveries);
      }
      require(
          "attempts count all leases that were not returned",
          count -> lease.message().attempt() == count.attempts() + 1);
      count(lease.outcomes(), maxDeliveries);
    }
  }

  private void count(List<Outcome> outcomes, int maxDeliveries) {
    require(
        "a prefetched message is not leased after its last delivery",
        count -> count.last() != Outcome.ACKNOWLEDGED && count.deliveries() < maxDeliveries);
    List<Count> next = new ArrayList<>();
    possible.forEach(count -> outcomes.forEach(outcome -> next.add(count.plus(outcome))));
    possible = next.stream().distinct().toList();
  }

  private void checkEnd(int maxDeliveries) {
    if (deadLetters.isEmpty()) {
      require("no prefetched message is lost", count -> count.last() == Outcome.ACKNOWLEDGED);
    }
    for (DeadLetter letter : deadLetters.values()) {
      require(
          "a prefetched message becomes a dead letter once, after its last delivery",
          count ->
              deadLetters.size() == 1
                  && count.deliveries() >= maxDeliveries
                  && count.deliveries() == letter.deliveries());
    }
  }

  /** Drops the counts that contradict an observation, and fails if none is left. */
  private void require(String invariant, Predicate<Count> holds) {
    List<Count> left = possible.stream().filter(holds).toList();
    InvariantViolation.check(
        !left.isEmpty(), invariant, () -> "message " + id + " after " + possible);
    possible = left;
  }
}
