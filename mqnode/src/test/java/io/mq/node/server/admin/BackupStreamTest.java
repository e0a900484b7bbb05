package io.mq.node.server.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.replica.snapshot.Backup;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.http.Access;
import io.mq.node.server.http.ErrorResponses;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Limits;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.Route;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A backup whose messages cannot be read never looks complete to an HTTP client. */
final class BackupStreamTest {

  private static final Message MESSAGE =
      Command.Put.of("t", List.of(Body.of("a".repeat(50_000)))).messages().getFirst();
  private static final int MESSAGES = 20;

  @Test
  void a_failure_before_the_status_is_sent_is_an_error_response() throws Exception {
    HttpResponse<String> response = backUpFailingAt(0);

    assertEquals(500, response.statusCode());
    assertTrue(response.body().contains("the backup failed: bad sector"), response.body());
  }

  @Test
  void a_failure_after_the_status_is_sent_aborts_the_connection() throws Exception {
    assertEquals(200, backUpFailingAt(MESSAGES).statusCode());
    assertThrows(IOException.class, () -> backUpFailingAt(MESSAGES - 1));
  }

  private static HttpResponse<String> backUpFailingAt(int position) throws Exception {
    QueueState state = new QueueState();
    state.apply(new Command.CreateTopic("t"), 1, 0);
    state.apply(new Command.Put("t", Collections.nCopies(MESSAGES, MESSAGE)), 2, 0);
    BodyRef.Reader<IOException> bodies =
        body -> {
          if (body.position() == position) {
            throw new IOException("bad sector");
          }
          return new StoredMessage(MESSAGE, 0);
        };
    Backup backup = new Backup(state.freeze(), bodies, () -> {});
    ListeningPort port = ListeningPort.bind("127.0.0.1", 0);
    Route route =
        new Route(
            Route.Method.GET,
            "/backup",
            ErrorResponses.OPEN_API,
            0,
            Route.Admission.COUNTED,
            Route.Serving.JAVALIN,
            Route.Handler.blocking(request -> BackupStream.of(request, backup, false)),
            Access.ALL_RIGHTS);
    try (HttpServer server =
            HttpServer.start("peer", port, Set.of(), List.of(route), Limits.ofPeerPort(), _ -> {});
        HttpCaller http = new HttpCaller(server.port())) {
      return http.call("GET", "/backup", null);
    }
  }
}
