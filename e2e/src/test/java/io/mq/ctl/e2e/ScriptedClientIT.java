package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import org.junit.jupiter.api.Test;

/** What the client and the conditions tell a person who breaks a cluster from a script or shell. */
class ScriptedClientIT {

  /** Starts three nodes that hold elections only when they are told to, and makes n1 the leader. */
  private static void start(Tool mqctl) {
    mqctl.run("cluster up -n 3 --election-timeout 1m --no-wait").done();
    mqctl.run("elect n1").done();
    mqctl.run("wait leader 1m").done();
    mqctl.run("topic create t --timeout 1m").done();
  }

  @Test
  void the_client_shows_its_way_to_a_new_leader_and_knows_when_nothing_was_stored()
      throws Exception {
    try (Tool mqctl = new Tool()) {
      start(mqctl);

      Ended moved =
          mqctl.run("put t a\ntransfer-leader n2 --timeout 1m\nput -v t b\nget -v t\n", "repl");

      assertEquals("a", moved.done());
      assertTrue(moved.err().contains("n1: find the leader: redirect to n2\n"), moved.err());
      assertTrue(moved.err().matches("(?s).*n2: put: done, term 2, index \\d+\n.*"), moved.err());
      assertTrue(moved.err().matches("(?s).*n2: lease: done, term 2, index \\d+\n.*"), moved.err());
      assertTrue(moved.err().contains("Moved from n1 to the new leader n2.\n"), moved.err());

      mqctl
          .run("put t c\nkill n2 n3\nrepeat 2 expect exit 3 put t d --timeout 1s\n", "run", "-")
          .done();
    }
  }

  @Test
  void a_check_about_a_dead_node_passes_in_no_form() throws Exception {
    try (Tool mqctl = new Tool()) {
      start(mqctl);
      mqctl.run("kill n3").done();
      mqctl.run("", "put", "t", "first", "a & b").done();
      mqctl.run("", "when", "has(n1, 'a & b')", "--timeout", "1m").done();

      assertEquals(5, mqctl.run("", "when", "not lag(n3) > 0", "--timeout", "100ms").status());
      assertEquals(
          1, mqctl.run("expect fail when has(n3,x) --timeout 100ms\n", "run", "-").status());
      // A live node that is slow to answer counts as unknown too.
      waitFor("an answer of n1")
          .untilAsserted(
              () -> mqctl.run("expect fail when has(n1,x) --timeout 100ms\n", "run", "-").done());
    }
  }

  @Test
  void a_put_that_is_not_confirmed_is_an_ordinary_failure() throws Exception {
    try (Tool mqctl = new Tool()) {
      start(mqctl);
      mqctl.run("kill n2 n3").done();

      Ended put = mqctl.run("put -v t a --node n1 --timeout 1s");

      assertTrue(put.err().contains("the put was not confirmed"), put.err());
      assertFalse(put.err().contains("\tat "), put.err());
      mqctl.run("expect fail when up(n1) put t b --node n1 --timeout 1s\n", "run", "-").done();
    }
  }

  @Test
  void the_format_of_a_shell_applies_to_its_commands_but_not_to_what_keywords_read()
      throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 1").done();
      mqctl.run("topic create t").done();

      String printed = mqctl.run("put t a\nexpect a get t\n", "-o", "json").done();

      assertEquals("{\"topic\":\"t\",\"count\":1}", printed.replaceAll("\\s", ""));
    }
  }
}
