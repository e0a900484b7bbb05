package io.mq.node.server.admin;

import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.json.Json;
import io.mq.shared.wire.Checkpoint;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * {@code GET /admin/events?after=ID}: returns the recorded events, or with {@code Accept:
 * text/event-stream} those and all new ones as server-sent events. A stream also carries changes of
 * the commit index and, with {@code checkpoints=true}, checkpoints.
 */
final class EventStream {

  private static final int MAX_READERS = 64;
  private static final long COMMIT_MILLIS = 250;

  /** Comments sent at this interval detect closed connections, and show that the node is alive. */
  private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final EventLog events;
  private final ReplicaPort replica;
  private final Semaphore readers = new Semaphore(MAX_READERS);

  EventStream(EventLog events, ReplicaPort replica) {
    this.events = events;
    this.replica = replica;
  }

  HttpResponse handle(HttpRequest request) throws ApiException {
    long after = after(request);
    String accept = request.header("Accept");
    if (accept == null || !accept.contains("text/event-stream")) {
      List<?> recorded = recorded(after, 0).stream().map(Json::fields).toList();
      return HttpResponse.json(200, Map.of("events", recorded));
    }
    boolean withCheckpoints = Boolean.parseBoolean(request.queryParam("checkpoints"));
    if (!readers.tryAcquire()) {
      throw new ApiException(
          ErrorCode.BUSY, "too many clients follow events; the limit is " + MAX_READERS);
    }
    request.whenEnded(readers::release);
    return HttpResponse.events(out -> follow(out, after, withCheckpoints));
  }

  private List<NodeEvent> recorded(long after, long waitMillis) throws ApiException {
    try {
      return events.after(after, waitMillis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorCode.STOPPING, "this node is stopping");
    }
  }

  private static long after(HttpRequest request) throws ApiException {
    String lastId = request.header("Last-Event-ID");
    String text = lastId == null ? request.queryParam("after") : lastId;
    if (text != null && !text.matches("[0-9]{1,18}")) {
      throw ApiException.badRequest("after must be an event id; got " + text);
    }
    return text == null ? 0 : Long.parseLong(text);
  }

  /** Ends with an exception, when the client disconnects or the node stops. */
  private void follow(OutputStream out, long after, boolean withCheckpoints) throws IOException {
    // Ids start from the clock: one from a clock that was ahead would hold back all events.
    long last = Math.min(after, events.lastId());
    long commit = -1;
    long checkpoints = 0;
    long written = System.nanoTime();
    while (true) {
      List<NodeEvent> next = recorded(last, COMMIT_MILLIS);
      StringBuilder text = new StringBuilder();
      for (NodeEvent event : next) {
        text.append("id: ").append(event.id()).append('\n');
        append(text, event.type(), event);
        last = event.id();
      }
      long now = replica.status().raft().commitIndex().value();
      if (next.isEmpty() && now != commit) {
        commit = now;
        append(text, "commit", events.commit(commit));
      }
      if (withCheckpoints) {
        long seen = checkpoints;
        // Read first: a checkpoint recorded meanwhile is sent twice, which is harmless.
        checkpoints = events.checkpointCount();
        events.checkpointsAfter(seen).forEach(each -> append(text, Checkpoint.TYPE, each));
      }
      if (text.isEmpty() && System.nanoTime() - written > KEEP_ALIVE_NANOS) {
        text.append(":\n\n");
      }
      if (!text.isEmpty()) {
        out.write(text.toString().getBytes(StandardCharsets.UTF_8));
        out.flush();
        written = System.nanoTime();
      }
    }
  }

  private static void append(StringBuilder text, String type, Record event) {
    text.append("event: ").append(type).append('\n');
    text.append("data: ").append(Json.write(Json.fields(event))).append("\n\n");
  }
}
