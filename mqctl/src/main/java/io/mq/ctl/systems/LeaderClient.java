package io.mq.ctl.systems;

import io.mq.ctl.chaos.SystemUnderTest.Client;
import io.mq.ctl.chaos.workload.Reply;
import io.mq.ctl.chaos.workload.Request;
import io.mq.shared.history.Operation;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client of a system whose followers refuse requests. It stays with a node for as long as that
 * accepts them, so that a stale leader is still found out.
 */
final class LeaderClient implements Client {

  /** How {@link Messages} begins the error <i>unavailable</i>. */
  private static final String UNAVAILABLE = "error 11:";

  private final Function<String, Client> clients;
  private final Supplier<Optional<String>> leader;
  private String node;

  /**
   * Creates a client that begins with a node.
   *
   * @param clients returns a client of a node; all of them share one program
   */
  LeaderClient(String node, Function<String, Client> clients, Supplier<Optional<String>> leader) {
    this.node = node;
    this.clients = clients;
    this.leader = leader;
  }

  /** Sends a request again only after a definite refusal, so that it takes effect at most once. */
  @Override
  public Reply invoke(Request request, int timeoutMillis) {
    long startNanos = System.nanoTime();
    Reply reply = clients.apply(node).invoke(request, timeoutMillis);
    if (reply.outcome() != Operation.Outcome.FAIL || !reply.error().startsWith(UNAVAILABLE)) {
      return reply;
    }
    String refusing = node;
    node = leader.get().orElse(node);
    long leftMillis = timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    return node.equals(refusing) || leftMillis <= 0
        ? reply
        : clients.apply(node).invoke(request, (int) leftMillis);
  }

  @Override
  public void close() {
    clients.apply(node).close();
  }
}
