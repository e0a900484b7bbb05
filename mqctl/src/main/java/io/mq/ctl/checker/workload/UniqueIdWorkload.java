package io.mq.ctl.checker.workload;

import static io.mq.shared.check.Findings.at;
import static io.mq.shared.history.Values.show;

import io.mq.ctl.checker.workload.Call.Shape;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Clients ask for ids, which may be any JSON values. No id may come twice. */
final class UniqueIdWorkload extends Workload {

  private static final Call GENERATE =
      Call.named("generate").returning("id", Shape.ANY).saying(_ -> "generate an id");

  UniqueIdWorkload() {
    super("unique-ids", "all ids unique", List.of(GENERATE));
  }

  @Override
  public Generator generator(Setup setup) {
    String key = setup.prefix() + name();
    return Generator.repeating(key, client -> client.perform(GENERATE, key, null));
  }

  @Override
  public void check(History history, Findings findings) {
    byKey(history).forEach((key, operations) -> check(key, operations, findings));
  }

  private static void check(String key, List<Operation> operations, Findings findings) {
    Map<Object, Operation> byId = new HashMap<>();
    for (Operation second : operations) {
      Operation first =
          GENERATE.succeeded(second) ? byId.putIfAbsent(second.result(), second) : null;
      if (first != null) {
        Sentence explanation =
            Sentence.of(
                "the id %s was generated twice: for %s %s and for %s %s.",
                show(second.result()),
                first.process(),
                at(first.returnNanos()),
                second.process(),
                at(second.returnNanos()));
        findings.violation(
            new Violation(Violation.Kind.DUPLICATE, key, explanation, List.of(first, second)));
        return;
      }
    }
  }
}
