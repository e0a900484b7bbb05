package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.state.ClusterFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** However and whenever mqctl ends, nothing of a temporary cluster is left. */
@EnabledOnOs(OS.LINUX)
class TemporaryClustersIT {

  /** Leaves a daemon behind, says that it runs, and does not end by itself. */
  private static final String STUBBORN =
      """
      setsid -f sleep 600 </dev/null >/dev/null 2>&1
      echo "$MQ_DATA" >"${0%/*}/$1"
      exec sleep 600
      """;

  private static final String NODES = "nodes: 2\ncommand: sh stubborn.sh node\nready: test -n up\n";

  @TempDir Path project;
  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    mqctl = new Tool();
    Files.writeString(project.resolve("stubborn.sh"), STUBBORN);
  }

  @AfterEach
  void close() throws IOException {
    processes().forEach(ProcessHandle::destroyForcibly);
    mqctl.close();
  }

  private String run(String file) throws IOException {
    return "chaos run --faults none --duration 10m --runs %s -f %s"
        .formatted(project, Files.writeString(project.resolve("cluster.yaml"), file));
  }

  /** Returns all that has inherited the environment of the tool. */
  private List<ProcessHandle> processes() {
    return ProcessHandle.allProcesses()
        .filter(process -> environment(process).contains("XDG_STATE_HOME=" + mqctl.state()))
        .toList();
  }

  private static String environment(ProcessHandle process) {
    try {
      return "\0"
          + Files.readString(
              Path.of("/proc/" + process.pid() + "/environ"), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }

  private List<String> clusters() {
    String[] names = mqctl.folder("any").getParent().toFile().list();
    return names == null ? List.of() : List.of(names);
  }

  private Callable<Boolean> hasRun(String name) {
    return () -> project.resolve(name).toFile().length() > 0;
  }

  private void leavesNothingIfKilled(String command, Callable<Boolean> moment) throws Exception {
    Process owner = mqctl.begin(command);
    waitFor("the moment").until(() -> moment.call() || !owner.isAlive());
    assertTrue(owner.isAlive(), Files.readString(mqctl.state().resolve("begun-stderr")));

    owner.destroyForcibly();

    waitFor("all is gone").until(() -> processes().isEmpty() && clusters().isEmpty());
  }

  @Test
  void a_sandbox_that_has_only_begun_to_start() throws Exception {
    leavesNothingIfKilled(run(NODES + "sandbox: true") + " -- true", () -> !clusters().isEmpty());
  }

  @Test
  void nodes_on_proxies_with_their_daemons_and_tests() throws Exception {
    leavesNothingIfKilled(
        run(NODES) + " -- sh " + project.resolve("stubborn.sh test"), hasRun("test"));
  }

  @Test
  void a_client_that_ignores_the_end_of_its_input() throws Exception {
    leavesNothingIfKilled(
        run(NODES + "client: sh stubborn.sh client") + " --workload g-set", hasRun("client"));
  }

  @Test
  void mqnodes() throws Exception {
    leavesNothingIfKilled(
        "chaos run -n 1 --faults none --duration 10m --runs " + project,
        () -> clusters().stream().anyMatch(name -> Files.exists(mqctl.folder(name + "/n1/data"))));
  }

  @Test
  void nodes_for_maelstrom() throws Exception {
    Path node = project.resolve("node");
    Files.writeString(node, "#!/bin/sh\nexec sh " + project.resolve("stubborn.sh started"));
    assertTrue(node.toFile().setExecutable(true));

    leavesNothingIfKilled(
        "chaos run -n 1 --workload echo --runs " + project + " --maelstrom " + node,
        hasRun("started"));

    assertFalse(
        Files.exists(Path.of(Files.readString(project.resolve("started")).strip()).getParent()));
  }

  @Test
  void the_next_one_removes_a_cluster_that_has_lost_its_guard_and_no_other() throws Exception {
    String command = run(NODES);
    mqctl.run("cluster up --name stays -f " + project.resolve("cluster.yaml")).done();
    Process owner = mqctl.begin(command + " -- sh " + project.resolve("stubborn.sh test"));
    waitFor("the test").until(hasRun("test"));
    String name = clusters().stream().filter(each -> !each.equals("stays")).findAny().orElseThrow();
    Path script =
        Files.writeString(
            project.resolve("next.mq"),
            "cluster up --temporary --name next -f " + project.resolve("cluster.yaml"));

    mqctl.run("run " + script).done();
    assertTrue(new ClusterFolder(mqctl.folder(name)).exists(), "its owner is alive");
    // The guard is the process that reads the pipe. It would act if one of its helpers died first.
    processes().stream()
        .filter(each ->
            environment(each).contains("\0FOLDER=")
                && each.info().command().orElse("").endsWith("sh")
                && each.children().findAny().isEmpty())
        .forEach(ProcessHandle::destroyForcibly);
    owner.destroyForcibly().waitFor();
    assertTrue(new ClusterFolder(mqctl.folder(name)).exists(), "it has no guard");
    mqctl.run("run " + script).done();

    assertEquals(List.of("stays"), clusters());
    assertTrue(
        processes().stream()
            .noneMatch(each -> environment(each).contains("_FOLDER=" + mqctl.folder(name))));
  }
}
