package io.mq.ctl.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real launchers in a checkout whose Maven copies the source and whose java prints it. */
class LauncherIT {

  private static final String SOURCE = "shared/src/main/Source.java";
  private static final String FIRST_COMPILER_ONLY = "-XX:TieredStopAtLevel=1";

  @TempDir private Path folder;
  private Path checkout;

  @BeforeEach
  void checkOut() throws IOException {
    checkout = folder.resolve("my checkout");
    for (String script : List.of("mqctl/bin/mqctl", "mqnode/bin/mqnode", "shared/bin/launch.sh")) {
      write(script, Files.readString(Path.of("..", script)));
    }
    write("pom.xml", "");
    write(SOURCE, "first version\n");
    write("jdk/release", "JAVA_VERSION=\"25\"\n");
    write(
        "jdk/bin/java",
        """
        #!/bin/sh
        echo "$*"
        [ "$1" != -XshowSettings:properties ] || exec echo "    java.home = ${0%/bin/java}" >&2
        echo "for nodes: $MQ_JAVA_HOME"
        until [ "$1" = -jar ]; do shift; done
        cat "$2" "${2%/*}/lib/library.jar"
        """);
    write(
        "tools/mvn",
        """
        #!/bin/sh
        for word; do case $word in -Dstage=*) stage=${word#*=} ;; esac; done
        for name in mqnode mqctl; do
          mkdir -p "$stage/$name/target/lib"
          tee "$stage/$name/target/$name.jar" < %1$s > "$stage/$name/target/lib/library.jar"
          ! grep broken %1$s || exit 1
        done
        """
            .formatted(SOURCE));
    write("scripts/train", "#!/bin/sh\n");
  }

  @Test
  void after_a_pull_it_builds_once_and_runs_the_new_version() throws Exception {
    assertTrue(launch("mqctl", Map.of()).endsWith("first version\n"));

    pull("second version\n");
    String first = launch("mqctl", Map.of());
    assertTrue(first.contains("the sources have changed"), first);
    assertTrue(first.endsWith("second version\n"), first);

    assertFalse(launch("mqctl", Map.of()).contains("building"));
    assertFalse(launch("mqnode", Map.of()).contains("building"));
  }

  @Test
  void a_build_that_fails_leaves_the_previous_one_in_use_until_the_sources_are_mended()
      throws Exception {
    launch("mqctl", Map.of());

    pull("broken version\n");
    String first = launch("mqctl", Map.of());
    assertTrue(first.contains("broken version"), "shows what Maven printed: " + first);
    for (String name : List.of("mqctl", "mqnode")) {
      String later = launch(name, Map.of());
      assertTrue(later.contains("running the previous build"), later);
      assertFalse(later.contains("building"), later);
      assertTrue(later.endsWith("first version\nfirst version\n"), later);
    }

    pull("third version\n");
    String mended = launch("mqctl", Map.of());
    assertTrue(mended.endsWith("third version\nthird version\n"), mended);
    assertFalse(mended.contains("previous"), mended);
  }

  @Test
  void wherever_an_update_is_killed_the_next_start_runs_one_whole_build() throws Exception {
    launch("mqctl", Map.of());
    // Each of these kills the launcher when it is the last of $STEPS steps that change files.
    for (String program : List.of("mv", "rm", "cp")) {
      write(
          "tools/" + program,
          """
          #!/bin/sh
          PATH=${PATH#*:} %s "$@" || exit
          [ -n "$STEPS" ] || exit 0
          echo >> "${0%%/*}/steps"
          [ "$(wc -l < "${0%%/*}/steps")" -lt "$STEPS" ] || kill -9 $PPID
          """
              .formatted(program));
    }
    String old = "first version\n";
    boolean wasKilled = true;
    int steps = 0;
    while (wasKilled) {
      String next = "version " + ++steps + "\n";
      pull(next);
      Files.deleteIfExists(checkout.resolve("tools/steps"));
      wasKilled = start("mqctl", Map.of("STEPS", "" + steps)).waitFor() != 0;

      // A further build would hide what the kill has left.
      Map<String, String> noBuild = Map.of("MQ_BUILT", checkout.toRealPath().toString());
      String version = launch("mqctl", noBuild).endsWith(next + next) ? next : old;
      for (String name : List.of("mqctl", "mqnode")) {
        String output = launch(name, noBuild);
        assertTrue(output.endsWith(version + version), "after " + steps + " steps: " + output);
      }
      old = version;
    }
    assertTrue(steps > 10, "an update has only " + steps + " steps");
  }

  @Test
  void it_finds_the_jdk_behind_a_shim_and_names_it_for_the_nodes() throws Exception {
    write("tools/java", "#!/bin/sh\nexec '%s/jdk/bin/java' \"$@\"\n".formatted(checkout));
    // Hides the JDKs of this machine.
    String script = Files.readString(checkout.resolve("shared/bin/launch.sh"));
    write("shared/bin/launch.sh", script.replace("try_jdk \"$candidate\"", "false"));

    String output = launch("mqctl", Map.of("MQ_JAVA_HOME", ""));

    assertTrue(output.contains("for nodes: " + checkout.resolve("jdk") + "\n"), output);
  }

  @Test
  void a_node_that_mqctl_starts_does_not_wait_for_a_build() throws Exception {
    launch("mqctl", Map.of());
    pull("second version\n");

    Map<String, String> inherited = Map.of("MQ_BUILT", checkout.toRealPath().toString());
    assertTrue(launch("mqnode", inherited).endsWith("first version\n"));
  }

  @Test
  void a_collector_in_the_options_replaces_the_default_one() throws Exception {
    assertTrue(launch("mqnode", Map.of()).contains("-XX:+UseG1GC"));

    String chosen = launch("mqnode", Map.of("MQ_JAVA_OPTS", "-XX:+UseSerialGC"));
    assertTrue(chosen.contains("-XX:+UseSerialGC"), chosen);
    assertFalse(chosen.contains("-XX:+UseG1GC"), chosen);
  }

  @Test
  void only_short_commands_do_without_the_second_compiler() throws Exception {
    for (String line :
        List.of(
            "status",
            "-o json put t bench",
            "--cluster run cluster up -n 5",
            "sidecar f",
            "chaos crash -- true")) {
      assertTrue(launch("mqctl", Map.of(), line.split(" ")).contains(FIRST_COMPILER_ONLY), line);
    }
    for (String line :
        List.of("bench put", "-q -o json chaos check h", "put t -", "cluster backup f")) {
      assertFalse(launch("mqctl", Map.of(), line.split(" ")).contains(FIRST_COMPILER_ONLY), line);
    }
    assertFalse(launch("mqctl", Map.of()).contains(FIRST_COMPILER_ONLY), "the shell");
  }

  /** Changes the source a minute after everything else, as some shells compare whole seconds. */
  private void pull(String text) throws IOException {
    FileTime earlier = FileTime.from(Instant.now().minusSeconds(60));
    try (Stream<Path> files = Files.walk(checkout)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, earlier);
      }
    }
    write(SOURCE, text);
  }

  private String launch(String name, Map<String, String> variables, String... arguments)
      throws Exception {
    Process process = start(name, variables, arguments);
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }

  private Process start(String name, Map<String, String> variables, String... arguments)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(checkout.resolve(name + "/bin/" + name).toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().clear();
    builder.environment().put("PATH", checkout.resolve("tools") + ":" + System.getenv("PATH"));
    builder.environment().put("MQ_JAVA_HOME", checkout.resolve("jdk").toString());
    builder.environment().putAll(variables);
    return builder.redirectErrorStream(true).start();
  }

  private void write(String name, String text) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
  }
}
