package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.ReleaseUpgradeIT.LAST_RELEASE;
import static io.mq.ctl.e2e.ReleaseUpgradeIT.awaitNewestFormat;
import static io.mq.ctl.e2e.ReleaseUpgradeIT.checkoutOf;
import static io.mq.ctl.e2e.ReleaseUpgradeIT.mqctlOf;
import static io.mq.ctl.e2e.ReleaseUpgradeIT.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.SidecarProcess;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.ProgramState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Meets the running programs of earlier releases, which {@link ReleaseUpgradeIT} finds. */
class ReleaseUpgradeSoak {

  @Test
  void the_mqctl_of_the_last_release_works_on_its_cluster_after_the_upgrade() throws Exception {
    Path old = mqctlOf(LAST_RELEASE);
    try (Tool mqctl = new Tool()) {
      run(mqctl, old, "cluster up -n 3");
      mqctl.run("cluster restart --rolling").done();
      awaitNewestFormat(mqctl);
      List<Long> pids = mqctl.pids("default");
      for (String line :
          List.of(
              "status",
              "explain",
              "events -n 3",
              "topic create u",
              "put u a b",
              "topic list",
              "cluster backup saved",
              "fault add delay --delay 1ms",
              "fault list",
              "heal",
              "transfer-leader --timeout 60s")) {
        run(mqctl, old, line);
      }
      assertEquals("a", run(mqctl, old, "get u"));
      assertEquals(pids, mqctl.pids("default"));
    }
  }

  @Test
  void a_program_that_was_compiled_for_the_last_client_runs_with_this_one() throws Exception {
    Path release = checkoutOf(mqctlOf(LAST_RELEASE));
    String page = Files.readString(release.resolve("docs/queue/java-client.md"));
    Path jdk = Path.of(System.getProperty("java.home"), "bin");
    try (Tool mqctl = new Tool()) {
      Files.writeString(mqctl.state().resolve("Orders.java"), page.split("```(java)?\n")[1]);
      mqctl
          .runProgram(jdk.resolve("javac"), "-cp", release + "/mqctl/target/lib/*", "Orders.java")
          .done();
      mqctl.run("cluster up -n 1").done();

      Tool.Ended ended =
          mqctl.runProgram(
              jdk.resolve("java"),
              "-cp",
              ".:" + Tool.root() + "/mqctl/target/lib/*",
              "Orders",
              mqctl.clientUrls("default").getFirst());

      assertEquals("first order", ended.done());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_sidecar_of_the_last_release_still_answers_and_ends_with_its_cluster(
      boolean isSandboxed, @TempDir Path project) throws Exception {
    Path old = mqctlOf(LAST_RELEASE);
    try (Tool mqctl = new Tool()) {
      Path file = Files.copy(Tool.naiveProgram(), project.resolve("naive.yaml"));
      Files.copy(Tool.naiveProgram().resolveSibling("naive.py"), project.resolve("naive.py"));
      Files.writeString(file, Files.readString(file) + (isSandboxed ? "sandbox: true" : ""));
      run(mqctl, old, "cluster up -f " + file);
      ClusterFolder folder = new ClusterFolder(mqctl.folder("naive"));
      ProgramState program = Host.load(folder).flatMap(ClusterState::program).orElseThrow();
      assertTrue(SidecarProcess.isRunning(program));

      mqctl.run("isolate n1").done();
      assertTrue(mqctl.run("fault list -o tsv").done().contains("block"));
      mqctl.run("heal").done();
      mqctl.run("kill n2").done();
      mqctl.run("start n2").done();
      String status = mqctl.run("status").done();
      assertTrue(status.contains("leader") && !status.contains("-1"), status);
      mqctl.run("--yes cluster down naive --purge").done();

      assertFalse(SidecarProcess.isRunning(program));
      assertFalse(Files.exists(folder.path()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1", "0.2", "0.11.0"})
  void a_running_cluster_of_an_older_release_is_left_alone_and_the_advice_works(String release)
      throws Exception {
    Path old = mqctlOf(release);
    try (Tool mqctl = new Tool()) {
      run(mqctl, old, "cluster up -n 3");
      run(mqctl, old, "topic create t");
      run(mqctl, old, "put t m");
      List<Long> pids = mqctl.pids("default");

      Tool.Ended refused = mqctl.run("cluster restart --rolling");

      assertTrue(
          refused.err().contains("run mqctl cluster down, then mqctl cluster up"),
          refused.toString());
      assertEquals(pids, mqctl.pids("default"));
      assertEquals(3, mqctl.voters());
      mqctl.run("cluster down").done();
      mqctl.run("cluster up").done();
      assertEquals("m", mqctl.run("get t").done());
    }
  }
}
