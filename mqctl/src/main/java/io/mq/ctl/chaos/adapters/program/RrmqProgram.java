package io.mq.ctl.chaos.adapters.program;

import io.mq.ctl.chaos.adapters.base.ClusterSystem;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.client.Credentials;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A cluster of another program that speaks the RRMQ API. */
public final class RrmqProgram extends ClusterSystem {

  private static final int CONNECT_MILLIS = 300;
  private static final int CONNECTIONS = 64;

  private final Http http;

  private final Traits traits;

  public RrmqProgram(Cluster cluster, Traits traits) {
    super(cluster);
    this.traits = traits;
    http = new Http(CONNECT_MILLIS, CONNECTIONS, Credentials.NONE, cluster.host().route().dialer());
  }

  @Override
  public Traits traits() {
    return traits;
  }

  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    return new CourseClient();
  }

  /** The API cannot delete topics. */
  @Override
  public Optional<String> delete(List<String> topics) {
    return Optional.empty();
  }

  @Override
  public void close() {
    super.close();
    http.close();
  }

  /**
   * A client that believes no status, because the tests of the RRMQ course compare only the body.
   * It sends each request once, since a program may carry out what it has refused, and stays with
   * its leader until that fails.
   */
  private final class CourseClient implements Client {

    private static final long LOOKUP_MILLIS = 500;

    /** A get that is refused later than this may have waited in vain for a majority. */
    private static final long MAX_PROMPT_MILLIS = 250;

    private Optional<NodeRecord> leader = Optional.empty();
    private long lookupNanos;

    @Override
    public Reply invoke(Request request, int timeoutMillis) {
      long startNanos = System.nanoTime();
      while (!findLeader()) {
        if (millisSince(startNanos) >= timeoutMillis || Thread.currentThread().isInterrupted()) {
          return new Reply(Outcome.FAIL, null, null, 0, "no node reports to be the leader");
        }
      }
      NodeRecord node = leader.orElseThrow();
      String name = node.id().toString();
      long leftMillis = Math.max(1, timeoutMillis - millisSince(startNanos));
      try {
        long sentNanos = System.nanoTime();
        HttpResponse response =
            http.send(
                node.clientUrl(),
                request(request.kind(), request.key(), request.argument()),
                leftMillis);
        return reply(request.kind(), name, response, millisSince(sentNanos));
      } catch (NoResponseException e) {
        leader = Optional.empty();
        Outcome outcome = e.wasSent() ? Outcome.UNKNOWN : Outcome.FAIL;
        return new Reply(outcome, null, name, 0, e.getMessage());
      }
    }

    /** Asks for the leader if none is known. Returns false after a pause if there is none. */
    private boolean findLeader() {
      if (leader.isEmpty()) {
        leader = health().leader().map(NodeHealth::node);
        lookupNanos = System.nanoTime();
        if (leader.isEmpty()) {
          try {
            TimeUnit.MILLISECONDS.sleep(LOOKUP_MILLIS / 10);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        }
      }
      return leader.isPresent();
    }

    private static HttpRequest request(Operation.Kind kind, String topic, Object message) {
      return switch (kind) {
        case CREATE_TOPIC -> HttpRequest.json("PUT", "/topic", Json.write(Map.of("topic", topic)));
        case ENQUEUE ->
            HttpRequest.json(
                "PUT", "/message", Json.write(Map.of("topic", topic, "message", message)));
        case DEQUEUE -> HttpRequest.of("GET", "/message/" + topic);
        case READ, WRITE, CAS, OTHER ->
            throw new IllegalArgumentException("the RRMQ API has only queues; got " + kind);
      };
    }

    private Reply reply(Operation.Kind kind, String node, HttpResponse response, long millis) {
      int status = response.status();
      if (response.isSuccess()) {
        try {
          String value = response.json().text("message", "");
          if (kind != Operation.Kind.DEQUEUE) {
            return new Reply(Outcome.OK, null, node, status, null);
          }
          return value.isEmpty()
              ? new Reply(Outcome.FAIL, null, node, status, "no message")
              : new Reply(Outcome.OK, value, node, status, null);
        } catch (IOException e) {
          return new Reply(
              Outcome.UNKNOWN, null, node, status, "invalid answer: " + e.getMessage());
        }
      }
      if (millisSince(lookupNanos) > LOOKUP_MILLIS) {
        leader = Optional.empty(); // The node may refuse because it no longer leads.
      }
      boolean isPromptGet = kind == Operation.Kind.DEQUEUE && millis < MAX_PROMPT_MILLIS;
      return new Reply(
          isPromptGet ? Outcome.FAIL : Outcome.UNKNOWN, null, node, status, "not acknowledged");
    }

    private static long millisSince(long nanos) {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    @Override
    public void close() {
      // All clients share the connections of the system.
    }
  }
}
