package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.junit.Fault;
import io.mq.junit.MqCluster;
import io.mq.junit.MqException;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Faults at points, on the example of the guide. */
@EnabledOnOs(OS.LINUX)
@Timeout(900)
class PointsIT {

  private static final Path EXAMPLE = Tool.root().resolve("examples/bank");

  @TempDir Path folder;
  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    RequiredProgram.find("python3");
    for (String name : List.of("bank.py", "test_bank.py", "cluster.yaml", "between.yaml")) {
      Files.copy(EXAMPLE.resolve(name), folder.resolve(name));
    }
    // mqctl repeats the test at once, which would keep a core busy.
    Files.writeString(
        folder.resolve("test_bank.py"),
        "import time; time.sleep(0.2)\n",
        StandardOpenOption.APPEND);
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    if (mqctl != null) {
      mqctl.close();
    }
  }

  private Ended shell(String line) throws IOException, InterruptedException {
    return mqctl.shell(folder, line);
  }

  private static void assertSays(int status, String pattern, Ended run) {
    assertEquals(status, run.status(), run.toString());
    assertTrue(Pattern.compile(pattern).matcher(run.out() + run.err()).find(), run.toString());
  }

  @Test
  void the_guide_finds_the_lost_money_between_two_renames_and_the_fix_passes() throws Exception {
    String guide = Files.readString(Tool.root().resolve("docs/testing/points.md"));
    List<String> commands =
        guide.lines().filter(line -> line.startsWith("$ ")).map(it -> it.substring(2)).toList();
    String point = "before \"rename bob.tmp after \\w+\"";

    // The listing kills the bank at a fixed time, which now and then lies between the two renames.
    Ended list = shell(commands.get(0));
    boolean hasLostMoney =
        Files.readString(folder.resolve("runs/latest/logs/tests.log")).contains("add up to 99");
    assertSays(
        hasLostMoney ? 4 : 0, "n1 +\\d+ .* kill,reset,pause +reply POST /transfers on", list);
    assertSays(
        4, "VIOLATION (?=.*n1 was killed " + point + ").*add up to 9", shell(commands.get(1)));
    String table = Files.readString(folder.resolve("runs/latest/points.tsv"));
    assertTrue(table.contains("\ttried\tkill failed\tat work\n"), table);
    assertEquals(
        1, table.lines().filter(row -> row.contains("rename bob.tmp after sync")).count(), table);
    assertSays(4, "VIOLATION After n1 was killed " + point, shell(commands.get(2)));
    assertSays(0, "OK Faults were tried at \\d+ of \\d+ points", shell(commands.get(3)));
    assertEquals(4, commands.size());
  }

  @Test
  void a_fault_that_never_struck_proves_nothing_and_one_that_cannot_fit_is_refused()
      throws Exception {
    String run =
        "-q chaos run -f %1$s/cluster.yaml --schedule %1$s/s.yaml --runs %1$s/runs -- python3 %1$s/test_bank.py"
            .formatted(folder);
    String schedule =
        "duration: 60s\nlinger: 0s\nfaults: [{kind: %s, before: unlink x, within: 1s}]";

    Files.writeString(folder.resolve("s.yaml"), schedule.formatted("kill"));
    LiveRun.undecided(mqctl.run(run), folder.resolve("runs"))
        .hasSeen(Cued.FaultMissed.class, Cued.FaultMissed::wasArmed)
        .isRecordedAs("point-never-came");
    Files.writeString(folder.resolve("s.yaml"), schedule.formatted("reset"));
    assertSays(2, "reset cannot strike before \"unlink x\": it needs a request or", mqctl.run(run));
  }

  @Test
  void in_a_junit_test_a_held_call_or_reply_comes_after_its_fault_or_never() throws Exception {
    Path file = folder.resolve("cluster.yaml");
    Files.writeString(file, Files.readString(file) + "disk_faults: true\n");
    try (MqCluster cluster = TestClusters.fromFile(file).start()) {
      URI bank = URI.create(cluster.node("n1").url() + "/transfers");

      failTransfer(bank, cluster.injectBefore("rename alice.tmp", "kill", "all"));
      assertEquals(List.of(100L, 0L), balances(bank, "GET"));
      failTransfer(bank, cluster.injectBefore("sync bob.tmp", "disk-fail", "n1"));
      failTransfer(bank, cluster.injectBefore("write alice.tmp", "disk-full", "n1"));

      assertEquals(List.of(100L, 0L), balances(bank, "GET"));

      failTransfer(bank, cluster.injectBefore("reply POST", "reset", "n1"));
      failTransfer(bank, cluster.injectBefore("reply POST", "kill", "n1"));
      failTransfer(bank, cluster.injectBefore("log *POST /transfers", "kill", "n1"));
      assertEquals(List.of(97L, 3L), balances(bank, "GET"));

      failTransfer(bank, cluster.injectBefore("rename bob.tmp", "kill", "n1"));
      assertEquals(List.of(96L, 3L), balances(bank, "GET"));

      Fault idle = cluster.injectBefore("unlink x", "kill", "n1");
      String message = assertThrows(MqException.class, idle::close).getMessage();
      assertTrue(message.contains("never struck"), message);
    }
  }

  private static void failTransfer(URI bank, Fault fault) {
    try (fault) {
      assertThrows(IOException.class, () -> balances(bank, "POST"));
      assertEquals("n1", fault.await(Duration.ofMinutes(1)).toString());
    }
  }

  private static List<Long> balances(URI bank, String method)
      throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpRequest request =
          HttpRequest.newBuilder(bank).method(method, HttpRequest.BodyPublishers.noBody()).build();
      JsonObject json = Json.parse(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
      return List.of(json.number("alice"), json.number("bob"));
    }
  }
}
