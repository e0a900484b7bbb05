package io.mq.ctl.chaos.drive.adapters.program;

import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.os.sidecar.ClientProgram;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A client of the RRMQ API. It believes no HTTP status, because the tests of the course compare
 * only the body. It sends each request once, since a program may carry out what it has refused, and
 * stays with its leader until that fails.
 */
final class CourseClient implements Client {

  private static final long LOOKUP_MILLIS = 500;

  /** A get that is refused later than this may have waited in vain for a majority. */
  private static final long MAX_PROMPT_MILLIS = 250;

  record Node(String name, String url) {}

  private record RoleAndTerm(String role, Object term) {}

  private final Http http;
  private final Supplier<Optional<Node>> lookup;
  private final LongSupplier nanos;
  private Optional<Node> leader = Optional.empty();
  private Optional<RoleAndTerm> statusAtLookup = Optional.empty();
  private long lookupNanos;

  CourseClient(Http http, Supplier<Optional<Node>> lookup, LongSupplier nanos) {
    this.http = http;
    this.lookup = lookup;
    this.nanos = nanos;
  }

  @Override
  public Reply invoke(Request request, int timeoutMillis) {
    long startNanos = nanos.getAsLong();
    while (!findLeader(timeoutMillis)) {
      if (millisSince(startNanos) >= timeoutMillis || Thread.currentThread().isInterrupted()) {
        return new Reply(Outcome.FAIL, null, null, 0, "no node reports to be the leader");
      }
    }
    Node node = leader.orElseThrow();
    long leftMillis = Math.max(1, timeoutMillis - millisSince(startNanos));
    try {
      long sentNanos = nanos.getAsLong();
      HttpResponse response =
          http.send(
              node.url(), request(request.kind(), request.key(), request.argument()), leftMillis);
      boolean isGet = request.kind() == Operation.Kind.DEQUEUE;
      if (response.isSuccess()) {
        return success(isGet, node, response);
      }
      boolean hadNoEffect =
          isGet && millisSince(sentNanos) < MAX_PROMPT_MILLIS && keepsRoleAndTerm(node, leftMillis);
      if (millisSince(lookupNanos) > LOOKUP_MILLIS) {
        leader = Optional.empty(); // The node may refuse because it no longer leads.
      }
      return new Reply(
          hadNoEffect ? Outcome.FAIL : Outcome.UNKNOWN,
          null,
          node.name(),
          response.status(),
          response.reportsFailure() ? "not acknowledged" : invalid(response));
    } catch (NoResponseException e) {
      leader = Optional.empty();
      Outcome outcome = e.wasSent() ? Outcome.UNKNOWN : Outcome.FAIL;
      return new Reply(outcome, null, node.name(), 0, e.getMessage());
    }
  }

  /** Asks for the leader if none is known. Returns false after a pause if there is none. */
  private boolean findLeader(long timeoutMillis) {
    if (leader.isEmpty()) {
      leader = lookup.get();
      statusAtLookup = leader.flatMap(node -> status(node, timeoutMillis));
      lookupNanos = nanos.getAsLong();
      if (leader.isEmpty()) {
        Threads.untilInterrupted(() -> TimeUnit.MILLISECONDS.sleep(LOOKUP_MILLIS / 10));
      }
    }
    return leader.isPresent();
  }

  /**
   * A leader that is deposed can only refuse its waiting clients, although the next leader may
   * commit their gets.
   */
  private boolean keepsRoleAndTerm(Node node, long timeoutMillis) {
    if (statusAtLookup.isEmpty() || !statusAtLookup.equals(status(node, timeoutMillis))) {
      leader = Optional.empty();
    }
    return leader.isPresent();
  }

  private Optional<RoleAndTerm> status(Node node, long timeoutMillis) {
    try {
      JsonObject status =
          http.send(node.url(), HttpRequest.of("GET", "/status"), timeoutMillis).json();
      return Optional.of(new RoleAndTerm(status.text("role"), status.fields().get("term")));
    } catch (IOException e) {
      return Optional.empty();
    }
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

  private static Reply success(boolean isGet, Node node, HttpResponse response) {
    int status = response.status();
    try {
      String value = response.json().text("message", "");
      return isGet && value.isEmpty()
          ? new Reply(Outcome.FAIL, null, node.name(), status, invalid(response))
          : new Reply(Outcome.OK, isGet ? value : null, node.name(), status, null);
    } catch (IOException e) {
      return new Reply(Outcome.UNKNOWN, null, node.name(), status, invalid(response));
    }
  }

  private static String invalid(HttpResponse response) {
    String body = response.body().strip().replaceAll("\\s+", " ");
    return ClientProgram.INVALID_ANSWER
        + (body.isEmpty() ? "an empty body" : Excerpt.of(body))
        + " (HTTP "
        + response.status()
        + ")";
  }

  private long millisSince(long startNanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - startNanos);
  }

  @Override
  public void close() {
    // All clients share the connections of the system.
  }
}
