package io.mq.node.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CrossSiteGuardTest {

  private HttpServer server;
  private HttpCaller http;

  @BeforeEach
  void start() throws Exception {
    server =
        HttpServer.start(
            "guarded",
            ListeningPort.bind("127.0.0.1", 0),
            Set.of("Queue.example"),
            List.of(
                new Route(
                    Route.Method.GET,
                    "/",
                    ErrorResponses.OPEN_API,
                    0,
                    Route.Admission.COUNTED,
                    new Route.Serving.WebSocket(1024, Duration.ofMinutes(1), _ -> {}),
                    Route.Handler.blocking(request ->
                        HttpResponse.empty(request.header("Upgrade") == null ? 200 : 101)),
                    Access.ALL_RIGHTS)),
            Limits.ofPeerPort(),
            line -> {});
    http = new HttpCaller(server.port());
  }

  @AfterEach
  void stop() {
    http.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Host: localhost",
        "Host: LOCALHOST:8000",
        "Host: 127.0.0.1:8000",
        "Host: 192.168.1.5",
        "Host: [::1]:8000",
        "Host: queue.example:8000",
        "Host: queue:80",
        "Host: host.docker.internal",
        "Host: mq.default.svc:8000",
        "Host: mq.default.svc.cluster.LOCAL.",
        "Host: mq.localhost",
        "Host: localhost:8000|Origin: http://localhost:8000|Sec-Fetch-Site: same-origin",
        "Host: queue.example|Origin: https://queue.example",
        "Host: localhost|Sec-Fetch-Site: none"
      })
  void requests_from_programs_and_own_pages_are_served(String headers) throws Exception {
    assertEquals("200", status(headers));
    assertEquals("101", status(headers + WEB_SOCKET));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Host: evil.example",
        "Host: evil.example:8000",
        "Host: localhost.evil.example",
        "Host: mq.svc.evil.example",
        "Host: evil.notlocal",
        "Host: example.",
        "Host: queue|Origin: http://evil.example",
        "Host: 127.0.0.1.evil.example",
        "Host: localhost:8000|Origin: http://evil.example",
        "Host: localhost:8000|Origin: http://localhost:3000",
        "Host: localhost:8000|Origin: null",
        "Host: localhost|Sec-Fetch-Site: cross-site",
        "Host: localhost|Sec-Fetch-Site: same-site"
      })
  void cross_site_requests_are_rejected(String headers) throws Exception {
    assertEquals("403", status(headers));
    assertEquals("403", status(headers + WEB_SOCKET));
  }

  @Test
  void http_1_0_requests_without_host_are_served() throws Exception {
    assertTrue(http.callRaw(100, "GET / HTTP/1.0").startsWith("HTTP/1.1 200"));
  }

  private static final String WEB_SOCKET =
      "|Connection: Upgrade|Upgrade: websocket|Sec-WebSocket-Version: 13"
          + "|Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==";

  private String status(String headers) throws Exception {
    List<String> lines = new ArrayList<>(List.of("GET / HTTP/1.1"));
    lines.addAll(Arrays.asList(headers.split("\\|")));
    return http.callRaw(12, lines.toArray(String[]::new)).substring("HTTP/1.1 ".length());
  }
}
