package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.words.report.JunitXml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's example, the tutorial and the workflow in a copy of examples/orders. */
class TutorialIT {

  private static final Path ROOT = Path.of(System.getProperty("mq.home", "..")).toAbsolutePath();
  private static final Path EXAMPLE = ROOT.resolve("examples/orders");
  private static final String TUTORIAL = "docs/start/tutorial.md";
  private static final String COMMAND = "(?m)^\\$ (.*)";

  @TempDir Path folder;

  @BeforeEach
  void copy_the_example() throws IOException {
    RequiredProgram.find("pytest");
    for (String name : List.of("cluster.yaml", "shop.py", "test_orders.py")) {
      Files.copy(EXAMPLE.resolve(name), folder.resolve(name));
    }
  }

  @Test
  void the_tutorial_convicts_the_shop_and_ends_the_search_of_the_workflow() throws Exception {
    String command = find("docs/start/tutorial.md", "(?m)^\\$ (mqctl .* -- pytest)$").getFirst();
    String workflow =
        find("docs/testing/ci.md", "(?s)run: >\\s+(mqctl .*? -- pytest)")
            .getFirst()
            .replaceAll("\\s+", " ");
    String options = workflow.replaceAll(".* (--budget \\S+) .* (--junit \\S+) .*", "$1 $2");

    // A shorter timeout could expire on a busy machine without any fault.
    run(4, "PAYMENT_TIMEOUT=1 " + command.replace(" -- ", " " + options + " -- "));

    JunitXml last = JunitXml.read(folder.resolve("runs/junit.xml")).getLast();
    assertEquals("failure VIOLATION", last.result());
    assertTrue(last.text().contains("assert not charged_twice"), last.text());
    assertTrue(last.text().endsWith("/report.html"), last.text());
  }

  @Test
  void the_short_search_of_the_tutorial_convicts_the_shop() throws Exception {
    String command = find(TUTORIAL, "(?m)^(mqctl -q chaos search .*)").getFirst();

    // Shorter times could expire on a busy machine without any fault.
    assertTrue(run(4, "PAYMENT_TIMEOUT=2 " + command).contains("charged twice"));
  }

  @Test
  void the_fixed_shop_passes_two_seeds_side_by_side() throws Exception {
    // A pause, because a network fault may meet no traffic in so short a run.
    Files.writeString(
        folder.resolve("pause.yaml"),
        "{duration: 3s, faults: [{at: 500ms, kind: pause, nodes: n2, for: 2s}]}");

    String output =
        run(
            0,
            "IDEMPOTENT=1 mqctl chaos run -f cluster.yaml --schedule pause.yaml --seed 1..2"
                + " --jobs 2 --junit junit.xml -- pytest");

    assertEquals(List.of("pass", "pass"), JunitXml.results(folder.resolve("junit.xml")));
    assertTrue(output.contains("seed 2: Starting a temporary cluster"), output);
    assertTrue(output.endsWith("Ran 2 seeds: 2 OK.\n"), output);
  }

  @Test
  void the_readme_convicts_the_registers_with_their_cache_and_acquits_them_without()
      throws Exception {
    Path registers = ROOT.resolve("examples/registers");
    for (String name : List.of("server.py", "client.py")) {
      Files.copy(registers.resolve(name), folder.resolve(name));
    }
    String cluster = find("README.md", "(?s)```yaml\n(.*?)```").getFirst();
    Files.writeString(folder.resolve("cluster.yaml"), cluster);
    String command = find("README.md", "(?s)```sh\n(mqctl chaos run .*?)\n```").getFirst();

    run(4, command);
    run(0, "NO_CACHE=1 " + command);
  }

  @Test
  @Tag("soak")
  @Tag("long")
  void the_tutorial_convicts_the_shop_shrinks_the_run_and_acquits_the_fix() throws Exception {
    List<String> commands = find(TUTORIAL, COMMAND);
    assertEquals(3, commands.size());

    run(4, commands.get(0));
    String log = Files.readString(folder.resolve("runs/latest/logs/n1.log"));
    assertTrue(log.contains("failed: TimeoutError"), log);

    String shrunk = run(0, commands.get(1));
    assertTrue(shrunk.matches("(?s).*FAULTS LEFT +1\n.*"), shrunk);

    run(0, commands.get(2));
    assertEquals(
        Collections.nCopies(10, "pass"), JunitXml.results(folder.resolve("runs/junit.xml")));
  }

  private static List<String> find(String page, String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(ROOT.resolve(page)))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  private String run(int exitCode, String command) throws Exception {
    Path log = folder.resolve("output");
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", "exec env " + command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    // pytest collects from all other folders, and may not enter those of a sandbox.
    shell.environment().put("XDG_STATE_HOME", folder.resolve(".state").toString());
    shell.environment().put("PATH", ROOT.resolve("mqctl/bin") + ":" + System.getenv("PATH"));
    Process process = shell.start();
    try {
      assertTrue(process.waitFor(15, TimeUnit.MINUTES), command + " does not end");
    } finally {
      process.destroy();
    }
    String output = Files.readString(log);
    assertEquals(exitCode, process.exitValue(), command + "\n" + output);
    return output;
  }
}
