package io.mq.ctl.checker.txn;

import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Small histories that begin as a serial execution and are then distorted at random. */
final class RandomTransactions {

  private record Write(int transaction, long value) {}

  private final Random random;
  private final Model model;
  private final List<List<List<Object>>> plans = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final Map<Long, List<Write>> writes = new HashMap<>();
  private final int keys;

  /** The chance of each distortion is one in this. */
  private final int rarity;

  private long values;

  private RandomTransactions(long seed, Model model) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.model = model;
    this.keys = 1 + random.nextInt(3);
    this.rarity = 4 << random.nextInt(6);
  }

  /**
   * Returns a history.
   *
   * @param isTraceable whether the order of all writes shows: a list is read in the end; a register
   *     is read before each write, and all outcomes are known
   */
  static List<Operation> history(long seed, Model model, boolean isTraceable) {
    return new RandomTransactions(seed, model).history(isTraceable);
  }

  private boolean distorts() {
    return random.nextInt(rarity) == 0;
  }

  private List<Operation> history(boolean isTraceable) {
    int count = 2 + random.nextInt(4);
    for (int i = 0; i < count; i++) {
      plan(i, isTraceable && model == Model.REGISTER);
    }
    for (List<Write> order : writes.values()) {
      if (distorts()) {
        Collections.swap(order, random.nextInt(order.size()), random.nextInt(order.size()));
      }
    }
    List<Operation> history = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      // Unique indexes: even for calls, odd for returns.
      long call = (20 + 4L * i - random.nextInt(distorts() ? 20 : 6)) * 16 + 2L * i;
      long end = Math.max(call / 16, 20 + 4L * i - (distorts() ? 8 : 0)) + random.nextInt(6);
      history.add(operation(i, results(i), call, end * 16 + 2L * i + 1));
    }
    if (isTraceable && model == Model.LIST) {
      plans.add(LongStream.range(0, keys).mapToObj(key -> step("r", key, null)).toList());
      outcomes.add(Outcome.OK);
      List<List<Object>> all =
          LongStream.range(0, keys)
              .mapToObj(key -> step("r", key, writesTo(key).stream().map(Write::value).toList()))
              .toList();
      history.add(operation(count, all, 10_000, 10_001));
    }
    history.sort((a, b) -> Long.compare(a.callIndex(), b.callIndex()));
    return inSessions(history);
  }

  /** Lets a transaction often continue the session of one that has ended. */
  private List<Operation> inSessions(List<Operation> history) {
    Map<String, Long> ends = new TreeMap<>();
    List<Operation> renamed = new ArrayList<>();
    for (Operation t : history) {
      String process =
          ends.keySet().stream()
              .filter(each -> ends.get(each) < t.callIndex() && random.nextInt(3) > 0)
              .findFirst()
              .orElse(t.process());
      ends.put(process, t.returnIndex());
      renamed.add(
          new Operation(
              t.op(),
              process,
              t.f(),
              t.topic(),
              t.argument(),
              t.result(),
              t.outcome(),
              t.callIndex(),
              t.callNanos(),
              t.returnIndex(),
              t.returnNanos(),
              null,
              0,
              null));
    }
    return renamed;
  }

  /** Returns blind writes to registers, and reads of any values: only a search can order them. */
  static List<Operation> blind(long seed) {
    return new RandomTransactions(seed, Model.REGISTER).blind();
  }

  private List<Operation> blind() {
    int writers = 2 + random.nextInt(3);
    List<Operation> history = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      List<List<Object>> steps = new ArrayList<>();
      for (long key = 0; key <= keys; key++) {
        List<Write> known = writesTo(key);
        if (!known.isEmpty() && random.nextInt(i < writers ? 4 : 2) == 0) {
          steps.add(step("r", key, known.get(random.nextInt(known.size())).value()));
        } else if (i < writers && random.nextInt(3) > 0) {
          steps.add(step("w", key, ++values));
          writes.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Write(i, values));
        }
      }
      plans.add(steps);
      outcomes.add(random.nextInt(10) == 0 ? Outcome.UNKNOWN : Outcome.OK);
      history.add(operation(i, steps, 16L * i, 16L * (i + random.nextInt(4)) + i + 1));
    }
    return inSessions(history);
  }

  private List<Write> writesTo(long key) {
    return writes.getOrDefault(key, List.of());
  }

  private static List<Object> step(String f, long key, Object value) {
    return Arrays.asList(f, key, value);
  }

  private void plan(int transaction, boolean readsFirst) {
    int luck = random.nextInt(12);
    Outcome outcome =
        luck == 0 ? Outcome.FAIL : luck < 3 && !readsFirst ? Outcome.UNKNOWN : Outcome.OK;
    boolean commits =
        switch (outcome) {
          case OK -> true;
          case FAIL -> distorts();
          case UNKNOWN -> random.nextBoolean();
        };
    List<List<Object>> steps = new ArrayList<>();
    Set<Long> used = new HashSet<>();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      long key = random.nextInt(keys);
      boolean isWrite = random.nextBoolean();
      boolean isNew = used.add(key);
      if (!isWrite || (readsFirst && isNew)) {
        steps.add(step("r", key, null));
      }
      if (isWrite) {
        steps.add(step(model.write(), key, ++values));
        if (commits) {
          writes.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Write(transaction, values));
        }
      }
    }
    plans.add(steps);
    outcomes.add(outcome);
  }

  private List<List<Object>> results(int transaction) {
    int snapshot = Math.max(0, transaction - (random.nextInt(3) == 0 ? random.nextInt(3) : 0));
    Map<Long, List<Long>> own = new HashMap<>();
    List<List<Object>> results = new ArrayList<>();
    for (List<Object> step : plans.get(transaction)) {
      long key = (Long) step.get(1);
      List<Long> written = own.computeIfAbsent(key, _ -> new ArrayList<>());
      if (!step.get(0).equals("r")) {
        written.add((Long) step.get(2));
        results.add(step);
        continue;
      }
      int horizon = distorts() ? random.nextInt(plans.size() + 1) : snapshot;
      long length = writesTo(key).stream().filter(write -> write.transaction() < horizon).count();
      List<Long> seen =
          new ArrayList<>(writesTo(key).stream().limit(length).map(Write::value).toList());
      seen.addAll(written);
      if (random.nextInt(rarity * rarity) == 0) {
        seen.add(1 + random.nextLong(values + 1));
      } else if (distorts() && !seen.isEmpty()) {
        seen.remove(random.nextInt(seen.size()));
      }
      results.add(
          step("r", key, model == Model.LIST ? seen : seen.isEmpty() ? null : seen.getLast()));
    }
    return results;
  }

  private Operation operation(int i, Object results, long call, long end) {
    Outcome outcome = outcomes.get(i);
    long returned = outcome == Outcome.UNKNOWN ? Operation.NEVER : end;
    Object result = outcome == Outcome.OK ? results : null;
    return new Operation(
        i,
        "c" + i,
        "txn",
        "t",
        plans.get(i),
        result,
        outcome,
        call,
        call,
        returned,
        returned,
        null,
        0,
        null);
  }
}
