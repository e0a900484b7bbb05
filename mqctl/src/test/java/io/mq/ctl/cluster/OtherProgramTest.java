package io.mq.ctl.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.ctl.cluster.host.NodeProgram;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeConfig;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters whose nodes run another program than mqnode. */
class OtherProgramTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  @TempDir Path temporary;

  private ClusterState make(PeerPort peersDial) throws Exception {
    return make(
        "nodes: 3\n"
            + "command: node {index} {port} {data}/x\n"
            + "ip_prefix: \"http://\"\n"
            + "peers_dial: "
            + peersDial.word());
  }

  private ClusterState make(String text) throws Exception {
    StateHome home = StateHome.from(Map.of("XDG_STATE_HOME", temporary.toString()));
    ClusterFile file = new ClusterFileReader(_ -> {}).parse(text, false);
    ClusterState state = new NewCluster(home).create("other", file);
    ClusterFolder folder = home.folder("other");
    folder.prepare(state);
    folder.writeConfig(state);
    folder.save(state);
    assertEquals(Optional.of(state), folder.read());
    return state;
  }

  private static List<JsonObject> addresses(ClusterState state, int node) throws IOException {
    return Json.parse(NodeConfig.write(state, state.node(new NodeId(node)))).objects("addresses");
  }

  @Test
  void nodes_reach_each_other_through_proxies() throws Exception {
    ClusterState state = make(PeerPort.INTERNAL_PORT);
    ProgramState program = state.program().orElseThrow();

    List<JsonObject> seen = addresses(state, 1);

    assertEquals("http://127.0.0.1", seen.getFirst().text("ip"));
    assertEquals(state.node(N1).internalPort(), seen.getFirst().number("internal_port"));
    assertEquals(state.node(N2).port(), seen.get(1).number("port"));
    assertEquals(
        program.port(N1, N2, PeerPort.INTERNAL_PORT).orElseThrow().longValue(),
        seen.get(1).number("internal_port"));
    assertNotEquals(
        addresses(state, 3).get(1).number("internal_port"), seen.get(1).number("internal_port"));
  }

  @Test
  void each_ordered_pair_of_nodes_has_a_proxy_for_each_port() throws Exception {
    assertEquals(6, make(PeerPort.PORT).program().orElseThrow().proxies().size());
    ClusterState both = make(PeerPort.BOTH);
    List<Integer> ports = new ArrayList<>();
    both.program().orElseThrow().proxies().forEach(proxy -> ports.add(proxy.port()));
    both.nodes().forEach(node -> ports.addAll(List.of(node.port(), node.internalPort())));
    Set<Integer> different = new HashSet<>(ports);

    assertEquals(12 + 6, ports.size());
    assertEquals(ports.size(), different.size());
  }

  @Test
  void fills_the_placeholders_of_the_command() throws Exception {
    ClusterState state = make(PeerPort.PORT);
    ClusterFolder folder = new ClusterFolder(temporary.resolve("other"));
    OtherProgram program = state.program().orElseThrow().program();

    List<String> command =
        NodeProgram.find(Map.of(), Optional.of(program)).command(folder, state, state.node(N2));

    assertEquals(
        List.of(
            "node", "1", Integer.toString(state.node(N2).port()), temporary + "/other/n2/data/x"),
        command);
  }

  @Test
  void a_system_gets_a_proxy_for_each_port_on_which_peers_dial() throws Exception {
    ClusterState state =
        make("nodes: 2\ncommand: node {peer_port} {proxied_port}\nclient: c\npeers_dial: both");
    ProgramState program = state.program().orElseThrow();

    List<String> command =
        new NodeProgram.Other(program.program())
            .command(new ClusterFolder(temporary.resolve("other")), state, state.node(N2));

    assertEquals(
        List.of(
            "node",
            program.port(N2, N2, PeerPort.INTERNAL_PORT).orElseThrow().toString(),
            program.port(N2, N2, PeerPort.PORT).orElseThrow().toString()),
        command);
  }

  @Test
  void files_need_no_client() throws Exception {
    List<String> warnings = new ArrayList<>();
    String text = "nodes: 1\ncommand: node\nfiles: {a.conf: x}";

    OtherProgram program =
        new ClusterFileReader(warnings::add).parse(text, false).program().orElseThrow();

    assertEquals(Map.of("a.conf", "x"), program.files());
    assertEquals(List.of(), warnings);
  }

  @Test
  void a_node_of_another_system_can_name_any_other() throws Exception {
    ClusterState state =
        make("nodes: 3\ncommand: node {peer_port} {n1.peer_port}\nclient: c\none_by_one: true");
    ClusterFolder folder = new ClusterFolder(temporary.resolve("other"));
    OtherProgram program = state.program().orElseThrow().program();

    List<String> command =
        NodeProgram.find(Map.of(), Optional.of(program)).command(folder, state, state.node(N2));

    assertEquals(List.of("node", peerPort(state, N2), peerPort(state, N1)), command);
  }

  private static String peerPort(ClusterState state, NodeId node) {
    ProgramState program = state.program().orElseThrow();
    return program.port(node, node, PeerPort.INTERNAL_PORT).orElseThrow().toString();
  }

  @Test
  void a_missing_program_is_reported_with_the_way_to_get_it() throws Exception {
    OtherProgram program =
        make("nodes: 1\ncommand: node\nclient: c\nneeds: {no-such-db: run apt-get install db}")
            .program()
            .orElseThrow()
            .program();

    ClusterException missing =
        assertThrows(
            ClusterException.class, () -> NodeProgram.find(Map.of(), Optional.of(program)));

    assertEquals("no-such-db is not installed; run apt-get install db.", missing.getMessage());
  }

  @Test
  void the_proxies_serve_the_admin_api() throws Exception {
    ClusterState state = make(PeerPort.PORT);

    assertEquals(
        "http://127.0.0.1:" + state.program().orElseThrow().controlPort() + "/n2",
        state.node(N2).adminUrl());
    assertTrue(state.clientSettings().asksForLeader());
  }
}
