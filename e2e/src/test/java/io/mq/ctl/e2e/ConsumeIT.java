package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    return Files.readString(mqctl.state().resolve("begun-stdout"));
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
  void given_a_reader_that_dies_then_what_it_has_not_read_stays() throws Exception {
    mqctl.run(lines(300), "put", "t", "-").done();

    // The shell's read takes no byte beyond its line. The last reader takes a part of a document.
    Ended pipes =
        mqctl.shell(
            folder,
            """
            mqctl consume t | { for i in 1 2 3 4; do read line; echo $line; done; sleep 0.2; }
            mqctl get t -n 200 | { read line; echo $line; sleep 0.2; }
            mqctl get t -n 200 -o json | { dd bs=1 count=20 > /dev/null 2>&1; sleep 0.2; }
            """);

    assertEquals(lines(5), pipes.out());
    assertEquals(
        "mqctl: stdout was closed; the messages that were not read from it stay in the topic.\n"
            .repeat(3),
        pipes.err());
    assertEquals(lines(300), lines(5) + mqctl.shell(folder, "mqctl get t -n 300 | cat").out());
    assertEquals(1, mqctl.run("get t").status());
  }

  @Test
  void given_a_socket_as_stdout_then_what_its_reader_has_not_read_stays() throws Exception {
    mqctl.run(lines(300), "put", "t", "-").done();
    // The pipes of Node.js and ksh are such sockets.
    Files.writeString(
        folder.resolve("reader.py"),
        """
        import socket, subprocess, sys
        ours, theirs = socket.socketpair()
        child = subprocess.Popen(["mqctl", *sys.argv[2:]], stdout=theirs)
        theirs.close()
        print(ours.recv(int(sys.argv[1]), socket.MSG_WAITALL).decode(), end="")
        ours.recv(1, socket.MSG_PEEK)
        ours.close()
        child.wait()
        """);

    Ended dying = mqctl.shell(folder, "python3 reader.py 2 consume t");
    Ended rest = mqctl.shell(folder, "python3 reader.py 9999 get t -n 300");

    assertEquals(lines(300), dying.out() + rest.out());
    assertEquals("", rest.err());
    assertEquals(1, mqctl.run("get t").status());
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
  void given_a_reader_slower_than_the_lease_then_no_other_gets_its_message() throws Exception {
    String largerThanThePipe = "x".repeat(200_000);
    mqctl.run(largerThanThePipe, "put", "t", "-").done();

    Ended pipe =
        mqctl.shell(
            folder,
            """
            mqctl consume t -n 1 --lease 2s | {
              dd bs=1 count=1 2> /dev/null; mqctl get t --wait 4s >&2; cat
            }
            """);

    assertEquals("mqctl: topic t is empty.\n", pipe.err());
    assertEquals(largerThanThePipe, pipe.done());
    assertEquals(1, mqctl.run("get t").status());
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
  void given_a_command_that_runs_longer_than_its_lease_then_no_other_gets_the_message()
      throws Exception {
    mqctl.run("put t hello").done();
    Path script = script("touch started", "until [ -e go ]; do sleep 0.1; done", "cat");
    Process consumer = mqctl.begin("consume t -n 1 --lease 2s --exec " + script);
    Path started = folder.resolve("started");
    waitFor("the command runs").until(() -> Files.exists(started));

    assertEquals(1, mqctl.run("get t --wait 6s").status());
    Files.createFile(folder.resolve("go"));

    assertEquals("hello", printed(consumer));
    assertEquals(1, mqctl.run("get t").status());
  }

  @Test
  void given_an_interrupt_then_the_current_command_finishes_and_the_rest_stays() throws Exception {
    mqctl.run(lines(2), "put", "t", "-").done();
    Path script = script("touch started", "until [ -e go ]; do sleep 0.1; done", "cat");
    Process consumer = mqctl.begin("consume t --exec " + script);
    Path started = folder.resolve("started");
    waitFor("the command runs").until(() -> Files.exists(started));

    new ProcessBuilder("sh", "-c", "kill -INT " + consumer.pid()).start().waitFor();
    Files.createFile(folder.resolve("go"));

    assertEquals("1", printed(consumer));
    assertEquals("2", mqctl.run("get t -n 10").done());
  }
}
