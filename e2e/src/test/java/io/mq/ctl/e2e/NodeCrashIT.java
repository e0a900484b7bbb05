package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The files of mqnode under {@code mqctl chaos crash}. {@code CrashedNode} is command and check.
 */
class NodeCrashIT {

  private static final String MAIN = " io.mq.node.main.CrashedNode";
  private static final String SMALL = "-XX:-UseG1GC -XX:+UseSerialGC -XX:-UsePerfData";
  private static final String CHECK = MutantProgram.java(SMALL + MAIN) + " check";

  private static String node;

  @TempDir Path folder;

  /**
   * Each failed call starts a JVM, whose start is all that counts. It takes half as long without a
   * compiler, and with a cache of only the classes that it needs.
   */
  @BeforeAll
  static void recordAStartUpCache(@TempDir Path own) throws Exception {
    Path cache = own.resolve("node.aot");
    String options = SMALL + " -Xint" + MAIN;
    String recording = MutantProgram.java("-XX:AOTCacheOutput=" + cache, options);
    try (Tool mqctl = new Tool()) {
      mqctl.shell(own, "mkdir data && " + recording + " sound data put snapshot put").done();
    }
    node = MutantProgram.java("-XX:AOTCache=" + cache, options);
  }

  @Test
  void founding_log_and_snapshots_survive_every_crash_and_failed_call() throws IOException {
    Ended ended = crash("sound \"$MQ_DATA\" put snapshot put put put put snapshot put");

    assertEquals(0, ended.status(), ended.toString());
    String calls = recordedCalls();
    for (String call : List.of("to peers", "unlink segment-", "to snapshot-", "unlink snapshot-")) {
      assertTrue(calls.contains(call), call + " is missing from " + calls);
    }
  }

  @Test
  void a_node_that_does_not_sync_its_log_is_convicted() throws IOException {
    Ended ended =
        crash(
            "unsynced \"$MQ_DATA\" put",
            "--setup",
            node + " sound \"$MQ_DATA\"",
            "--only=kill,power-loss");

    assertEquals(4, ended.status(), ended.toString());
    assertTrue(
        Pattern.compile("(?s)^VIOLATION after a power loss.*Fix: sync the file `segment-")
            .matcher(ended.out())
            .find(),
        ended.toString());
  }

  private Ended crash(String arguments, String... options) throws IOException {
    Path data = Files.createDirectory(folder.resolve("data"));
    List<String> words = new ArrayList<>(List.of("chaos", "crash", "--data", data.toString()));
    words.addAll(List.of("--runs", folder.resolve("runs").toString(), "--time", "8m"));
    words.addAll(List.of("--check-stays", "--check", CHECK, "--check-timeout", "1m"));
    words.addAll(List.of(options));
    words.addAll(List.of("--", "sh", "-c", "exec " + node + " " + arguments));
    try (Tool mqctl = new Tool(Map.of())) {
      return mqctl.run("", words.toArray(String[]::new));
    }
  }

  private String recordedCalls() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("runs"))) {
      return Files.readString(files.filter(f -> f.endsWith("calls.txt")).findFirst().orElseThrow());
    }
  }
}
