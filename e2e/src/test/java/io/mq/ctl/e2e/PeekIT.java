package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PeekIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @Test
  void peek_shows_more_messages_and_bytes_than_one_answer_holds() throws IOException {
    Tool mqctl = CLUSTER.take();
    List<String> messages =
        IntStream.range(0, 700).mapToObj(i -> i + "x".repeat(i < 3 ? 600_000 : 0)).toList();
    mqctl.run("topic create t --timeout 1m").done();
    mqctl.run(String.join("\n", messages), "put", "t", "-", "--timeout", "1m").done();

    assertEquals(messages, mqctl.run("peek t -n 1000 --timeout 1m").done().lines().toList());
    assertEquals(
        messages.subList(0, 300),
        Json.parse(mqctl.run("peek t -n 300 -o json --timeout 1m").done()).texts("messages"));
  }
}
