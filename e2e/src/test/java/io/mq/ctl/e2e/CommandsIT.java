package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands do to nodes in this JVM, whose leader changes only on request. */
class CommandsIT {

  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    mqctl = Tool.embedded();
  }

  @AfterEach
  void close() throws IOException {
    mqctl.close();
  }

  private void awaitFollower(String node) {
    waitFor(node + " follows")
        .until(() -> mqctl.run("status -o tsv").out(), it -> it.contains(node + "\tup\tfollower"));
  }

  private void replaceLeader() {
    mqctl.run("kill-leader").done();
    mqctl.electOneOf("n1", "n2", "n3", "n4", "n5");
  }

  @Test
  void a_message_survives_its_leader_five_times_in_a_row() {
    mqctl.upWithoutTimeouts(5);
    String table = mqctl.run("cluster up -n 5").done();
    assertEquals(6, table.lines().count(), table);
    assertTrue(table.contains("leader"), table);
    mqctl.run("topic create t").done();

    for (int round = 1; round <= 5; round++) {
      mqctl.run("put t hello" + round + " --timeout 1m").done();
      replaceLeader();
      assertEquals("hello" + round, mqctl.run("get t --timeout 1m").done());
      mqctl.run("start all").done();
    }

    Ended empty = mqctl.run("get t --timeout 1m");
    assertEquals(1, empty.status(), empty.toString());
    assertEquals("mqctl: topic t is empty.\n", empty.err());
  }

  @Test
  void leadership_goes_where_it_is_sent() {
    mqctl.upWithoutTimeouts(3);

    mqctl.run("transfer-leader n2 --timeout 1m").done();
    assertEquals("n2", mqctl.run("select leader").done());
    mqctl.run("transfer-leader --timeout 1m").done();
    assertNotEquals("n2", mqctl.run("select leader").done());

    assertEquals(2, mqctl.run("transfer-leader n9").status());
    assertEquals(2, mqctl.run("transfer-leader all").status());
  }

  @Test
  void a_transfer_that_the_leader_has_abandoned_is_repeated() {
    mqctl.run("cluster up -n 3 --election-timeout 2s --no-wait").done();
    mqctl.elect("n1");
    // The fault outlasts the longest election timeout, after which a leader abandons a transfer.
    mqctl.run("isolate n2 --lease 6s").done();

    mqctl.run("transfer-leader n2 --timeout 2m").done();

    assertEquals("n2", mqctl.run("select leader").done());
  }

  @Test
  void a_paused_or_isolated_leader_is_replaced_and_comes_back_as_a_follower() {
    mqctl.upWithoutTimeouts(3);
    mqctl.run("topic create t").done();

    mqctl.run("pause leader").done();
    String second = mqctl.electOneOf("n2", "n3");
    mqctl.run("put t while-paused --timeout 1m").done();
    mqctl.run("resume n1").done();
    awaitFollower("n1");

    mqctl.run("isolate leader").done();
    assertTrue(mqctl.run("fault list -o tsv").done().contains("block"));
    mqctl.electOneOf("n1", second.equals("n2") ? "n3" : "n2");
    mqctl.run("put t while-isolated --timeout 1m").done();
    // It still takes itself for the leader, and so cannot refuse the message.
    Ended alone = mqctl.run("put t lost --timeout 2s --node " + second);
    assertEquals(5, alone.status(), alone.toString());
    mqctl.run("heal").done();
    awaitFollower(second);

    assertEquals("while-paused\nwhile-isolated", mqctl.run("get t -n 10 --timeout 1m").done());
  }

  @Test
  void topics_have_settings_and_messages_have_options() {
    mqctl.upWithoutTimeouts(3);
    mqctl.run("topic create t --max-messages 2 --deduplicate by_id --order group").done();
    mqctl.run("put t first --id 1 --group g --attribute color=blue").done();
    mqctl.run("put t repeated --id 1").done();
    mqctl.run("put t later --delay 1h").done();

    // One attempt: on a busy machine, the last of several may be cut off by the timeout.
    Ended full = mqctl.run("put t more --node leader");
    assertTrue(full.err().contains("topic t is full"), full.toString());
    mqctl.run("topic set t --max-messages 0 --ttl 24h").done();
    mqctl.run("put t more").done();
    replaceLeader();

    assertEquals("first\nmore", mqctl.run("get t -n 9 --timeout 1m").done());
    String topic = mqctl.run("topic show t -o json").done();
    assertTrue(topic.contains("\"delayed\":1"), topic);
    assertTrue(topic.contains("\"time_to_live_millis\":86400000"), topic);
    mqctl.run("topic purge t").done();
    assertTrue(mqctl.run("topic show t -o json").done().contains("\"delayed\":0"));
    mqctl.run("topic redrive t").done();
    assertTrue(mqctl.run("topic redrive t --to missing").err().contains("missing"));
  }

  @Test
  void bound_topics_get_a_copy_of_each_message() {
    mqctl.upWithoutTimeouts(3);
    mqctl.run("topic create news --mode publish").done();
    mqctl.run("topic create mail chat --source news").done();
    mqctl.run("put news hello").done();
    replaceLeader();

    assertEquals("hello", mqctl.run("get mail --timeout 1m").done());
    assertEquals("hello", mqctl.run("get chat").done());
    assertEquals(1, mqctl.run("get news").status());
    mqctl.run("", "topic", "set", "chat", "--source", "").done();
    mqctl.run("put news bye").done();
    assertEquals(1, mqctl.run("get chat").status());
  }

  @Test
  void a_session_over_a_pipe_is_the_same_commands() {
    mqctl.upWithoutTimeouts(3);

    Ended session =
        mqctl.run(
            "topic create t\nput t 'a b' c\n# nothing\nget t -n 5\ntopic list -o json\n", "repl");

    assertEquals(
        "a b\nc\n[{\"topic\":\"t\",\"ready\":0,\"leased\":0,\"bytes\":0}]", session.done());
  }

  @Test
  void faults_are_reported_as_events_explained_and_lifted() {
    mqctl.upWithoutTimeouts(3);
    mqctl.run("topic create t").done();
    mqctl.run("put t one").done();

    mqctl.run("", "partition", "leader | rest").done();
    mqctl.electOneOf("n2", "n3");
    String explained = mqctl.run("explain").done();
    assertTrue(explained.contains("The fault \"partition n1 | n2 n3\""), explained);
    mqctl.run("put t two --timeout 1m").done();
    mqctl.run("heal").done();
    assertEquals("[]", mqctl.run("fault list -o json").done());

    String events = mqctl.run("events").done();
    assertTrue(
        events.matches("(?s).*action +partition .*is elected leader.*action +heal.*"), events);
    assertTrue(mqctl.run("events --type fault").done().contains(" off: cleared"));
    String elected = mqctl.run("events --type role -o json -n 1000").done();
    assertTrue(elected.contains("\"role\":\"LEADER\""), elected);

    mqctl.run("restart all").done();
    mqctl.electOneOf("n1", "n2", "n3");
    assertEquals("one\ntwo", mqctl.run("get t -n 10").done());
  }

  @Test
  void a_wrong_expectation_stops_the_script_and_names_its_line(@TempDir Path folder)
      throws Exception {
    mqctl.upWithoutTimeouts(1);
    Path script = folder.resolve("wrong.mq");
    Files.writeString(script, "topic create t\nput t hello\n\nexpect bye get t\nput t more\n");
    Ended stopped = mqctl.run("", "run", script.toString());
    assertEquals(1, stopped.status(), stopped.toString());
    assertTrue(stopped.err().contains("wrong.mq:4"), stopped.toString());
    assertTrue(
        stopped.err().contains("bye") && stopped.err().contains("hello"), stopped.toString());
    assertEquals(1, mqctl.run("get t").status(), "the rest of the script was carried out");
  }

  @Test
  void a_bench_reports_what_was_done_without_its_warm_up() throws Exception {
    mqctl.upWithoutTimeouts(1);
    // This bench ends with its messages, however slow the nodes are. It also warms them up.
    String get = mqctl.run("bench get -d 2m --warmup 0s --batch 9 --prefill 3000 -o json").done();
    assertEquals(3000, Json.parse(get).number("messages"), get);

    // The measurement counts what ends after the last line of the warm-up, so that line waits.
    Ended put =
        mqctl.run(
            "bench put -c 2 -d 300ms --warmup 300ms --topic b -o json",
            line -> {
              if (line.contains("(warm-up)")) {
                long before = ready("b");
                waitFor("more puts than clients").until(() -> ready("b") > before + 2);
              }
            });
    JsonObject result = Json.parse(put.done());
    assertEquals("put", result.text("operation"));
    assertTrue(result.number("requests") > 0, put.toString());
    assertEquals(0, result.number("refused") + result.number("unknown"), put.toString());
    assertTrue(result.number("p50_us") <= result.number("p99_us"), put.toString());
    assertTrue(put.err().contains("(warm-up)"), put.toString());
    waitFor("more messages than in " + put).until(() -> ready("b") > result.number("messages"));
    assertEquals("b", mqctl.run("topic list -o json").done().replaceAll(".*\"topic\":\"|\".*", ""));
  }

  private long ready(String topic) {
    String shown = mqctl.run("topic show -o json " + topic).done();
    return assertDoesNotThrow(() -> Json.parse(shown).number("ready"));
  }
}
