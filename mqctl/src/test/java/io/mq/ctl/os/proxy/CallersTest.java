package io.mq.ctl.os.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class CallersTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  private final List<Process> processes = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    processes.forEach(Process::destroyForcibly);
  }

  @Test
  void a_connection_around_the_proxies_counts_only_for_its_own_cluster() throws IOException {
    Process server =
        start(
            N1,
            "s = socket.create_server(('127.0.0.1', 0)); print(s.getsockname()[1]);"
                + " c = s.accept(); print('accepted')");
    int port = Integer.parseInt(server.inputReader().readLine());
    start(N2, "c = socket.create_connection(('127.0.0.1', " + port + "))");
    assertEquals("accepted", server.inputReader().readLine());

    assertEquals(List.of(new Callers.Bypass(N2, N1, port, false)), callers("ours").bypasses());
    assertEquals(List.of(), callers("theirs").bypasses());
  }

  @Test
  void a_udp_socket_is_a_way_around_the_proxies_unless_its_peer_is_no_node() throws IOException {
    String open = "s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('127.0.0.1', 0)); ";
    Process listener = start(N1, open + "print(s.getsockname()[1])");
    Process connected = start(N2, open + "s.connect(s.getsockname()); print('connected')");
    int port = Integer.parseInt(listener.inputReader().readLine());
    assertEquals("connected", connected.inputReader().readLine());

    assertEquals(List.of(new Callers.Bypass(N2, N1, port, true)), callers("ours").bypasses());
  }

  private Process start(NodeId node, String code) throws IOException {
    String python = RequiredProgram.find("python3").toString();
    ProcessBuilder builder =
        new ProcessBuilder(python, "-u", "-c", "import socket; " + code + "; input()");
    builder.environment().put(SidecarConfig.NODE_VARIABLE, node.toString());
    builder.environment().put(SidecarConfig.NODE_URL_VARIABLE, url("ours", node));
    processes.add(builder.start());
    return processes.getLast();
  }

  private Callers callers(String cluster) {
    return new Callers(List.of(node(cluster, N1), node(cluster, N2)));
  }

  private SidecarConfig.Node node(String cluster, NodeId id) {
    return new SidecarConfig.Node(id, url(cluster, id), folder.resolve(cluster + id).toString());
  }

  private static String url(String cluster, NodeId node) {
    return "http://" + node + "." + cluster + ".localhost";
  }
}
