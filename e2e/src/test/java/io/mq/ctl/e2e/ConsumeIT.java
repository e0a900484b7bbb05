package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Commands that wait for messages, with real nodes. */
class ConsumeIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  private static final String UNTIL_GO = "until [ -e go ]; do sleep 0.1; done";

  private Tool mqctl;

  @TempDir private Path folder;

  @BeforeEach
  void createTopic() throws IOException {
    mqctl = CLUSTER.take();
    mqctl.run("topic create t").done();
  }

  /** Writes a shell script and returns its path, which contains no spaces. */
  private Path script(String... lines) throws IOException {
    Path script = folder.resolve("script");
    Files.writeString(script, "#!/bin/sh\ncd " + folder + "\n" + String.join("\n", lines));
    assertTrue(script.toFile().setExecutable(true));
    return script;
  }

  private String printed(Process process) throws Exception {
    assertTrue(process.waitFor(100, TimeUnit.SECONDS), "mqctl does not exit");
    return begun("stdout");
  }

  private String begun(String stream) throws IOException {
    return Files.readString(mqctl.state().resolve("begun-" + stream));
  }

  private static String lines(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> i + "\n").collect(Collectors.joining());
  }

  @Test
  void given_a_waiting_get_when_the_leader_is_killed_then_it_gets_the_next_message()
      throws Exception {
    Process get = mqctl.begin("get t --wait 90s");
    mqctl.run("kill-leader").done();

    mqctl.run("put t hello").done();

    assertEquals("hello\n", printed(get));
  }

  @Test
  void given_no_message_then_get_ends_after_the_wait() throws Exception {
    Ended get = mqctl.run("get t --wait 1s");

    assertEquals("mqctl: topic t is empty.\n", get.err());
    assertEquals(1, get.status());
  }

  @Test
  void given_a_consumer_when_the_leader_is_killed_then_each_message_is_processed_once()
      throws Exception {
    Process consumer = mqctl.begin("consume t -n 60 --exec " + script("cat", "echo"));
    mqctl.run(lines(30), "put", "t", "-").done();
    mqctl.run("kill-leader").done();
    mqctl.run(lines(30), "put", "t", "-").done();

    assertEquals(lines(30) + lines(30), printed(consumer));
    assertEquals(1, mqctl.run("get t").status());
  }

  @Test
  void given_a_tcp_socket_as_stdout_then_get_refuses_to_guess_what_was_read() throws Exception {
    mqctl.run("put t hello").done();
    try (ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String get = "bash -c 'mqctl get t > /dev/tcp/127.0.0.1/" + deaf.getLocalPort() + "'";

      Ended refused = mqctl.shell(folder, get);

      assertTrue(refused.err().contains("does not tell what its reader has taken"), refused.err());
      assertEquals(2, refused.status());
    }
    assertEquals("hello", mqctl.run("get t").done());
  }

  @Test
  void given_a_blank_command_then_consume_removes_nothing() {
    mqctl.run("put t hello").done();

    assertEquals(2, mqctl.run("", "consume", "t", "-n", "1", "--exec", "").status());
    assertEquals(2, mqctl.run("", "consume", "t", "-n", "1", "--exec", " \n").status());

    assertEquals("hello", mqctl.run("get t").done());
  }

  @Test
  void given_a_job_that_always_fails_then_those_behind_it_run() {
    mqctl.run("put t bad good-1 good-2").done();

    Ended consumer = mqctl.run("", "consume", "t", "-n", "2", "--exec", "grep good");

    assertEquals("good-1\ngood-2", consumer.done());
  }

  @Test
  void given_an_outage_then_consume_says_so_long_before_its_timeout() throws Exception {
    Process consumer = mqctl.begin("consume t -n 2 --timeout 1h");
    mqctl.run("put t before").done();
    waitFor("the first message").until(() -> begun("stdout").equals("before\n"));
    waitFor("its removal")
        .until(() -> mqctl.run("topic show t -o json").out().contains("\"leased\":0"));

    mqctl.run("pause all").done();
    waitFor("a warning").until(() -> begun("stderr").contains("retrying"));
    mqctl.run("resume all").done();
    mqctl.run("put t after --timeout 2m").done();

    assertEquals("before\nafter\n", printed(consumer));
    assertTrue(begun("stderr").contains("mqctl: the cluster answers again.\n"), begun("stderr"));
  }

  @Test
  void given_an_attribute_twice_then_put_drops_neither_value() {
    Ended put = mqctl.run("put t hello --attribute to=ann --attribute to=bob");

    assertEquals("mqctl: --attribute to is repeated; give each name once.\n", put.err());
    assertEquals(2, put.status());
  }

  @Test
  void given_a_key_that_running_nodes_would_not_get_then_cluster_up_fails() throws Exception {
    Ended up = mqctl.shell(folder, "MQ_SQS_CREDENTIALS=any:secret mqctl cluster up");

    assertTrue(up.err().contains("would not get MQ_SQS_CREDENTIALS"), up.toString());
    assertEquals(2, up.status());
  }

  @Test
  void given_a_reader_that_waits_then_mqctl_says_so_and_extends_the_lease() throws Exception {
    String largerThanThePipe = "x".repeat(200_000);
    mqctl.run(largerThanThePipe, "put", "t", "-").done();
    String pipeline = "mqctl consume t -n 1 2> said | { " + UNTIL_GO + "; cat; }";
    FutureTask<Ended> pipe = new FutureTask<>(() -> mqctl.shell(folder, pipeline));
    Thread.ofPlatform().daemon().start(pipe);

    try {
      awaitExtensions(1);
    } finally {
      Files.createFile(folder.resolve("go"));
    }

    assertEquals(largerThanThePipe, pipe.get().done());
    String said = Files.readString(folder.resolve("said"));
    assertTrue(said.contains("mqctl: waiting for the reader of stdout"), said);
    assertEquals(1, mqctl.run("get t").status());
  }

  /** Reads the log, because a short lease would expire whenever the machine is busy. */
  private void awaitExtensions(int count) {
    waitFor(count + " extensions since the put")
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> mqctl.run("entries -n 50").out(),
            log -> {
              int put = log.lastIndexOf(" put ");
              return put >= 0
                  && log.substring(put).lines().filter(it -> it.contains(" extend")).count()
                      >= count;
            });
    assertEquals("mqctl: topic t is empty.\n", mqctl.run("get t").err());
  }

  @Test
  void given_a_restart_of_the_cluster_then_it_ends_when_there_is_a_leader() {
    mqctl.run("cluster restart").done();

    // A node that has just started may be too slow for one reading.
    waitFor("an answer of each node")
        .until(() -> mqctl.run("status"), it -> !it.out().contains("silent"))
        .done();
  }

  @Test
  void given_a_line_that_is_refused_then_put_stops_there_and_says_how_far_it_came() {
    String tooLarge = "x".repeat(2 << 20) + "\n";

    Ended put = mqctl.run(lines(40) + tooLarge + lines(5), "put", "t", "-", "--attribute", "a=b");

    assertTrue(put.err().contains("put 40 messages before the failure"), put.toString());
    assertEquals(lines(40), mqctl.run("get t -n 100").out());
  }

  @Test
  void given_a_command_that_fails_then_it_gets_the_message_again() throws Exception {
    mqctl.run("put t hello").done();
    Path script = script("if [ -e failed ]; then cat; else touch failed; exit 3; fi");

    Ended consumer = mqctl.run("consume t -n 1 --exec " + script);

    assertEquals("hello", consumer.done());
    assertEquals(
        "mqctl: the command failed with exit code 3; returned the message.\n", consumer.err());
  }

  @Test
  void given_a_command_that_runs_long_then_its_lease_is_extended() throws Exception {
    mqctl.run("put t hello").done();
    Path script = script(UNTIL_GO, "cat");
    FutureTask<Ended> consumer =
        new FutureTask<>(() -> mqctl.run("consume t -n 1 --exec " + script));
    Thread.ofPlatform().daemon().start(consumer);

    try {
      awaitExtensions(2); // The first reports the start of the command.
    } finally {
      Files.createFile(folder.resolve("go"));
    }

    assertEquals("hello", consumer.get().done());
    assertEquals(1, mqctl.run("get t").status());
  }

  @Test
  void given_an_interrupt_then_the_current_command_finishes_and_the_rest_stays() throws Exception {
    mqctl.run(lines(2), "put", "t", "-").done();
    Path script = script("touch started", UNTIL_GO, "cat");
    Process consumer = mqctl.begin("consume t --exec " + script);
    Path started = folder.resolve("started");
    waitFor("the command runs").until(() -> Files.exists(started));

    new ProcessBuilder("sh", "-c", "kill -INT " + consumer.pid()).start().waitFor();
    Files.createFile(folder.resolve("go"));

    assertEquals("1", printed(consumer));
    assertEquals("2", mqctl.run("get t -n 10").done());
  }
}
