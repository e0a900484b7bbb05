package io.mq.ctl.checker.workload;

import static io.mq.shared.check.Findings.at;

import io.mq.ctl.checker.workload.Call.Trait;
import io.mq.ctl.support.Threads;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Clients acquire, hold and release locks. A lock must be held by one client at a time. A client
 * certainly holds it from the response to its acquire until it calls release. These intervals
 * overlap if and only if no order of the operations is valid.
 */
final class LockWorkload extends Workload {

  private static final int MAX_HOLD_MILLIS = 20;

  static final Call ACQUIRE = keyed("acquire");
  private static final Call RELEASE = keyed("release");

  static final Kind HELD_TWICE = new Kind("HELD_TWICE", "two clients held the same lock");

  private static Call keyed(String f) {
    return Call.named(f).with(Trait.KEYED, Trait.MAY_BE_REFUSED).saying(o -> f + " " + o.topic());
  }

  LockWorkload() {
    super("lock", "no lock held twice", List.of(ACQUIRE, RELEASE), Feature.COMPLETE_PROOFS);
  }

  @Override
  public Generator generator(Setup setup) {
    AtomicLong lastLock = new AtomicLong(setup.keys());
    return new Generator(setup.numberedKeys()) {

      @Override
      public void operate(Session client, RandomGenerator random) {
        hold(client, keys.get(random.nextInt(keys.size())), random.nextInt(MAX_HOLD_MILLIS));
      }

      @Override
      public boolean mayStayBlocked() {
        return true;
      }

      @Override
      public void operateAfterFaults(Session client, RandomGenerator random) {
        hold(client, setup.prefix() + "k" + lastLock.incrementAndGet(), 0);
      }

      // Takes a spare lock: after a lost answer, each of the others may rightly stay held.
      @Override
      public boolean isServed(Session client) {
        return hold(client, setup.prefix() + "k0", 0);
      }
    };
  }

  /** Returns true if the client acquired the lock. */
  private static boolean hold(Session client, String key, int millis) {
    if (!client.perform(ACQUIRE, key, null).isOk()) {
      return false;
    }
    Threads.untilInterrupted(() -> TimeUnit.MILLISECONDS.sleep(millis));
    client.perform(RELEASE, key, null);
    return true;
  }

  @Override
  public void check(History history, Findings findings) {
    if (history.header().options().containsKey(Options.JEPSEN)) {
      byKey(history).forEach((key, all) -> MutexChecker.check(key, all, findings));
    } else {
      byKey(history).forEach((key, all) -> check(key, all, findings));
    }
  }

  /**
   * A time in which a client held the lock.
   *
   * @param end {@link Operation#NEVER} if the client did not call release
   */
  private record Hold(Operation acquire, List<Operation> operations, long end, long endNanos) {

    static Hold of(Operation acquire, Operation release) {
      return release == null
          ? new Hold(acquire, List.of(acquire), Operation.NEVER, Operation.NEVER)
          : new Hold(acquire, List.of(acquire, release), release.callIndex(), release.callNanos());
    }
  }

  private static void check(String name, List<Operation> operations, Findings findings) {
    Hold previous = null;
    for (Hold hold : holds(operations)) {
      if (previous != null && hold.acquire().returnIndex() < previous.end()) {
        findings.violation(overlap(name, previous, hold));
        return;
      }
      previous = hold;
    }
  }

  private static List<Hold> holds(List<Operation> operations) {
    List<Hold> holds = new ArrayList<>();
    Map<String, Operation> holders = new HashMap<>();
    for (Operation operation : operations) {
      if (ACQUIRE.succeeded(operation)) {
        Operation held = holders.put(operation.process(), operation);
        if (held != null) {
          holds.add(Hold.of(held, null));
        }
      } else if (RELEASE.is(operation)) {
        Operation acquire = holders.remove(operation.process());
        if (acquire != null) {
          holds.add(Hold.of(acquire, operation));
        }
      }
    }
    holders.values().forEach(acquire -> holds.add(Hold.of(acquire, null)));
    holds.sort(Comparator.comparingLong(hold -> hold.acquire().returnIndex()));
    return holds;
  }

  private static Violation overlap(String name, Hold first, Hold second) {
    Sentence until =
        first.end() == Operation.NEVER
            ? Sentence.of("and had not released it")
            : Sentence.of("and released it only %s", at(first.endNanos()));
    List<Operation> evidence = new ArrayList<>(first.operations());
    evidence.add(second.acquire());
    return new Violation(
        HELD_TWICE,
        name,
        Sentence.of(
            "%s acquired %s %s, although %s had acquired it %s %s.",
            second.acquire().process(),
            name,
            at(second.acquire().returnNanos()),
            first.acquire().process(),
            at(first.acquire().returnNanos()),
            until),
        evidence);
  }
}
