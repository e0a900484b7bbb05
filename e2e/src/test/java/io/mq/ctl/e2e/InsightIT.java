package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What the tool tells about a cluster in trouble, and about itself: on real nodes. */
@Timeout(600)
class InsightIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @Test
  void faults_are_reported_as_events_explained_and_lifted() throws Exception {
    Tool mqctl = CLUSTER.take();
    mqctl.run("topic create t").done();
    mqctl.run("put t one").done();

    String old = mqctl.run("select leader").done();
    mqctl.run("", "partition", "leader | rest").done();
    mqctl.run("wait leader 2m").done();
    String partition = "(?s).*The fault .partition (%s \\||.*\\| %1$s\").*".formatted(old);
    waitFor("the partition in the explanation")
        .untilAsserted(() -> {
          String explained = mqctl.run("explain").done();
          assertTrue(explained.matches(partition), explained);
        });
    mqctl.run("put t two").done();
    mqctl.run("heal").done();
    assertEquals("[]", mqctl.look("fault list -o json").done());

    waitFor("the events of all nodes")
        .untilAsserted(() -> {
          String events = mqctl.run("events").done();
          assertTrue(
              events.matches("(?s).*action +partition .*is elected leader.*action +heal.*"),
              events);
          assertTrue(mqctl.run("events --type fault").done().contains(" off: cleared"));
          String elected = mqctl.run("events --type role -o json -n 1000").done();
          assertTrue(elected.contains("\"role\":\"LEADER\""), elected);
        });

    mqctl.run("pause followers").done();
    waitFor("an answer of the last node")
        .untilAsserted(() -> {
          Ended hopeless = mqctl.run("explain");
          assertEquals(3, hopeless.status(), hopeless.toString());
          assertTrue(
              hopeless
                  .out()
                  .startsWith("No leader is possible: a majority is 2 of 3 voters, and 1"),
              hopeless.toString());
        });
    mqctl.run("resume all").done();
    mqctl.run("restart all").done();
    mqctl.run("wait leader 2m").done();
    assertEquals("one\ntwo", mqctl.run("get t -n 10").done());
  }

  @Test
  void up_starts_only_what_is_down() throws Exception {
    Tool mqctl = CLUSTER.take();
    List<Long> before = mqctl.pids("default");
    mqctl.run("kill n2").done();
    mqctl.run("cluster up --name default").done();
    List<Long> after = mqctl.pids("default");
    assertEquals(before.getFirst(), after.getFirst());
    assertNotEquals(before.get(1), after.get(1));
    assertEquals(before.getLast(), after.getLast());
  }

  @Test
  void an_interrupted_up_says_what_it_has_left_running() throws Exception {
    Tool mqctl = CLUSTER.take();
    mqctl.run("isolate all").done();
    mqctl.run("kill n1").done();
    Process up = mqctl.begin("cluster up --timeout 10m");
    waitFor("n1").until(() -> mqctl.run("status").out().contains("n1    up"));

    up.destroy();
    up.waitFor();

    String said = Files.readString(mqctl.state().resolve("begun-stderr"));
    assertTrue(said.contains("still running in cluster default: n1, n2, n3."), said);
    mqctl.run("heal").done();
  }

  @Test
  void a_wrong_expectation_stops_the_script_and_names_its_line(@TempDir Path folder)
      throws Exception {
    Tool mqctl = CLUSTER.take();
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
    Tool mqctl = CLUSTER.take();
    // This bench ends with its messages, however slow the nodes are. It also warms them up.
    String get = mqctl.run("bench get -d 2m --warmup 0s --batch 9 --prefill 3000 -o json").done();
    assertEquals(3000, Json.parse(get).number("messages"), get);

    Ended put = mqctl.run("bench put -c 8 -d 4s --warmup 1s --topic b -o json");
    JsonObject result = Json.parse(put.done());
    assertEquals("put", result.text("operation"));
    assertTrue(result.number("requests") > 0, put.toString());
    assertEquals(0, result.number("refused") + result.number("unknown"), put.toString());
    assertTrue(result.number("p50_us") <= result.number("p99_us"), put.toString());
    assertTrue(put.err().contains("(warm-up)"), put.toString());
    long stored = Json.parse(mqctl.run("topic show b -o json").done()).number("ready");
    assertTrue(stored > result.number("messages"), stored + " stored; " + put);
    assertEquals("b", mqctl.run("topic list -o json").done().replaceAll(".*\"topic\":\"|\".*", ""));
  }
}
