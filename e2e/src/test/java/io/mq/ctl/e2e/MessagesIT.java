package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What the everyday commands say about a real cluster. */
@Timeout(600)
class MessagesIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  private Tool mqctl;

  @BeforeEach
  void create_a_topic() throws Exception {
    mqctl = CLUSTER.take();
    mqctl.run("topic create orders").done();
  }

  private void assertSays(String command, int status, String said) {
    Ended ended = mqctl.run(command);
    assertEquals(said + "\n", ended.err(), command);
    assertEquals(status, ended.status(), command);
  }

  @Test
  void commands_name_only_the_nodes_that_they_change_and_say_what_is_left_to_do() {
    assertSays("-v start n2", 0, "n2 is already running.");
    assertSays("resume all", 0, "No node is paused.");
    assertSays("pause n2", 0, "Paused n2.");
    assertSays("pause n2", 0, "n2 is already paused.");
    assertSays("start n2", 0, "n2 is paused, not down; run mqctl resume n2.");
    assertSays(
        "heal",
        0,
        """
        Found no fault to clear.
        mqctl: n2 is still paused; run mqctl heal --all.\
        """);
    assertSays("kill n3", 0, "Killed n3.");
    assertSays("resume all", 0, "Resumed n2.");
    assertSays("resume n3", 1, "mqctl: n3 is down, not paused; run mqctl start n3.");
    assertSays("start all", 0, "Started n3.");
    assertSays("partition n2", 0, "Cut n2 | n1 n3 for 10m, or until mqctl heal.");
    mqctl.run("heal").done();
    mqctl.run("wait leader 2m").done();
  }

  @Test
  void a_mistyped_name_gets_the_one_that_was_meant() {
    assertSays("kill leder", 2, "mqctl: there is no node leder; did you mean leader?");
    assertSays("logs 2", 2, "mqctl: there is no node 2; did you mean n2?");
    assertSays(
        "cluster use defualt", 2, "mqctl: there is no cluster defualt; did you mean default?");
    assertSays("get ordrs --timeout 2m", 1, "mqctl: there is no topic ordrs; did you mean orders?");
    assertSays(
        "put jobs a --timeout 2m",
        1,
        "mqctl: there is no topic jobs; create it with mqctl topic create jobs.");
  }

  /** Those that have nothing more to print cannot learn it from a failed write. */
  @Test
  void commands_that_run_until_interrupted_end_with_their_reader() throws Exception {
    String pipelines =
        """
        for command in watch 'logs n1 -f' 'events -f' 'get orders --wait 1h' 'consume orders'; do
          { "$0" $command; echo "$command: $?" >&2; } | true
        done
        """;
    Ended ended =
        mqctl.runProgram(Path.of("/bin/sh"), "-c", pipelines, mqctl.launcher().toString());
    assertTrue(ended.err().startsWith("watch: 0\nlogs n1 -f: 0\nevents -f: 0\n"), ended.err());
    assertTrue(ended.err().contains("stay in the topic.\nget orders --wait 1h: 1\n"), ended.err());
    assertTrue(ended.err().endsWith("stay in the topic.\nconsume orders: 1\n"), ended.err());
  }

  @Test
  void a_chaos_run_starts_no_further_seed_for_a_reader_that_has_ended() throws Exception {
    String pipeline =
        "{ \"$0\" -q chaos run --faults none --duration 1s --seed 1..99; echo $? >&2; } | true";
    Ended ended = mqctl.runProgram(Path.of("/bin/sh"), "-c", pipeline, mqctl.launcher().toString());
    assertEquals("mqctl: stdout was closed; stopped before seed 2.\n5\n", ended.err());
  }

  @Test
  void unblock_opens_one_link_and_leaves_all_other_faults() {
    assertSays("block n2 n1", 0, "Blocked n1 <-> n2 for 10m, or until mqctl heal.");
    mqctl.run("isolate n1").done();
    mqctl.run("fault add delay --delay 1ms --from n2 --to n1").done();

    assertSays("unblock n1 n2", 0, "Unblocked n1 <-> n2.");

    List<String> left =
        mqctl
            .look("fault list -o tsv")
            .done()
            .lines()
            .skip(1)
            .map(row ->
                row.replaceAll("(n.)\t.*?\t(\\w+)\t[^\t]* (n.)( seed \\S+)?\t.*", "$1 $2 $3"))
            .toList();
    assertEquals(List.of("n1 block n3", "n2 delay n1", "n3 block n1"), left);
    assertSays("unblock n1 n2", 0, "Found no block on n1 <-> n2.");
    assertEquals(2, mqctl.run("block n1 n1").status());
  }

  @Test
  void a_file_or_all_of_the_input_is_one_message(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("order"), "one\r\n\ntwo");
    assertSays("put orders --file " + file, 0, "Put 1 message.");
    mqctl.run("three\nfour", "put", "orders", "--file", "-").done();

    assertEquals(2, mqctl.run("put orders also --file " + file).status());
    assertEquals(2, mqctl.run("put orders --file " + Files.write(file, new byte[] {-1})).status());
    assertEquals("one\r\n\ntwo", mqctl.run("get orders").done());
    assertEquals("three\nfour", mqctl.run("get orders -n 9").done());
  }
}
