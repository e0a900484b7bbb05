package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Every file below {@code examples} does what it says. */
class ExamplesIT {

  private static final Pattern PORT = Pattern.compile("(port\"?: *)([0-9]+)");

  @TempDir Path temporary;

  @Test
  void every_cluster_file_is_accepted() throws IOException {
    List<Path> files = clusterFiles().toList();
    assertTrue(files.size() >= 2, files.toString());
    try (Tool mqctl = new Tool()) {
      for (Path file : files) {
        mqctl
            .run("", "cluster", "up", "--dry-run", "-f", onFreePorts(file, temporary).toString())
            .done();
      }
    }
  }

  static Stream<Path> clusterFiles() throws IOException {
    return files("clusters", "")
        .filter(file -> OS.LINUX.isCurrentOs() || !file.endsWith("sandbox.yaml"));
  }

  /** Ports that a file names may be taken on the machine that runs this. */
  static Path onFreePorts(Path file, Path folder) throws IOException {
    String text = Files.readString(file);
    Matcher ports = PORT.matcher(text);
    Iterator<Integer> free = RealCluster.freePorts((int) ports.results().count()).iterator();
    String changed = ports.replaceAll(found -> found.group(1) + free.next());
    return Files.writeString(folder.resolve(file.getFileName()), changed);
  }

  @Test
  void every_demo_runs_to_its_end_one_after_the_other() throws Exception {
    List<Path> demos = files("demos", ".mq").toList();
    assertTrue(demos.size() >= 2, demos.toString());
    try (Tool mqctl = new Tool()) {
      for (Path demo : demos) {
        String name = demo.getFileName().toString().replace(".mq", "");
        assertTrue(mqctl.run("demo").done().contains(name));
        // One of them runs as the ordinary script that it also is.
        boolean isScript = name.equals("failover");
        String shown =
            isScript
                ? onTerminal(mqctl, "run", demo.toString())
                : onTerminal(mqctl, "demo", name, "--step");
        assertEquals(isScript, shown.contains("\nok: ") && shown.contains("\nPASSED: "), shown);
        assertFalse(shown.contains("{old}"), "it names the nodes: " + shown);
        assertTrue(!name.equals("figure8") || shown.contains("*(t3 put bread)"), shown);
        assertTrue(!name.equals("partition") || shown.contains("*(t1 put kiwis)"), shown);
      }
      assertFalse(mqctl.run("q\n", "demo", "pause", "--step").done().contains("NODE"));
      assertEquals(1, mqctl.run("cluster list").done().lines().count(), "no cluster is left");
    }
  }

  @Test
  void the_scripts_that_check_raft_pass() throws Exception {
    List<Path> scripts = files("scripts", ".mq").toList();
    assertEquals(2, scripts.size(), scripts.toString());
    try (Tool mqctl = Tool.embedded()) {
      for (Path script : scripts) {
        mqctl.run("", "run", script.toString()).done();
      }
    }
  }

  /** Returns what a command shows on a terminal, into which it must fit. Presses Enter for it. */
  private static String onTerminal(Tool mqctl, String... words) throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("-c", "yes '' | \"$0\" \"$@\"", mqctl.launcher().toString()));
    arguments.addAll(List.of(words));
    try (Screen screen =
        new Screen(
            Map.of("XDG_STATE_HOME", mqctl.state().toString()),
            Path.of("/bin/sh"),
            arguments.toArray(String[]::new))) {
      assertEquals(0, screen.awaitExitOfScript(), screen.transcript());
      assertEquals(List.of(), screen.overlongLines());
      return screen.transcript();
    }
  }

  private static Stream<Path> files(String folder, String ending) throws IOException {
    try (Stream<Path> files = Files.list(Tool.root().resolve("examples").resolve(folder))) {
      return files.filter(file -> file.toString().endsWith(ending)).sorted().toList().stream();
    }
  }
}
