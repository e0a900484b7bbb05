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
  void up_is_idempotent_and_all_killed_at_once_lose_nothing() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 2 --name demo").done();
      final List<Long> pids = mqctl.pids("demo");
      mqctl.run("topic create t").done();
      String lines =
          IntStream.rangeClosed(1, 50).mapToObj(i -> "m" + i + "\n").collect(Collectors.joining());
      mqctl.run(lines, "put", "t", "-", "--timeout", "1m").done();

      Ended again = mqctl.run("cluster up -n 2 --name demo -v");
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
  void given_a_paused_node_then_the_shared_port_serves_and_its_clock_cannot_jump(@TempDir Path bin)
      throws Exception {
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
    Ended jump = mqctl.run("fault add clock-jump all --by 1ms");
    assertEquals(1, jump.status(), jump.toString());
    assertTrue(jump.err().contains("n1 did not inject it: paused."), jump.toString());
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
      mqctl.run("cluster up -n 1 --name demo").done();
      mqctl.run("stop n1").done();
      Path data = mqctl.folder("demo").resolve("n1/data");
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.writeString(file, "no log of ours", StandardCharsets.UTF_8);
        }
      }

      Ended failed = mqctl.run("start n1");

      assertEquals(1, failed.status(), failed.toString());
      assertTrue(failed.err().contains("n1 exited during startup."), failed.toString());
      assertTrue(failed.err().contains("Its output:\n  "), failed.toString());
      Ended logs = mqctl.run("logs n1 -n 1");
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

  private static boolean isAlive(long pid) {
    return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent();
  }
}
