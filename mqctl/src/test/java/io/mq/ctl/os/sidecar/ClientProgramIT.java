package io.mq.ctl.os.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Waits;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientProgramIT {

  private static final List<SidecarConfig.Node> NODES =
      List.of(new SidecarConfig.Node(new NodeId(1), "http://127.0.0.1:4001"));
  private static final Map<String, Object> READ = Map.of("type", "read", "key", "k1");

  /** Defines how the script answers the request in {@code $line}, whose number is at its end. */
  private static final String ANSWER =
      "answer() { id=${line##*:}; id=${id%%\\}*};"
          + " echo \"{\\\"body\\\":{\\\"in_reply_to\\\":$id,\\\"value\\\":$id}}\"; }; ";

  @Test
  void a_request_gets_the_answer_with_its_number() throws IOException {
    try (ClientProgram client = program("while read line; do answer; done")) {
      long first = client.request("n1", READ, 120_000).number("value");

      assertEquals(first + 1, client.request("n1", READ, 120_000).number("value"));
    }
  }

  @Test
  void the_last_error_of_a_program_that_ends_is_reported() {
    try (ClientProgram client = program("read line; echo no such module >&2; exit 1")) {
      IOException ended =
          assertThrows(IOException.class, () -> client.request("n1", READ, 120_000));
      assertTrue(ended.getMessage().startsWith("the client program has ended"), ended::toString);
    }
  }

  @Test
  void a_program_that_does_not_answer_is_started_again() throws IOException {
    try (ClientProgram client =
        program("read line; case $line in *:2}}) sleep 60;; esac; answer")) {
      IOException late = assertThrows(IOException.class, () -> client.request("n1", READ, 200));

      assertEquals("no answer within 200 ms", late.getMessage());
      assertEquals(4, client.request("n1", READ, 120_000).number("value"));
    }
  }

  @Test
  void the_start_of_a_program_does_not_count_for_the_timeout() throws IOException {
    List<String> slow =
        List.of("/bin/sh", "-c", ANSWER + "sleep 3; while read line; do answer; done");
    try (ClientProgram client = ClientProgram.of("c1", slow, NODES, _ -> {})) {
      assertEquals(2, client.request("n1", READ, 2_900).number("value"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"[\"delete\", \"fly\"] | true", "[] | false", "\"delete\" | false", "null | false"})
  void a_program_supports_only_what_its_first_answer_lists(String field, boolean deletes)
      throws IOException {
    String first = "read line; echo '{\"body\":{\"in_reply_to\":1,\"supports\":" + field + "}}'; ";
    List<String> command =
        List.of("/bin/sh", "-c", ANSWER + first + "while read line; do answer; done");
    try (ClientProgram client = ClientProgram.of("c1", command, NODES, _ -> {})) {
      var _ = client.request("n1", READ, 120_000);

      assertEquals(
          List.of(deletes, false), List.of(client.supports("delete"), client.supports("snapshot")));
    }
  }

  /** Runs a script that begins after the initial message. */
  private static ClientProgram program(String script) {
    return ClientProgram.of(
        "c1", List.of("/bin/sh", "-c", ANSWER + "read line; answer; " + script), NODES, _ -> {});
  }

  @Test
  void a_line_that_comes_in_place_of_the_answer_is_quoted() {
    try (ClientProgram client = program("while read line; do echo null; done")) {
      Waits.waitFor("the line arrives before the timeout")
          .until(() ->
              assertThrows(IOException.class, () -> client.request("n1", READ, 200))
                  .getMessage()
                  .startsWith("invalid answer: null"));
    }
  }
}
