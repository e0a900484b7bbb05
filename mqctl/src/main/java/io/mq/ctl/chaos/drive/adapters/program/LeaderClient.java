package io.mq.ctl.chaos.drive.adapters.program;

import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client of a system whose followers refuse requests. It asks its own node first each time, so
 * that a stale leader, or a follower that answers after all, is still found out.
 */
public final class LeaderClient implements Client {

  private final Function<String, Client> clients;
  private final Supplier<Optional<String>> leader;
  private final String node;
  private final Runnable closeAll;
  private Optional<String> knownLeader = Optional.empty();

  /**
   * Creates a client of a node.
   *
   * @param clients returns a client of a node
   * @param closeAll closes all clients that it has returned
   */
  public LeaderClient(
      String node,
      Function<String, Client> clients,
      Supplier<Optional<String>> leader,
      Runnable closeAll) {
    this.node = node;
    this.clients = clients;
    this.leader = leader;
    this.closeAll = closeAll;
  }

  /** Sends a request again only after a definite refusal, so that it takes effect at most once. */
  @Override
  public Reply invoke(Request request, int timeoutMillis) {
    long startNanos = System.nanoTime();
    Reply reply = clients.apply(node).invoke(request, timeoutMillis);
    if (reply.code() != Reply.UNAVAILABLE) {
      return reply;
    }
    Optional<String> other = knownLeader.or(leader).filter(each -> !each.equals(node));
    long leftMillis = timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    if (other.isEmpty() || leftMillis <= 0) {
      return reply;
    }
    Reply second = clients.apply(other.get()).invoke(request, (int) leftMillis);
    knownLeader = second.isOk() ? other : Optional.empty();
    return second;
  }

  @Override
  public boolean supports(ClientFeature feature) {
    return clients.apply(node).supports(feature);
  }

  @Override
  public void close() {
    closeAll.run();
  }
}
