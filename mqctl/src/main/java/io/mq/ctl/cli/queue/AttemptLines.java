package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.FailureCause;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.client.AttemptReport;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Prints the attempts of a client, as in {@code n2: put: redirect to n3}. Thread-safe. */
final class AttemptLines implements Consumer<AttemptReport> {

  private static final int MAX_REMEMBERED = 100;

  private final ClusterState state;
  private final Consumer<String> printer;

  /** During an election, the client gets the same answers many times a second. */
  private final Set<String> sinceSuccess = new HashSet<>();

  AttemptLines(ClusterState state, Consumer<String> printer) {
    this.state = state;
    this.printer = printer;
  }

  @Override
  public synchronized void accept(AttemptReport attempt) {
    String line = attempt.url() + ": " + operation(attempt.request()) + ": " + attempt.result();
    if (sinceSuccess.add(line)) {
      printer.accept(FailureCause.withNames(line, state));
    }
    if (attempt.isDone() || sinceSuccess.size() == MAX_REMEMBERED) {
      sinceSuccess.clear();
    }
  }

  private static String operation(String request) {
    String last = request.replaceFirst("\\?.*", "").replaceFirst(".*/", "");
    return switch (request.startsWith("GET /message/") ? "get" : last) {
      case "sessions" -> "open a session";
      case "message", "messages" -> "put";
      case "topic" -> "find the leader";
      case String other -> other;
    };
  }
}
