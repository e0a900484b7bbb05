package io.mq.ctl.chaos.drive.adapters.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.adapters.base.Messages;
import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderClientTest {

  private record Refusing(String node, long code) implements Client {
    @Override
    public Reply invoke(Request request, int timeoutMillis) {
      return Messages.fromClient(
          request.call(), node, new JsonObject(Json.object("type", "error", "code", code)));
    }

    @Override
    public void close() {}
  }

  @ParameterizedTest
  @CsvSource({"11, n2", "13, n1", "22, n1"})
  void only_a_node_that_is_unavailable_sends_its_client_to_the_leader(long code, String asked) {
    try (LeaderClient client =
        new LeaderClient(
            "n1", node -> new Refusing(node, code), () -> Optional.of("n2"), () -> {})) {
      assertEquals(
          asked, client.invoke(new Request(Call.named("write"), "k", null), 60_000).node());
    }
  }
}
