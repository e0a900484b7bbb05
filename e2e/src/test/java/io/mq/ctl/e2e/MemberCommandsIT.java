package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The field {@code members} of a cluster file, with commands that fail halfway. */
class MemberCommandsIT {

  private static final Path CLIENT =
      Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/club.py");

  @TempDir Path folder;

  @BeforeEach
  void require_python() {
    RequiredProgram.find("python3");
  }

  @Test
  void a_node_that_serves_by_itself_during_a_half_done_change_convicts_no_system()
      throws Exception {
    Path cluster =
        cluster(
            """
            nodes: 3
            members:
              # Each fails once for each node: remove after it has taken effect, and add before.
              remove: [sh, -c, 'cd {folder}; touch out-{node}; ! mkdir removing-{node}']
              add: [sh, -c, 'cd {folder}; ! mkdir adding-{node} && rm out-{node}']
              start_first: true
            """);
    Path schedule =
        Schedules.thenAcknowledging(
            20,
            folder,
            "when: acknowledged >= 10, kind: membership, nodes: n2, for: 2m,"
                + " until: acknowledged >= 20 and (failed > 0 or unknown > 0)");
    try (Tool mqctl = new Tool()) {
      String run = "chaos run --rate 50 -c 3 --minimum 20 -f %s --runs %s --schedule %s";
      Ended ended = mqctl.run(run.formatted(cluster, folder, schedule));

      LiveRun.ok(ended, folder).hasEffective(1, "membership");
      String history = Files.readString(folder.resolve("latest/history.jsonl"));
      assertTrue(history.contains("may have been removed: cannot remove n2"), history);
      assertTrue(history.contains("n2 is no member"), history);
      assertFalse(Files.exists(folder.resolve("out-n2")));

      Files.writeString(
          schedule, "duration: 6s\nfaults: [{at: 1s, kind: membership, change: add, nodes: new}]");
      Ended refused = mqctl.run(run.formatted(cluster, folder, schedule));
      assertEquals(2, refused.status(), refused.toString());
      assertTrue(refused.err().contains("no spare node to add"), refused.toString());
    }
  }

  @Test
  void a_wiped_node_starts_only_after_it_was_removed_and_added() throws Exception {
    Path mine = Files.createDirectory(folder.resolve("mine"));
    Files.writeString(mine.resolve("notes"), "precious");
    Path cluster =
        cluster(
            """
            nodes: [{}, {}, {data: mine}]
            members:
              remove: [sh, -c, 'cat {folder}/permit && echo remove {node} >> {folder}/calls']
              add: [sh, -c, 'test {other.node} != {node} && echo add {node} >> {folder}/calls']
            """);
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -f " + cluster).done();
      Path starts = mqctl.state().resolve("mqctl/clusters/default/n2/data/starts");
      waitFor("n2 has stored something").until(() -> Files.exists(starts));

      Ended shared = mqctl.run("--no-input wipe n3");
      assertTrue(shared.err().contains("held other files before the node"), shared.toString());
      assertEquals("precious", Files.readString(mine.resolve("notes")));

      mqctl.run("--no-input wipe n2").done();
      Ended failed = mqctl.run("node rejoin n2 --timeout 1s");
      assertTrue(failed.err().matches("(?s).*cannot remove n2.*permit.*"), failed.toString());
      Ended start = mqctl.run("start n2");
      assertTrue(start.err().contains("run mqctl node rejoin n2"), start.toString());
      assertFalse(Files.exists(starts));
      assertTrue(mqctl.run("events").done().contains("n2   fault    has not started"));

      mqctl.run("kill n3").done();
      assertTrue(mqctl.run("heal --all").err().contains("run mqctl node rejoin n2"));
      assertTrue(mqctl.run("start n3").err().contains("n3 is already running"));

      Files.createFile(folder.resolve("permit"));
      mqctl.run("node rejoin n2").done();

      assertEquals(List.of("remove n2", "add n2"), Files.readAllLines(folder.resolve("calls")));
      waitFor("n2 has started on an empty disk")
          .until(() -> Files.exists(starts) && Files.readString(starts).equals("existing\n"));
    }
  }

  private Path cluster(String fields) throws IOException {
    return Files.writeString(
        folder.resolve("cluster.yaml"),
        fields
            + """
            command: [sh, -c, 'echo {cluster_state} >> starts; exec sleep 1h']
            client: [python3, '%s', '{folder}']
            keeps_data: true
            workload: g-set
            """
                .formatted(CLIENT));
  }
}
