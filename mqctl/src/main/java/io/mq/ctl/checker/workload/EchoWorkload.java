package io.mq.ctl.checker.workload;

import io.mq.ctl.checker.workload.Call.Shape;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Values;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** Clients send texts. Each must come back unchanged. */
final class EchoWorkload extends Workload {

  private static final Call ECHO =
      Call.named("echo")
          .taking("echo")
          .returning("echo", Shape.ANY)
          .saying(echo -> "send " + Values.json(echo.argument()));

  private static final Violation.Kind WRONG_ECHO =
      new Violation.Kind("WRONG_ECHO", "an echo was not what the client had sent");

  EchoWorkload() {
    super("echo", "all echoes right", List.of(ECHO));
  }

  @Override
  public Generator generator(Setup setup) {
    String key = setup.prefix() + name();
    AtomicLong sent = new AtomicLong();
    return Generator.repeating(
        key, client -> client.perform(ECHO, key, "Please echo " + sent.incrementAndGet()));
  }

  @Override
  public void check(History history, Findings findings) {
    history.operations().stream()
        .filter(echo -> ECHO.succeeded(echo) && !Objects.equals(echo.argument(), echo.result()))
        .findFirst()
        .ifPresent(echo -> findings.violation(wrong(echo)));
    if (history.header().options().containsKey(Options.JEPSEN)) {
      // Maelstrom demands an answer to every echo.
      history.operations().stream()
          .filter(echo -> !ECHO.succeeded(echo))
          .findFirst()
          .ifPresent(echo -> findings.undecided("an echo did not come back: " + describe(echo)));
    }
    // Histories of format 1 keep the verdicts that they had.
    if (history.header().version() > 1
        && !history.header().options().containsKey(Availability.OPTION)) {
      Availability.requireHealthyNodes(history, this, findings);
    }
  }

  private Violation wrong(Operation echo) {
    Sentence explanation =
        Sentence.of(
            "%s sent %s to %s and got back %s.",
            echo.process(),
            Values.json(echo.argument()),
            Sentence.node(echo.node()),
            echo.result() == null ? "nothing" : Values.json(echo.result()));
    return new Violation(WRONG_ECHO, name(), explanation, List.of(echo));
  }
}
