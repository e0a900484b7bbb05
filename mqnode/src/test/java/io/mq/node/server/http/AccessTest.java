package io.mq.node.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.auth.NodeSecrets;
import io.mq.shared.config.UsersFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a new route gets on a port with users. */
final class AccessTest {

  @Test
  void a_route_that_states_nothing_needs_all_rights() throws Exception {
    Authenticator users =
        new Authenticator(
            new NodeSecrets(List.of("secret"), List.of("admin"), Optional.of("secret")),
            Optional.empty());
    users.setUsers(
        UsersFile.parse(
            Path.of("users.yaml"),
            "users: [{name: a, secret: almost-all-rights, produce: '*', consume: '*', manage:"
                + " a}]"));
    Route.BlockingHandler empty = _ -> HttpResponse.empty(204);
    List<Route> routes =
        List.of(
            Route.blocking(Route.Method.GET, "/forgotten", ErrorResponses.OPEN_API, 0, empty),
            Route.exempt(
                Route.Method.GET,
                "/probe",
                Route.Serving.HOT,
                Access.PROBE,
                Route.Handler.blocking(empty)));
    ListeningPort port = ListeningPort.bind("127.0.0.1", 0);
    try (HttpServer server =
            new HttpServer(
                "test",
                port,
                Set.of(),
                users,
                routes,
                Limits.ofPeerPort(),
                RequestObserver.NONE,
                _ -> {});
        HttpCaller http = new HttpCaller(server.port())) {
      assertEquals(204, http.call("GET", "/probe", null).statusCode());
      assertEquals(401, http.call("GET", "/forgotten", null).statusCode());
      String denied =
          http.answer("GET", "/forgotten", null, "Authorization", "Bearer almost-all-rights");
      assertTrue(denied.startsWith("403") && denied.contains("manage on all topics"), denied);
      assertEquals("204 ", http.answer("GET", "/forgotten", null, "Authorization", "Bearer admin"));
    }
  }
}
