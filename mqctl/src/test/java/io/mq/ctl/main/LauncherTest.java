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
class LauncherTest {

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
        until [ "$1" = -jar ]; do shift; done
        cat "$2"
        """);
    write(
        "tools/mvn",
        """
        #!/bin/sh
        for name in mqctl mqnode; do
          mkdir -p $name/target && cat %s > $name/target/$name.jar
        done
        """
            .formatted(SOURCE));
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
        List.of("status", "-o json put t bench", "--cluster run cluster up -n 5", "sidecar f")) {
      assertTrue(launch("mqctl", Map.of(), line.split(" ")).contains(FIRST_COMPILER_ONLY), line);
    }
    for (String line :
        List.of("bench put", "-q -o json chaos check h", "put t -", "cluster backup f")) {
      assertFalse(launch("mqctl", Map.of(), line.split(" ")).contains(FIRST_COMPILER_ONLY), line);
    }
    assertFalse(launch("mqctl", Map.of()).contains(FIRST_COMPILER_ONLY), "the shell");
    assertTrue(launch("mqctl", Map.of(), "proxies", "f").contains(FIRST_COMPILER_ONLY), "old name");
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
    ProcessBuilder builder = new ProcessBuilder(checkout.resolve(name + "/bin/" + name).toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().clear();
    builder.environment().putAll(variables);
    builder.environment().put("PATH", checkout.resolve("tools") + ":" + System.getenv("PATH"));
    builder.environment().put("MQ_JAVA_HOME", checkout.resolve("jdk").toString());
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }

  private void write(String name, String text) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
  }
}
