package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.os.sidecar.ClientProgram;
import io.mq.shared.check.Sentence;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Optional;

/**
 * Reports the answers that broke the API. In the history, they only look like failed operations.
 */
public final class InvalidAnswers {

  private InvalidAnswers() {}

  /** Returns a clause that counts them and quotes the first, if there are any. */
  public static Optional<Sentence> describe(Facts facts) {
    List<Operation> all =
        facts.history().history().operations().stream()
            .filter(it -> it.error() != null && it.error().startsWith(ClientProgram.INVALID_ANSWER))
            .toList();
    if (all.isEmpty()) {
      return Optional.empty();
    }
    Operation first = all.getFirst();
    return Optional.of(
        Sentence.of(
            "%s %s answered with %s",
            all.size() == 1
                ? "one answer broke the API:"
                : all.size() + " answers broke the API; for example,",
            first.status() == 0 ? "the client program" : Sentence.node(first.node()),
            first.error().substring(ClientProgram.INVALID_ANSWER.length())));
  }
}
