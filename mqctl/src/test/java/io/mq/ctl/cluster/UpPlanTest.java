package io.mq.ctl.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.UpPlan.Condition;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.host.NodeProgram;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.id.NodeId;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpPlanTest {

  private static final NodeId N1 = new NodeId(1);

  @TempDir Path temporary;

  /** Uses sh instead of mqnode, which is never started. */
  private Clusters clusters() {
    Map<String, String> environment = new LinkedHashMap<>();
    environment.put("XDG_STATE_HOME", temporary.toString());
    environment.put("MQNODE", "/bin/sh");
    environment.put("MQ_HEAP", "64m");
    environment.put("MQ_CLUSTER_SECRET", "of the tool's own environment");
    return new Clusters(environment);
  }

  private static Optional<ClusterFile> file(String... lines) throws Exception {
    return Optional.of(new ClusterFileReader(_ -> {}).parse(String.join("\n", lines), false));
  }

  private UpPlan plan(Optional<ClusterFile> file) {
    return clusters().plan("demo", file, Optional.empty());
  }

  private List<Path> files() throws Exception {
    try (Stream<Path> files = Files.walk(temporary)) {
      return files.filter(file -> !file.equals(temporary)).toList();
    }
  }

  private ClusterState make(String... lines) throws Exception {
    ClusterFile file = file(lines).orElseThrow();
    ClusterState state = new NewCluster(clusters().home()).create("demo", file);
    clusters().home().folder("demo").writeInitial(file);
    clusters().home().folder("demo").write(state);
    return state;
  }

  @Test
  void plans_a_new_cluster_without_creating_it() throws Exception {
    UpPlan plan =
        plan(
            file(
                "nodes:",
                "  - term: 2",
                "    log: [1, 2]",
                "    heap: 1g",
                "    jvm_options: [-Xint]",
                "    data: /fast/n1",
                "    timing: {electionMinMillis: 2000, electionMaxMillis: 3000}",
                "  - {}",
                "jvm_options: [-Da=b]"));

    assertEquals(List.of(), files());
    assertTrue(plan.isNew());
    assertEquals(List.of(N1, new NodeId(2)), plan.toBeStarted());
    UpPlan.Node first = plan.nodes().getFirst();
    Path folder = temporary.resolve("mqctl/clusters/demo/n1");
    assertEquals(Condition.NEW, first.condition());
    assertNull(first.fields().get("port"));
    assertNull(first.fields().get("internal_port"));
    assertEquals("/fast/n1", first.fields().get("data"));
    assertEquals("1g", first.fields().get("heap"));
    assertEquals(List.of("-Da=b", "-Xint"), first.fields().get("jvm_options"));
    assertEquals(new NodeTiming(10, 50, 2_000, 3_000).fields(), first.fields().get("timing"));
    assertEquals(List.of(1L, 2L), first.fields().get("log"));
    assertEquals(
        List.of(
            "/bin/sh",
            folder.resolve("config.json").toString(),
            "0",
            "--data",
            folder.resolve("data").toString(),
            "--allow-faults",
            "--initial",
            folder.resolve("initial.json").toString()),
        first.fields().get("command"));
  }

  @Test
  void shows_the_environment_without_secrets() throws Exception {
    UpPlan plan = plan(file("nodes: 1", "jvm_options: [-Xint]"));

    assertEquals(
        Map.of(
            "MQ_CLUSTER_SECRET",
            UpPlan.SECRET,
            "MQ_ADMIN_TOKEN",
            UpPlan.SECRET,
            "MQ_BOOTSTRAP",
            "new",
            "MQ_TUNING",
            "startup",
            "MQ_HEAP",
            "64m",
            "MQ_JAVA_OPTS",
            "-Xint"),
        plan.nodes().getFirst().fields().get("environment"));
  }

  @Test
  void plans_the_start_of_an_existing_cluster() throws Exception {
    ClusterState state = make("nodes:", "  - {log: [1], heap: 128m}", "  - {}");
    NodeProgram program = NodeProgram.find(Map.of("MQNODE", "/bin/sh"), Optional.empty());
    ClusterFolder folder = clusters().home().folder("demo");
    final List<Path> before = files();

    UpPlan plan = plan(Optional.empty());

    assertFalse(plan.isNew());
    assertEquals(before, files());
    for (UpPlan.Node node : plan.nodes()) {
      NodeRecord record = state.node(node.id());
      assertEquals(Condition.DOWN, node.condition());
      assertEquals(record.port(), node.fields().get("port"));
      assertEquals(record.internalPort(), node.fields().get("internal_port"));
      assertEquals(program.command(folder, state, record), node.fields().get("command"));
    }
    assertEquals("128m", plan.nodes().getFirst().fields().get("heap"));
    assertEquals(1L, plan.nodes().getFirst().fields().get("term"));
    assertFalse(plan.toString().contains(state.secret()));
    assertFalse(plan.toString().contains(state.adminToken()));
  }

  @Test
  void shows_the_pid_of_a_running_node() throws Exception {
    ClusterState state = make("nodes: 2");
    Process process = new ProcessBuilder("sleep", "60").start();
    try {
      ProcessIdentity identity = ChildProcess.of(process).orElseThrow().identity();
      clusters().home().folder("demo").save(state.with(N1, Optional.of(identity)));

      UpPlan plan = plan(Optional.empty());

      assertEquals(Condition.RUNNING, plan.nodes().getFirst().condition());
      assertEquals(process.pid(), plan.nodes().getFirst().fields().get("pid"));
      assertEquals(List.of(new NodeId(2)), plan.toBeStarted());
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void shows_placeholders_for_ports_that_are_not_chosen_yet() throws Exception {
    UpPlan plan =
        plan(
            file(
                "nodes:",
                "  - {internal_port: 5001}",
                "  - {}",
                "command: node {index} {port} {internal_port}"));

    assertTrue(plan.needsSidecar());
    assertEquals(
        List.of("node", "0", "{port}", "5001"), plan.nodes().getFirst().fields().get("command"));
    assertEquals(Map.of(), plan.nodes().getFirst().fields().get("environment"));
    assertEquals(List.of(), files());
  }

  @Test
  void reports_a_port_in_use() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      UpPlan plan = plan(file("nodes:", "  - {port: " + taken.getLocalPort() + "}"));

      ClusterException trouble = plan.trouble().orElseThrow();
      assertEquals(ClusterException.Kind.FAILED, trouble.kind());
      String complaint = "port " + taken.getLocalPort() + " of n1 is used by ";
      assertTrue(trouble.getMessage().startsWith(complaint), trouble.getMessage());
    }
  }

  @Test
  void refuses_the_same_arguments_as_up() throws Exception {
    make("nodes: 2");

    String planned =
        assertThrows(ClusterException.class, () -> plan(file("nodes: 3"))).getMessage();

    assertEquals(
        assertThrows(
                ClusterException.class,
                () ->
                    clusters().up("demo", file("nodes: 3"), Optional.empty(), 1_000, Progress.NONE))
            .getMessage(),
        planned);
  }
}
