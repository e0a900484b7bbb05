package io.mq.ctl.checker.workload;

import io.mq.ctl.checker.workload.Generator.Drained;
import io.mq.shared.check.Sentence;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Reads the state of every node at the end of a run. */
final class FinalReads {

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A node that refuses this often in a row serves no reads, as the followers of some systems. */
  private static final int MAX_REFUSALS = 20;

  /** How much more time failed reads may take, at all nodes together. */
  private long leftNanos;

  private final LongSupplier clock;

  FinalReads(long limitMillis, LongSupplier nanoClock) {
    leftNanos = TimeUnit.MILLISECONDS.toNanos(limitMillis);
    clock = nanoClock;
  }

  /** Returns the operation that reads like {@code read}, but must be complete. */
  static Call of(Call read) {
    Call.Result result = read.result().orElseThrow();
    return Call.named("final-read")
        .sentAs(read.type())
        .returning(result.field(), result.shape())
        .saying(operation -> "final read of " + operation.topic());
  }

  /**
   * Reads each key from each node that serves reads. Repeats reads that fail, until the failures at
   * all nodes together have taken {@code idleMillis}.
   */
  static Drained now(
      Call read, List<String> keys, int nodes, IntFunction<Session> clients, long idleMillis)
      throws InterruptedException {
    return new FinalReads(idleMillis, System::nanoTime).readAll(read, keys, nodes, clients);
  }

  Drained readAll(Call read, List<String> keys, int nodes, IntFunction<Session> clients)
      throws InterruptedException {
    Set<String> unread = new LinkedHashSet<>(keys);
    Map<String, Reply> failures = new HashMap<>();
    for (Session reader : IntStream.range(0, nodes).mapToObj(clients).toList()) {
      Map<String, Reply> failed = read(reader, read, keys);
      for (String key : keys) {
        Reply reply = failed.get(key);
        if (reply == null) {
          unread.remove(key);
        } else if (reply.outcome() == Outcome.UNKNOWN) {
          return new Drained(
              0,
              Sentence.of(
                  "not every node returns %s: %s: %s",
                  key, Sentence.node(reply.node()), reply.error()));
        }
      }
      failures.putAll(failed);
    }
    return unread.stream()
        .findFirst()
        .map(key -> new Drained(0, "no node returns " + key + ": " + failures.get(key).error()))
        .orElse(Drained.COMPLETE);
  }

  /**
   * Reads all keys from one node, and returns the last replies for those that it did not return.
   * The keys share their pauses, so that a node that refuses takes no longer with many keys.
   */
  private Map<String, Reply> read(Session reader, Call read, List<String> keys)
      throws InterruptedException {
    Map<String, Reply> failed = new HashMap<>();
    Map<String, Integer> refusals = new HashMap<>();
    List<String> left = keys;
    while (!left.isEmpty()) {
      boolean isPauseCharged = false;
      List<String> again = new ArrayList<>();
      for (String key : left) {
        long startNanos = clock.getAsLong();
        Reply reply = reader.perform(read, key, null);
        if (reply.isOk()) {
          failed.remove(key);

          continue;
        }
        failed.put(key, reply);
        boolean isRefused = reply.outcome() == Outcome.FAIL;
        long tookNanos = clock.getAsLong() - startNanos;
        // Followers refuse promptly, and must not use up the time that their leader may need.
        boolean isCharged = !isRefused || tookNanos > PAUSE_NANOS;
        leftNanos -= isCharged ? tookNanos : 0;
        isPauseCharged |= isCharged;
        boolean isLate = isCharged && leftNanos < 0;
        if (isLate && !isRefused) {
          // The node does not answer, so its other keys would each wait for a timeout.
          return Map.of(key, reply);
        }
        refusals.put(key, isRefused ? refusals.getOrDefault(key, 0) + 1 : 0);
        if (!isLate && refusals.get(key) < MAX_REFUSALS) {
          again.add(key);
        }
      }
      left = again;
      leftNanos -= isPauseCharged ? PAUSE_NANOS : 0;
      TimeUnit.NANOSECONDS.sleep(left.isEmpty() ? 0 : PAUSE_NANOS);
    }
    return Map.copyOf(failed);
  }
}
