package io.mq.ctl.chaos.drive.adapters.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.shared.client.Http;
import io.mq.shared.history.Operation.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader of term 1 answers a get. */
class CourseClientTest {

  private static final String LEADER = "{'role':'Leader','term':1}";

  private static Reply get(String answer, String statusAfterwards) throws IOException {
    Iterator<String> answers = List.of(LEADER, answer, statusAfterwards).iterator();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write(answers.next().replace('\'', '"').getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    CourseClient.Node node =
        new CourseClient.Node("n1", "http://127.0.0.1:" + server.getAddress().getPort());
    try (Http http = new Http(120_000, 1)) {
      return new CourseClient(http, () -> Optional.of(node), () -> 0)
          .invoke(new Request(Call.named("dequeue"), "t", null), 120_000);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void a_get_that_a_steady_leader_refuses_has_taken_nothing() throws IOException {
    assertEquals(Outcome.FAIL, get("{'success':false}", LEADER).outcome());
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'role':'Follower','term':1}", "{'role':'Leader','term':2}", ""})
  void a_refused_get_may_commit_later_if_the_role_or_term_may_have_changed(String status)
      throws IOException {
    assertEquals(Outcome.UNKNOWN, get("{'success':false}", status).outcome());
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "[]", "<h1>Oops</h1>", "{\"success\":true}"})
  void an_answer_that_breaks_the_api_is_quoted(String answer) throws IOException {
    assertEquals("invalid answer: " + answer + " (HTTP 200)", get(answer, LEADER).error());
  }
}
