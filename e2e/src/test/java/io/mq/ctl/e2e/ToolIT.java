package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What a person does with the tool, on real processes and real disks. */
class ToolIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @Test
  void a_message_survives_its_leader_five_times_in_a_row() throws Exception {
    try (Tool mqctl = new Tool()) {
      // The table is one reading, which may fall into an election.
      String table =
          waitFor("a table with a leader")
              .until(() -> mqctl.run("cluster up -n 5").done(), it -> it.contains("leader"));
      assertEquals(6, table.lines().count(), table);
      mqctl.run("topic create t").done();

      for (int round = 1; round <= 5; round++) {
        mqctl.run("put t hello" + round + " --timeout 1m").done();
        mqctl.run("kill-leader").done();
        assertEquals("hello" + round, mqctl.run("get t --timeout 1m").done());
        mqctl.run("start all").done();
      }

      Ended empty = mqctl.run("get t --timeout 1m");
      assertEquals(1, empty.status(), empty.toString());
      assertEquals("mqctl: topic t is empty.\n", empty.err());
    }
  }

  @Test
  void up_is_idempotent_and_all_killed_at_once_lose_nothing() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 5 --name demo").done();
      final List<Long> pids = mqctl.pids("demo");
      mqctl.run("topic create t").done();
      String lines =
          IntStream.rangeClosed(1, 50).mapToObj(i -> "m" + i + "\n").collect(Collectors.joining());
      mqctl.run(lines, "put", "t", "-", "--timeout", "1m").done();

      Ended again = mqctl.run("cluster up -n 5 --name demo -v");
      assertTrue(again.err().contains("All nodes are already running."), again.toString());
      assertEquals(pids, mqctl.pids("demo"));

      mqctl.run("kill all").done();
      Ended down = mqctl.run("status");
      assertEquals(3, down.status(), down.toString());
      mqctl.run("start all").done();
      assertNotEquals(pids, mqctl.pids("demo"));
      assertEquals(lines.strip(), mqctl.run("get t -n 100 --timeout 1m").done());

      mqctl.run("cluster down demo --purge").done();
      assertFalse(Files.exists(mqctl.folder("demo")));
      assertTrue(pids.stream().noneMatch(ToolIT::isAlive));
    }
  }

  @Test
  void leadership_goes_where_it_is_sent() throws Exception {
    Tool mqctl = CLUSTER.take();
    String leader = mqctl.run("select leader").done();
    String other = leader.equals("n2") ? "n3" : "n2";

    // The leader abandons a transfer after an election timeout, so this takes several.
    mqctl.run("isolate " + other + " --lease 1500ms").done();
    mqctl.run("transfer-leader " + other + " --timeout 1m").done();
    assertEquals(other, mqctl.run("select leader").done());

    mqctl.run("transfer-leader --timeout 1m").done();
    assertNotEquals(other, mqctl.run("select leader").done());

    mqctl.run("pause leader").done();
    // The others notice that only after an election timeout.
    assertTrue(mqctl.run("select leader").done().matches("n[123]"));

    assertEquals(2, mqctl.run("transfer-leader n9").status());
    assertEquals(2, mqctl.run("transfer-leader all").status());
  }

  @Test
  void topics_have_settings_and_messages_have_options() throws Exception {
    Tool mqctl = CLUSTER.take();
    mqctl.run("topic create t --max-messages 2 --deduplicate by_id --order group").done();
    mqctl.run("put t first --id 1 --group g --attribute color=blue").done();
    mqctl.run("put t repeated --id 1").done();
    mqctl.run("put t later --delay 1h").done();

    // One attempt: on a busy machine, the last of several may be cut off by the timeout.
    Ended full = mqctl.run("put t more --node leader");
    assertTrue(full.err().contains("topic t is full"), full.toString());
    mqctl.run("topic set t --max-messages 0 --ttl 24h").done();
    mqctl.run("put t more").done();
    mqctl.run("kill-leader").done();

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
  void bound_topics_get_a_copy_of_each_message() throws Exception {
    Tool mqctl = CLUSTER.take();
    mqctl.run("topic create news --mode publish").done();
    mqctl.run("topic create mail chat --source news").done();
    mqctl.run("put news hello").done();
    mqctl.run("kill-leader").done();

    assertEquals("hello", mqctl.run("get mail --timeout 1m").done());
    assertEquals("hello", mqctl.run("get chat").done());
    assertEquals(1, mqctl.run("get news").status());
    mqctl.run("", "topic", "set", "chat", "--source", "").done();
    mqctl.run("put news bye").done();
    assertEquals(1, mqctl.run("get chat").status());
  }

  @Test
  void an_interrupted_get_loses_nothing() throws Exception {
    Tool mqctl = CLUSTER.take();
    mqctl.run("topic create t").done();
    String lines =
        IntStream.rangeClosed(1, 20_000).mapToObj(i -> i + "\n").collect(Collectors.joining());
    mqctl.run(lines, "put", "t", "-", "--timeout", "1m").done();
    Process get = mqctl.begin("get t -n 100000");
    Path printed = mqctl.state().resolve("begun-stdout");
    waitFor("the first messages").until(() -> printed.toFile().length() > 0);

    new ProcessBuilder("sh", "-c", "kill -INT " + get.pid()).start().waitFor();

    assertTrue(get.waitFor(120, TimeUnit.SECONDS), "get does not exit");
    assertEquals(
        lines, Files.readString(printed) + mqctl.run("get t -n 100000 --timeout 1m").out());
  }

  @Test
  void a_paused_or_isolated_leader_is_replaced_and_comes_back_as_a_follower() throws Exception {
    Tool mqctl = CLUSTER.take();
    mqctl.run("topic create t").done();
    String paused = mqctl.run("select leader").done();

    // By name, because a busy machine may have elected another node since.
    mqctl.run("pause " + paused).done();
    mqctl.run("put t while-paused --timeout 1m").done();
    assertNotEquals(paused, mqctl.run("select leader").done());
    mqctl.run("resume " + paused).done();

    mqctl.run("wait leader 1m").done();
    String isolated = mqctl.run("select leader").done();
    mqctl.run("isolate " + isolated).done();
    waitFor("the listed fault").until(() -> mqctl.run("fault list -o tsv").out().contains("block"));
    mqctl.run("put t while-isolated --timeout 1m").done();
    Ended alone = mqctl.run("put t lost --timeout 1s --node " + isolated);
    assertTrue(List.of(3, 5).contains(alone.status()), alone.toString());
    mqctl.run("heal").done();
    mqctl.run("wait leader 1m").done();

    assertEquals("while-paused\nwhile-isolated", mqctl.run("get t -n 10 --timeout 1m").done());
  }

  @Test
  void given_a_paused_node_then_the_shared_port_serves_and_faults_of_that_node_fail(
      @TempDir Path bin) throws Exception {
    Tool mqctl = CLUSTER.take();
    String shared = "http://127.0.0.1:" + mqctl.written("default").number("sharedPort");
    // On a busy machine, the signal may come long after the node has left the port.
    Path shell =
        Files.writeString(
            bin.resolve("sh"),
            """
            #!/bin/sh
            case $2 in "kill -STOP"*) mkdir "$0.delayed" && sleep 2 ;; esac
            exec /bin/sh "$@"
            """);
    assertTrue(shell.toFile().setExecutable(true));
    mqctl.shell(bin, "PATH=$PWD:$PATH mqctl pause n1").done();
    assertTrue(Files.exists(bin.resolve("sh.delayed")));
    for (int i = 0; i < 20; i++) {
      assertTrue(answers(shared), "connection " + i);
    }
    Ended slow = mqctl.run("fault add disk-slow all --delay 1ms");
    assertEquals(1, slow.status(), slow.toString());
    assertTrue(slow.err().contains("n1 did not inject it: paused."), slow.toString());
    mqctl.run("isolate n1").done();

    mqctl.run("resume n1").done();
    mqctl.run("pause n2 n3").done();
    waitFor("n1 shares the port again").until(() -> answers(shared));
  }

  /** Asks a node for its status over a new connection. */
  private static boolean answers(String url) {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest status =
          HttpRequest.newBuilder(URI.create(url + "/status"))
              .timeout(Duration.ofMinutes(2))
              .build();
      return client.send(status, BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException | InterruptedException e) {
      return false;
    }
  }

  @Test
  void a_node_that_does_not_start_is_shown_with_its_own_words() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 3 --name demo").done();
      mqctl.run("stop n2").done();
      Path data = mqctl.folder("demo").resolve("n2/data");
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.writeString(file, "no log of ours", StandardCharsets.UTF_8);
        }
      }

      Ended failed = mqctl.run("start n2");

      assertEquals(1, failed.status(), failed.toString());
      assertTrue(failed.err().contains("n2 exited during startup."), failed.toString());
      assertTrue(failed.err().contains("Its output:\n  "), failed.toString());
      Ended logs = mqctl.run("logs n2 -n 1");
      assertFalse(logs.done().isEmpty());
    }
  }

  @Test
  void a_mistyped_jvm_option_is_not_ignored() throws Exception {
    try (Tool mqctl = new Tool()) {
      Path file = mqctl.state().resolve("cluster.yaml");
      Files.writeString(file, "nodes: 1\njvm_options: [-XX:+NoSuchOption]\n");

      Ended failed = mqctl.run("cluster up -f " + file);

      assertEquals(1, failed.status(), failed.toString());
      assertTrue(failed.err().contains("Unrecognized VM option"), failed.toString());
    }
  }

  @Test
  void a_session_over_a_pipe_is_the_same_commands() throws Exception {
    Tool mqctl = CLUSTER.take();

    Ended session =
        mqctl.run(
            "topic create t\nput t 'a b' c\n# nothing\nget t -n 5\ntopic list -o json\n", "repl");

    assertEquals(
        "a b\nc\n[{\"topic\":\"t\",\"ready\":0,\"leased\":0,\"bytes\":0}]", session.done());
  }

  private static boolean isAlive(long pid) {
    return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent();
  }
}
