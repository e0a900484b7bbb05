package io.mq.ctl.checker.workload;

import io.mq.ctl.checker.txn.Transactions;
import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Remembers what transactions wrote, to tell whether a read is up to date. Thread-safe. */
final class WrittenKeys {

  /**
   * A write that was not refused. Its times are those of {@link #tick}.
   *
   * @param ended if it is not committed, when it began: it may have taken effect at once
   * @param replaced the value that its transaction had read from that register, or null
   */
  private record Write(
      Object value, boolean isCommitted, long began, long ended, Object replaced) {}

  private final Model model;
  private final Map<Object, List<Write>> writes = new HashMap<>();
  private long ticks;

  WrittenKeys(Model model) {
    this.model = model;
  }

  /** Returns a number that is greater than all before it. */
  synchronized long tick() {
    return ++ticks;
  }

  /** Notes a transaction that has just ended. */
  synchronized void add(List<?> steps, long began, Reply reply) {
    if (reply.outcome() == Outcome.FAIL) {
      return;
    }
    long ended = reply.isOk() ? tick() : began;
    Map<Object, Object> found = new HashMap<>();
    for (int i = 0; i < steps.size(); i++) {
      List<?> step = Values.elements(steps.get(i));
      Object key = step.get(1);
      if (!step.getFirst().equals(Transactions.READ)) {
        writes
            .computeIfAbsent(key, _ -> new ArrayList<>())
            .add(new Write(step.get(2), reply.isOk(), began, ended, found.get(key)));
      } else if (model == Model.REGISTER) {
        found.put(key, valueOf(reply.value(), i));
      }
    }
  }

  /** Returns true if the result of a transaction that only reads lacks no committed write. */
  synchronized boolean isUpToDate(List<?> reads, Object result) {
    for (int i = 0; i < reads.size(); i++) {
      List<Write> all = writes.getOrDefault(Values.elements(reads.get(i)).get(1), List.of());
      Object value = valueOf(result, i);
      if (!(model == Model.LIST ? hasAll(value, all) : isLast(value, all))) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasAll(Object list, List<Write> all) {
    Set<Object> found = new HashSet<>(Values.elements(list));
    return all.stream().allMatch(write -> !write.isCommitted() || found.contains(write.value()));
  }

  /** Of concurrent writes any may come last, unless another has read it. */
  private static boolean isLast(Object value, List<Write> all) {
    long ended =
        all.stream().filter(w -> w.value().equals(value)).mapToLong(Write::ended).max().orElse(0);
    return all.stream()
        .filter(Write::isCommitted)
        .noneMatch(write -> write.began() > ended || value.equals(write.replaced()));
  }

  private static Object valueOf(Object result, int index) {
    List<?> steps = Values.elements(result);
    List<?> step = index < steps.size() ? Values.elements(steps.get(index)) : List.of();
    return step.size() == 3 ? step.get(2) : null;
  }
}
