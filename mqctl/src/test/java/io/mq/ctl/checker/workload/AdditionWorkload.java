package io.mq.ctl.checker.workload;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A workload that the engine has never heard of: nodes add two numbers. */
public final class AdditionWorkload extends Workload {

  private static final Call PLUS =
      Call.named("plus")
          .taking("a", "b")
          .returning("sum", Call.Shape.WHOLE_NUMBER)
          .saying(plus -> "ask for the sum of " + plus.argument());

  private static final Violation.Kind MISCALCULATED =
      new Violation.Kind("MISCALCULATED", "a node cannot add");

  /** Registers the workload, and returns what removes it. */
  public static Runnable register() {
    return Workloads.register(new AdditionWorkload());
  }

  private AdditionWorkload() {
    super("addition", "all sums right", List.of(PLUS));
  }

  @Override
  public Generator generator(Setup setup) {
    AtomicLong next = new AtomicLong();
    return Generator.repeating(
        name(), client -> client.perform(PLUS, name(), List.of(next.incrementAndGet(), 2L)));
  }

  @Override
  public void check(History history, Findings findings) {
    for (Operation plus : history.operations()) {
      long sum = plus.values().stream().mapToLong(Long.class::cast).sum();
      if (PLUS.succeeded(plus) && !plus.result().equals(sum)) {
        Sentence explanation =
            Sentence.of("%s got %s instead of %d.", plus.process(), plus.result(), sum);
        findings.violation(new Violation(MISCALCULATED, name(), explanation, List.of(plus)));
        return;
      }
    }
  }
}
