package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Waits;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs each command that mqctl suggests, in the state in which it was suggested. */
class AdviceIT {

  /** Finds a suggested command in a sentence, without the words that follow it. */
  private static final Pattern COMMAND =
      Pattern.compile("\\bmqctl ([a-z].*?)(?=[,;.](\\s|$)| (clears|shows|starts|first|again)\\b)");

  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    mqctl = Tool.embedded();
  }

  @AfterEach
  void close() throws IOException {
    mqctl.close();
  }

  private void follow(Tool.Ended ended) {
    String said = ended.out() + ended.err();
    List<String> commands = COMMAND.matcher(said).results().map(it -> it.group(1)).toList();
    assertFalse(commands.isEmpty(), "no advice: " + ended);
    assertFalse(said.contains("backup"), said);
    for (String command : commands) {
      Tool.Ended followed = mqctl.run(command);
      if (command.startsWith("explain")) {
        follow(followed);
      } else {
        assertEquals(0, followed.status(), command + ", from " + ended + followed);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          kill majority;                    explain
          kill all;                         put t a --timeout 300ms
          pause majority;                   wait leader 300ms
          isolate all;                      get t --timeout 300ms
          block n1 n2 & pause n1 & kill n3; explain
          block n1 n2 & pause n1;           heal
          pause n2;                         start n2
          kill n2;                          resume n2
          status;                           put orders a
          status;                           put shop/1 a
          """)
  void following_the_advice_repairs_the_cluster(String faults, String line) {
    mqctl.run("cluster up -n 3").done();
    for (String fault : faults.split(" & ", -1)) {
      mqctl.run(fault).done();
    }
    if (faults.matches(".* (majority|all)")) {
      Waits.waitFor("the loss of the leader").until(() -> mqctl.run("status").status() == 3);
    }

    follow(mqctl.run(line));

    Waits.waitFor("a cluster that needs no advice")
        .untilAsserted(() -> assertFalse(mqctl.run("explain").done().contains("mqctl")));
  }

  @Test
  void advice_about_a_cluster_that_is_not_the_selected_one_names_it() {
    mqctl.upWithoutTimeouts(1);
    mqctl.run("cluster up -n 1 --name other").done();
    mqctl.run("cluster use default").done();

    follow(mqctl.run("put orders a --cluster other"));
    mqctl.run("pause n1 --cluster other").done();
    follow(mqctl.run("put orders a --cluster other --timeout 300ms"));

    mqctl.run("put orders a --cluster other --timeout 1m").done();
    assertFalse(mqctl.run("topic list").done().contains("orders"));

    mqctl.run("wipe n1 --cluster other").done();
    String rescue = mqctl.run("explain --cluster other").out();
    assertTrue(rescue.contains("backup --offline FILE --cluster other"), rescue);
    assertFalse(rescue.contains("mqctl start") || rescue.contains("mqctl node"), rescue);
  }

  @Test
  void a_wiped_node_is_told_to_rejoin_and_not_to_start() {
    mqctl.upWithoutTimeouts(3);
    mqctl.run("wipe follower").done();

    follow(mqctl.run("explain"));

    mqctl.awaitVoters(3);
  }
}
