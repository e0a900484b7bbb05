package io.mq.ctl.cluster.host;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.os.sidecar.Sockets;
import io.mq.ctl.support.Progress;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** One process as the sidecar of several clusters in a row. */
@EnabledOnOs(OS.LINUX)
class KeptSidecarIT {

  private static final NodeId N1 = new NodeId(1);

  /** Each node tells whether its machine has run one before. */
  private static final String FILE =
      """
      nodes: 2
      sandbox: true
      keeps_data: true
      disk_faults: true
      command: [sh, -c, 'test -e /tmp/mark && echo used || echo new; touch /tmp/mark; echo x > file; exec sleep 600']
      ready: [test, -d, /tmp]
      """;

  @TempDir Path folder;
  private final KeptSidecar kept = new KeptSidecar();
  private Clusters clusters;
  private ClusterFile file;

  @BeforeEach
  void open() throws Exception {
    clusters = new Clusters(Map.of("XDG_STATE_HOME", folder.resolve("state").toString()));
    Path project = Files.createDirectory(folder.resolve("project"));
    file =
        new ClusterFileReader(_ -> {})
            .read(Files.writeString(project.resolve("cluster.yaml"), FILE))
            .temporary();
  }

  @AfterEach
  void close() {
    try (kept) {
      clusters.discard("a");
      clusters.discard("b");
    }
  }

  private Cluster up(String name) throws IOException {
    Cluster cluster =
        kept.lendTo(
            () -> clusters.up(name, Optional.of(file), Optional.empty(), 120_000, Progress.NONE));
    waitFor("the first line of n1").until(() -> !cluster.log(N1).tail(0, 1).isEmpty());
    return cluster;
  }

  private static LocalProcess sidecarOf(Cluster cluster) {
    return new LocalProcess(cluster.state().program().orElseThrow().process().orElseThrow());
  }

  @Test
  void the_next_cluster_gets_the_same_process_and_nothing_else_of_the_last() throws Exception {
    Cluster first = up("a");
    LocalProcess sidecar = sidecarOf(first);
    first
        .admin()
        .addFaults(
            first.state().node(N1), List.of(FaultJson.spec(Json.parse("{\"effect\":\"block\"}"))));

    clusters.discard("a");

    Path proc = Path.of("/proc", Long.toString(sidecar.pid()));
    waitFor("the end of its processes").until(() -> sidecar.tree().size() == 1);
    waitFor("the end of its cables, connections and files")
        .until(
            () ->
                Sockets.openFiles(proc).stream()
                    .filter(it -> it.startsWith("socket:") || it.contains(folder.toString()))
                    .toList(),
            // The JDK keeps one socket for itself.
            open -> open.size() <= 1);

    Cluster second = up("b");

    assertEquals(sidecar, sidecarOf(second));
    assertEquals(List.of("new"), second.log(N1).tail(0, 1));
    try (AdminClient admin = new AdminClient(second.state())) {
      Faults.Outcome listed =
          waitFor("the faults of both nodes")
              .until(() -> Faults.list(second.state(), admin), it -> it.succeeded().size() == 2);
      assertEquals(0, listed.count());
    }
    String log = Files.readString(second.folder().sidecarLogFile());
    assertTrue(log.contains("a sandbox with 2 nodes") && !log.contains("block"), log);

    clusters.discard("b");
    kept.close();

    assertFalse(sidecar.isAlive());
  }

  @Test
  void a_process_that_was_killed_is_replaced() throws Exception {
    LocalProcess sidecar = sidecarOf(up("a"));
    sidecar.signal(Signal.KILL);
    clusters.discard("a");

    assertNotEquals(sidecar, sidecarOf(up("b")));
  }
}
