package io.mq.ctl.checker.workload;

import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** What a broken system does to one answer. The result may still be valid, by luck. */
enum Plant {
  /** It repeats an earlier answer: a stale read, or a message or an id that comes twice. */
  OLD_ANSWER,
  /** It leaves out an element, or finds nothing. */
  INCOMPLETE_ANSWER,
  /** It acknowledges what it has not done. */
  FALSE_ACKNOWLEDGEMENT;

  /** Returns the operation with the wrong answer, if this can happen to it. */
  Optional<Operation> in(Operation victim, List<Operation> history, RandomGenerator random) {
    if (this == FALSE_ACKNOWLEDGEMENT) {
      boolean hasNoResult =
          List.of("write", "cas", "add", "enqueue", "acquire").contains(victim.f());
      return Optional.of(acknowledged(victim, null))
          .filter(_ -> hasNoResult && victim.outcome() == Outcome.FAIL);
    }
    if (victim.result() == null) {
      return Optional.empty();
    }
    List<Operation> earlier =
        history.stream()
            .filter(o -> o.result() != null && o.returnIndex() < victim.callIndex())
            .filter(o -> victim.f().endsWith(o.f()) && o.topic().equals(victim.topic()))
            .toList();
    if (earlier.isEmpty()) {
      return Optional.empty();
    }
    Object result =
        victim.f().equals("txn")
            ? withWrongRead(victim, earlier, random)
            : wrong(victim.result(), any(earlier, random).result(), random);
    return Optional.of(acknowledged(victim, result));
  }

  private Object wrong(Object right, Object old, RandomGenerator random) {
    if (this == OLD_ANSWER) {
      return old;
    }
    if (right instanceof Map<?, ?> logs) {
      Object log = logs.keySet().iterator().next();
      return Map.of(log, wrong(logs.get(log), old, random));
    }
    if (right instanceof List<?> list) {
      List<Object> rest = new ArrayList<>(list);
      rest.remove(list.isEmpty() ? null : any(list, random));
      return rest;
    }
    return null;
  }

  private Object withWrongRead(Operation victim, List<Operation> earlier, RandomGenerator random) {
    List<Object> steps = new ArrayList<>(Values.elements(victim.result()));
    int place = random.nextInt(steps.size());
    List<Object> read = new ArrayList<>(Values.elements(steps.get(place)));
    List<? extends List<?>> others =
        earlier.stream()
            .flatMap(o -> Values.elements(o.result()).stream())
            .map(Values::elements)
            .filter(step -> step.subList(0, 2).equals(read.subList(0, 2)))
            .toList();
    if (read.getFirst().equals("r") && !others.isEmpty()) {
      read.set(2, wrong(read.get(2), any(others, random).get(2), random));
      steps.set(place, read);
    }
    return steps;
  }

  static <T> T any(List<T> list, RandomGenerator random) {
    return list.get(random.nextInt(list.size()));
  }

  private static Operation acknowledged(Operation o, Object result) {
    return o.ended(Outcome.OK, o.returnIndex(), o.returnNanos()).with(o.f(), o.argument(), result);
  }
}
