package io.mq.ctl.checker.workload;

import io.mq.shared.history.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Keys that are written once, and then only read or deleted. A later write to a register hides that
 * a replica has lost or invented an earlier one, whereas these keys keep the evidence. Thread-safe.
 *
 * <p>There is no time to read them all through every node. Logs go wrong around a change of the
 * leader, which clients notice as failures. So a key is watched if it was written just before or
 * after some client began or ceased to fail.
 */
final class WriteOnceKeys {

  private static final int MAX_KEYS = 10_000;
  private static final int NEIGHBOURS = 4;
  private static final int MAX_FAILED_READS = 3;
  private static final long FINAL_READS_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Workload.Setup setup;
  private final Deque<String> recent = new ArrayDeque<>();
  private final List<String> watched = new ArrayList<>();

  /** The keys that were written and not deleted, the oldest first. */
  private final Deque<String> present = new ArrayDeque<>();

  private final Set<Session> failing = new HashSet<>();

  /** How many of the watched keys each client has read. */
  private final Map<Session, Integer> cursors = new HashMap<>();

  private volatile boolean areUsed;
  private long named;
  private int stored;
  private int wanted;

  WriteOnceKeys(Workload.Setup setup) {
    this.setup = setup;
  }

  /**
   * A client that is given one key may ignore its name, and Maelstrom's load stays as it is. Some
   * stores know only keys that were prepared, so the first call tries a new one.
   */
  synchronized void enableIf(Predicate<String> isStored) {
    if (named == 0 && setup.keys() > 1 && setup.nodes() >= 3 && setup.hasSeveralSets()) {
      areUsed = isStored.test(newKey());
    }
  }

  boolean areUsed() {
    return areUsed;
  }

  private String newKey() {
    return setup.prefix() + "k" + (setup.keys() + ++named);
  }

  /** Returns an unused key; empty once there are too many. */
  synchronized Optional<String> next() {
    return areUsed() && stored < MAX_KEYS ? Optional.of(newKey()) : Optional.empty();
  }

  /** Returns true if the next write of a client may be among the first of a new leader. */
  synchronized boolean isWanted(Session client) {
    return areUsed() && stored < MAX_KEYS && (wanted > 0 || failing.contains(client));
  }

  /** Takes the outcome of a write to one of these keys. */
  synchronized void written(Session client, String key, Reply reply, boolean isAimed) {
    boolean isRefusedAgain = reply.outcome() == Operation.Outcome.FAIL && failing.contains(client);
    if (isAimed || !isRefusedAgain) {
      stored++;
      (isAimed || wanted > 0 || !reply.isOk() ? watched : recent).add(key);
      wanted = Math.max(0, wanted - 1);
    }
    if (reply.isOk()) {
      present.add(key);
    }
    if (recent.size() > NEIGHBOURS) {
      recent.removeFirst();
    }
    answered(client, reply.isOk());
  }

  /**
   * Returns a key to delete, and watches it. It is the oldest, which even a node that has long been
   * away still has.
   */
  synchronized Optional<String> toDelete() {
    Optional<String> key = Optional.ofNullable(present.poll());
    key.ifPresent(watched::add);
    return key;
  }

  /** Takes whether a client has got an answer. */
  synchronized void answered(Session client, boolean isOk) {
    if (isOk ? failing.remove(client) : failing.add(client)) {
      watchRecent();
      wanted = NEIGHBOURS;
    }
  }

  private synchronized void watchRecent() {
    watched.addAll(recent);
    recent.clear();
  }

  /**
   * Reads the oldest watched key that a client has not seen, or else any. Returns false without
   * one.
   */
  boolean readBack(Session client, RandomGenerator random, BiPredicate<Session, String> read) {
    int index;
    String key;
    synchronized (this) {
      if (watched.isEmpty()) {
        return false;
      }
      int cursor = cursors.getOrDefault(client, 0);
      index = cursor < watched.size() ? cursor : random.nextInt(watched.size());
      key = watched.get(index);
    }
    if (read.test(client, key)) {
      synchronized (this) {
        cursors.merge(client, index + 1, Math::max);
      }
    }
    return true;
  }

  /** Reads the watched keys through all nodes at once, the latest first, for a limited time. */
  void readAll(List<Session> clients, BiPredicate<Session, String> read) {
    List<String> keys;
    synchronized (this) {
      watchRecent();
      keys = List.copyOf(watched).reversed();
    }
    long endNanos = System.nanoTime() + FINAL_READS_NANOS;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Session client : clients) {
        threads.execute(() -> {
          int failures = 0;
          for (int i = 0;
              i < keys.size() && failures < MAX_FAILED_READS && System.nanoTime() - endNanos < 0;
              i++) {
            failures += read.test(client, keys.get(i)) ? 0 : 1;
          }
        });
      }
    }
  }
}
