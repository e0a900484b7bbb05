package io.mq.shared.client;

import io.mq.shared.json.Json;
import io.mq.shared.wire.Headers;
import io.mq.shared.wire.Pipelining;
import java.util.Map;

/**
 * A command in the two forms in which it can travel. Both mean the same to a session, so a retry
 * may take the other one.
 *
 * @param request for a request of its own
 * @param operation the fields of its JSON in a shared request; null if it must travel alone
 * @param piggyback what travels in the same request, or null
 */
record Change(HttpRequest request, String operation, Piggyback piggyback) {

  /** A larger operation travels alone, so that it delays no other. */
  private static final int MAX_SHARED_CHARS = 16 << 10;

  static Change alone(HttpRequest request) {
    return new Change(request, null, null);
  }

  /**
   * Returns a command that may share a request unless it is large.
   *
   * @param fields those of this kind of operation, as JSON without braces
   */
  static Change shared(HttpRequest request, String kind, String topic, String fields) {
    return fields.length() + topic.length() > MAX_SHARED_CHARS
        ? alone(request)
        : of(request, kind, topic, fields);
  }

  /** Like {@link #shared}, for a command whose size is bounded. */
  static Change of(HttpRequest request, String kind, String topic, String fields) {
    return new Change(
        request, "\"op\":\"" + kind + "\",\"topic\":" + Json.quote(topic) + "," + fields, null);
  }

  /** Returns this command with another one in its request. */
  Change carrying(Piggyback other) {
    return new Change(request, operation, other);
  }

  /** Returns this list of puts in a session, to take effect only after the request before it. */
  Change chained(long session, long sequence, long confirmed) {
    String body =
        "{\"" + Pipelining.AFTER + "\":" + (sequence - 1) + "," + request.body().substring(1);
    return alone(HttpRequest.json(request.method(), request.path(), body))
        .numbered(session, sequence, confirmed);
  }

  /** Returns this command in a session. It confirms the responses up to {@code lastConfirmed}. */
  Change numbered(long session, long sequence, long lastConfirmed) {
    String id = Long.toString(session);
    String number = Long.toString(sequence);
    String confirmed = Long.toString(lastConfirmed);
    return new Change(
        request.withHeaders(
            Map.of(Headers.SESSION, id, Headers.SEQUENCE, number, Headers.CONFIRMED, confirmed)),
        operation == null
            ? null
            : operation
                + ",\"session\":"
                + id
                + ",\"sequence\":"
                + number
                + ",\"confirmed\":"
                + confirmed,
        piggyback);
  }
}
