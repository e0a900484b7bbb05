package io.mq.node.server.monitor;

import io.mq.node.raft.RaftStatus;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.replica.StopVerdict;
import io.mq.node.server.http.Access;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.node.server.loop.NodeLoop;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The routes {@code /livez}, {@code /readyz} and {@code /safe-to-stop}. Each responds with 200, or
 * with 503 and one line for each objection. None redirects: kubelet and {@code curl -f} would take
 * that for a success. Thread-safe.
 */
public final class Probes {

  private static final long LEADER_TIMEOUT_MILLIS = 2_000;

  private final NodeLoop loop;
  private final long maxIdleMillis;
  private volatile boolean isStopping;

  /**
   * Creates the probes of a node.
   *
   * @param maxIdleMillis how long the event loop may stand still before the node is not alive
   */
  public Probes(NodeLoop loop, long maxIdleMillis) {
    this.loop = loop;
    this.maxIdleMillis = maxIdleMillis;
  }

  /** Makes the node unready for good. */
  public void stopping() {
    isStopping = true;
  }

  /** Returns the routes. */
  public List<Route> routes() {
    List<Route> routes = new ArrayList<>();
    add(routes, "/livez", () -> CompletableFuture.completedFuture(whyNotLive()));
    add(routes, "/readyz", () -> CompletableFuture.completedFuture(whyNotReady()));
    add(routes, "/safe-to-stop", this::whyNotStop);
    return routes;
  }

  /** Probes need no thread and no admission, so that an overloaded node still answers them. */
  private static void add(
      List<Route> routes, String path, Supplier<CompletableFuture<List<String>>> objections) {
    Route.Handler handler = _ -> objections.get().thenApply(Probes::respond);
    for (Route.Method method : List.of(Route.Method.GET, Route.Method.HEAD)) {
      routes.add(Route.exempt(method, path, Route.Serving.HOT, Access.PROBE, handler));
    }
  }

  private static HttpResponse respond(List<String> objections) {
    String text = objections.isEmpty() ? "ok" : String.join("\n", objections);
    return HttpResponse.of(
            objections.isEmpty() ? 200 : 503,
            "text/plain; charset=utf-8",
            (text + "\n").getBytes(StandardCharsets.UTF_8))
        .header("Cache-Control", "no-store");
  }

  List<String> whyNotLive() {
    long idleMillis = loop.millisSinceLastTurn();
    return idleMillis <= maxIdleMillis
        ? List.of()
        : List.of("STALLED: the event loop has not run for " + idleMillis + " ms");
  }

  List<String> whyNotReady() {
    List<String> objections = new ArrayList<>();
    if (isStopping) {
      objections.add("STOPPING: this node is shutting down");
    }
    objections.addAll(whyNotLive());
    objections.addAll(whyNotReady(loop.status()));
    return objections;
  }

  /** A node with a full disk or full queues is ready: consumers must reach it to make room. */
  static List<String> whyNotReady(ReplicaStatus status) {
    RaftStatus raft = status.raft();
    List<String> objections = new ArrayList<>();
    status.divergence().ifPresent(finding -> objections.add("DIVERGED: " + finding));
    if (status.awaitsOrder()) {
      objections.add("NOT_FOUNDED: " + ReplicaStatus.AWAITS_ORDER);
    }
    if (!raft.configuration().isVoter(raft.self())) {
      objections.add("NOT_VOTER: the membership of this node is " + raft.membership());
    }
    if (raft.repairing()) {
      objections.add(
          "REPAIRING: this node is new or has lost data, and needs the log from a leader");
    }
    LogIndex reached = LogIndex.min(status.appliedIndex(), raft.durableIndex());
    if (!status.catchUp().hasLeader()) {
      objections.add("NO_LEADER: this node is not connected to a leader");
    } else if (status.catchUp().required().map(reached::isBefore).orElse(true)) {
      objections.add(
          "CATCHING_UP: this node has stored and applied the log up to "
              + reached.value()
              + ", and the leader has committed up to "
              + status.catchUp().commitIndex().value());
    }
    return objections;
  }

  private CompletableFuture<List<String>> whyNotStop() {
    StopVerdict late =
        new StopVerdict.Unknown("no answer from the leader in " + LEADER_TIMEOUT_MILLIS + " ms");
    return loop.checkStop()
        .completeOnTimeout(late, LEADER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .thenApply(Probes::objections);
  }

  private static List<String> objections(StopVerdict verdict) {
    return switch (verdict) {
      case StopVerdict.Safe() -> List.of();
      case StopVerdict.QuorumAtRisk(List<NodeId> missing) ->
          List.of("QUORUM_AT_RISK: the other voters are no quorum without this one" + of(missing));
      case StopVerdict.NoLeader() ->
          List.of("NO_LEADER: this node is not connected to a leader; an election may need it");
      case StopVerdict.Unknown(String reason) -> List.of("UNKNOWN: " + reason);
    };
  }

  private static String of(List<NodeId> missing) {
    return missing.isEmpty()
        ? ""
        : missing.stream()
            .map(NodeId::toString)
            .collect(Collectors.joining(", ", "; down, behind or under repair: ", ""));
  }
}
