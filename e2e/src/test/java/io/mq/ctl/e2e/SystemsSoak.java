package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.SystemsIT.EXAMPLES;
import static io.mq.ctl.e2e.SystemsIT.judge;
import static io.mq.ctl.e2e.SystemsIT.logs;
import static io.mq.ctl.e2e.SystemsIT.withFault;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The long runs on the systems in {@code examples/systems}, and the hunts for their bugs. */
class SystemsSoak {

  @TempDir Path folder;

  @BeforeEach
  void require_python() {
    RequiredProgram.find("python3");
  }

  @Test
  void etcd_gives_a_wiped_member_its_data_back() throws Exception {
    RequiredProgram.find("etcd");

    Ended run =
        judge(
            folder,
            "etcd/cluster.yaml",
            "g-set",
            "-c 3 " + withFault(folder, "kind: wipe, nodes: n2, for: 1s"));

    LiveRun.ok(run, folder).hasEffective(1, "wipe");
    assertTrue(logs(folder).contains("removed member"), () -> logs(folder));
  }

  @Test
  void zookeeper_keeps_its_data_when_the_leader_is_killed() throws Exception {
    Path cluster = folder.resolve("cluster.yaml");
    String text = Files.readString(zookeeper().resolve("cluster.yaml"));
    Files.writeString(
        cluster,
        text.replace("nodes: 5", "nodes: 3")
            .replace("{folder}", zookeeper().toString())
            .replace("client.py", zookeeper().resolve("client.py").toString()));

    Ended run =
        judge(
            folder,
            cluster.toString(),
            "g-set",
            withFault(folder, "kind: kill, nodes: leader, for: 1s"));

    LiveRun.ok(run, folder).hasEffective(1, "kill");
  }

  @Test
  void zookeeper_3_9_3_loses_data_when_a_stale_node_becomes_the_leader() throws Exception {
    String kills = "--rate 10 --schedule " + zookeeper().resolve("kills.yaml");

    Ended run = judge(folder, "zookeeper/cluster.yaml", "g-set", kills);

    assertEquals(4, run.status(), run.toString());
    // The stale node has the gap. Whether all others get it depends on who wins the election.
    assertTrue(run.out().matches("(?s).*(LOST|MISSING) in \\S*g-set.*"), run.toString());
  }

  @Test
  void etcd_that_serves_stale_reads_is_found_out() throws Exception {
    RequiredProgram.find("etcd");
    Path example = EXAMPLES.resolve("etcd");
    Path cluster = folder.resolve("cluster.yaml");
    String text = Files.readString(example.resolve("cluster.yaml"));
    String client = "env, STALE_READS=1, python3, " + example.resolve("client.py");
    Files.writeString(
        cluster,
        text.replace("python3, client.py", client)
            .replace("member.py", example.resolve("member.py").toString()));

    // A partition must outlast an election of etcd, or no write overtakes the node that is cut off.
    Ended run =
        judge(
            folder,
            cluster.toString(),
            "lin-kv",
            "--faults partition --interval 8s --for 6s --duration 25s");

    LiveRun.violation(run, folder, Symptom.Kind.WRONG_RESULT).hasFound("STALE_READ");
  }

  @Test
  void a_lock_of_etcd_does_not_survive_a_pause_of_its_holder() throws Exception {
    RequiredProgram.find("etcd");

    Ended run =
        judge(
            folder,
            "etcd/cluster.yaml",
            "lock",
            "--faults client-pause --interval 8s --duration 40s");

    LiveRun.violation(run, folder, Symptom.Kind.WRONG_RESULT).hasFound("HELD_TWICE");
  }

  /** Returns the folder of the example, if the servers were fetched as its README says. */
  private static Path zookeeper() throws Exception {
    Path example = EXAMPLES.resolve("zookeeper");
    assumeTrue(Files.exists(example.resolve("lib/3.9.3")), "no ZooKeeper");
    RequiredProgram.requirePythonModule("/usr/bin/python3", "kazoo");
    return example;
  }
}
