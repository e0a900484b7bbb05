package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** No byte of any result is from the value of a variable, however harmless its name looks. */
class PrivateValuesIT {

  /** Each value contains this. */
  static final String CANARY = "canary";

  private static final Map<String, String> VARIABLES =
      Map.of("COLOR", CANARY + "-red", "LEVEL", "a " + CANARY + "'s");

  @TempDir Path folder;

  /** Asserts that neither the files below {@code runs} nor their names have a canary. */
  static void assertNoValueIn(Path runs) throws IOException {
    List<Path> leaks = new ArrayList<>();
    try (Stream<Path> all = Files.walk(runs)) {
      for (Path file : all.toList()) {
        String bytes =
            Files.isRegularFile(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        if ((runs.relativize(file) + bytes).contains(CANARY)) {
          leaks.add(file);
        }
      }
    }
    assertEquals(List.of(), leaks);
  }

  /** Runs a line, and puts what it prints among the results. */
  private String shell(Tool mqctl, int status, String line) throws Exception {
    Ended ended = mqctl.shell(folder, line);
    assertEquals(status, ended.status(), ended.toString());
    Files.writeString(
        Files.createTempFile(folder.resolve("runs"), "printed", ""), ended.toString());
    return ended.out() + ended.err();
  }

  @Test
  void a_search_and_the_repetition_of_its_finding_have_only_names() throws Exception {
    RequiredProgram.find("redis-server");
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        nodes: 1
        command: [sh, -c, 'test -n "$COLOR" && exec redis-server --bind {ip} --port {port}']
        keeps_data: true
        ready: "{port}"
        """);
    Files.writeString(
        folder.resolve("test.sh"),
        """
        sleep 0.2
        redis() { redis-cli -e -h "$MQ_N1_HOST" -p "$MQ_N1_PORT" "$@"; }
        [ -e "$MQ_CLUSTER.log" ] || { redis set fixture "${#LEVEL}" && : > "$MQ_CLUSTER.log"; }
        [ "$(redis get fixture)" = "${#LEVEL}" ] || { echo "AssertionError: no fixture"; exit 1; }
        """);
    String search =
        "mqctl chaos search -f cluster.yaml --skip points --only kill --for 1s --back-within 5s"
            + " --confirm 1 --junit runs/junit.xml %s -- sh ./test.sh";
    try (Tool mqctl = new Tool(VARIABLES)) {
      shell(mqctl, 5, search.formatted("--time 100ms"));
      String found = shell(mqctl, 4, search.formatted(""));
      assertTrue(found.contains("Continuing the search"), found);

      String repeat =
          Json.parse(Files.readString(folder.resolve("runs/latest/search.json")))
              .objects("cells")
              .getFirst()
              .text("command");
      assertTrue(repeat.startsWith("COLOR=\"${COLOR?}\" mqctl "), repeat);
      assertTrue(found.contains("may matter: LEVEL"), found);
      shell(mqctl, 4, repeat);
      String shrunk =
          shell(mqctl, 0, "unset LEVEL; mqctl chaos shrink --time 1ms --repeat 1 runs/latest");
      assertTrue(shrunk.contains("the run had values for LEVEL;"), shrunk);
    }
    assertNoValueIn(folder.resolve("runs"));
  }

  @Test
  void the_logs_of_mqnode_do_not_have_the_options_of_its_jvm() throws Exception {
    Files.writeString(
        folder.resolve("s.yaml"), "{duration: 1s, faults: [{at: 0s, kind: kill, nodes: n1}]}");
    String option = "-Dcolor=" + CANARY;
    try (Tool mqctl =
        new Tool(
            Map.of(
                "JAVA_TOOL_OPTIONS", option, "JDK_JAVA_OPTIONS", option, "MQ_JAVA_OPTS", option))) {
      var _ = mqctl.shell(folder, "mqctl chaos run -n 1 --schedule s.yaml --junit runs/junit.xml");
    }

    assertTrue(Files.readString(folder.resolve("runs/latest/logs/n1.log")).contains("Picked up"));
    assertNoValueIn(folder.resolve("runs"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void a_crash_test_has_no_value() throws Exception {
    Files.writeString(Files.createDirectory(folder.resolve("data")).resolve("f"), "old");
    try (Tool mqctl = new Tool(VARIABLES)) {
      shell(
          mqctl,
          4,
          "mqctl chaos crash --data data --junit runs/junit.xml"
              + " -- sh -c 'test -n \"$COLOR\" && echo new > data/f' < /dev/null");
    }
    assertNoValueIn(folder.resolve("runs"));
  }
}
