package io.mq.docs;

import static io.mq.docs.ExampleFolder.TUTORIAL;
import static io.mq.docs.ExampleFolder.find;
import static io.mq.docs.ExampleFolder.registersCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.words.report.JunitXml;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the README's example, the tutorial and the workflow, with faults that are aimed at their
 * bugs. {@link TutorialSoak} leaves them to chance, as a reader does.
 */
class TutorialIT {

  /** The payment service has charged the customer, but the shop never hears of it. */
  private static final String LOST_REPLY =
      """
      duration: 5m
      linger: 0s
      faults: [{kind: reset, nodes: n2, before: reply POST /charges, for: 0s}]
      """;

  @TempDir Path folder;

  @Test
  void the_tutorial_convicts_the_shop_and_ends_the_search_of_the_workflow() throws Exception {
    ExampleFolder shop = ExampleFolder.orders(folder);
    Files.writeString(folder.resolve("lost-reply.yaml"), LOST_REPLY);
    String command = find(TUTORIAL, "(?m)^\\$ (mqctl .* -- pytest)$").getFirst();
    String workflow =
        find("docs/testing/ci.md", "(?s)run: >\\s+(mqctl .*? -- pytest)")
            .getFirst()
            .replaceAll("\\s+", " ");
    String options = workflow.replaceAll(".* (--budget \\S+) .* (--junit \\S+) .*", "$1 $2");

    // A short timeout could expire on a busy machine without any fault.
    shop.run(
        4,
        "PAYMENT_TIMEOUT=20 "
            + command.replace(" -- ", " --schedule lost-reply.yaml " + options + " -- "));

    Path junit = folder.resolve("runs/junit.xml");
    assertEquals(List.of("failure VIOLATION"), JunitXml.results(junit));
    String text = JunitXml.read(junit).getFirst().text();
    assertTrue(text.contains("assert not charged_twice"), text);
    assertTrue(text.endsWith("/report.html"), text);
  }

  @Test
  void the_short_search_of_the_tutorial_convicts_the_shop() throws Exception {
    // Unlike a pause, a reset doubles each charge that it meets, without a short timeout.
    String command =
        ExampleFolder.searchCommand().replace("n2:pause", "n2:reset --for 9s --test-timeout 2m");

    String output = ExampleFolder.orders(folder).run(4, "PAYMENT_TIMEOUT=20 " + command);

    assertTrue(output.contains("charged twice"), output);
  }

  @Test
  void the_fixed_shop_passes_two_seeds_side_by_side() throws Exception {
    Files.writeString(folder.resolve("lost-reply.yaml"), LOST_REPLY);

    String output =
        ExampleFolder.orders(folder)
            .run(
                0,
                "IDEMPOTENT=1 mqctl chaos run -f cluster.yaml --schedule lost-reply.yaml"
                    + " --seed 1..2 --jobs 2 --junit junit.xml -- pytest");

    assertEquals(List.of("pass", "pass"), JunitXml.results(folder.resolve("junit.xml")));
    assertTrue(output.contains("seed 2: Starting a temporary cluster"), output);
    assertTrue(output.endsWith("Ran 2 seeds: 2 OK.\n"), output);
  }

  @Test
  void the_registers_are_convicted_while_their_cache_answers_for_the_leader() throws Exception {
    Files.writeString(
        folder.resolve("cut.yaml"),
        """
        duration: 4m
        linger: 0s
        faults: [{kind: partition, nodes: n1 | rest, until: acknowledged >= 150, for: 3m}]
        """);

    String output =
        ExampleFolder.registers(folder)
            .run(4, "mqctl chaos run -f cluster.yaml --schedule cut.yaml -c 12 --rate 30");

    assertTrue(output.contains("VIOLATION A read missed an earlier write"), output);
  }

  @Test
  void the_command_of_the_readme_acquits_the_registers_without_their_cache() throws Exception {
    ExampleFolder.registers(folder).run(0, "NO_CACHE=1 " + registersCommand());
  }
}
