package io.mq.ctl.cluster.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.NewCluster;
import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Saved states, the choice of a cluster, and process identities. */
class ClusterStateTest {

  @TempDir Path temporary;

  private StateHome home() {
    return StateHome.from(Map.of("XDG_STATE_HOME", temporary.toString()));
  }

  private ClusterState make(String name, int nodes) {
    ClusterState state = new NewCluster(home()).create(name, ClusterFile.ofSize(nodes));
    ClusterFolder folder = home().folder(name);
    folder.prepare(state);
    folder.save(state);
    return state;
  }

  @Test
  void loads_what_was_saved() {
    Description description =
        Description.DEFAULT
            .with(Fields.TIMING, NodeTiming.DEFAULT)
            .with(
                Fields.SNAPSHOTS,
                new NodeSnapshots(1 << 20, 1_000, NodeSnapshots.DEFAULT.segmentBytes()))
            .with(Fields.HEAP, "256m")
            .with(Fields.JVM_OPTIONS, List.of("-Xint"));
    ClusterState state =
        new ClusterState(
                "demo",
                "demo-1",
                "secret",
                "token",
                27_040,
                List.of(
                    new NodeRecord(
                        new NodeId(1),
                        "127.0.0.1",
                        4001,
                        5001,
                        Optional.of(new ProcessIdentity(42, 1_000))),
                    new NodeRecord(new NodeId(2), "127.0.0.1", 4002, 5002, Optional.empty())))
            .with(new NodeSetup(description, Map.of()));
    ClusterFolder folder = home().folder("demo");
    folder.prepare(state);

    folder.save(state);

    assertEquals(Optional.of(state), folder.read());
  }

  @Test
  void never_reuses_the_number_of_a_removed_node() {
    ClusterState state = make("demo", 3).without(List.of(new NodeId(3)));
    ClusterFolder folder = home().folder("demo");

    folder.write(state);

    assertEquals(3, folder.read().orElseThrow().lastNumber());
    assertEquals("n1, n2", ClusterState.names(state.nodeIds()));
  }

  @Test
  void indexes_nodes_by_their_position_in_the_file() {
    ClusterState state =
        make("demo", 3)
            .without(List.of(new NodeId(2)))
            .plus(
                List.of(
                    NodeRecord.joining(
                        new NodeId(4), "127.0.0.1", 4004, 5004, NodeOverrides.NONE)));

    assertEquals(2, state.indexOf(new NodeId(4)));
    assertTrue(NodeConfig.write(state).contains("\"n4\""), "the file says which node it is");
    assertTrue(state.node(new NodeId(4)).joins());
    assertFalse(state.node(new NodeId(4)).hasData());
    assertTrue(state.with(state.node(new NodeId(4)).withData()).node(new NodeId(4)).hasData());
  }

  @Test
  void only_the_owner_can_read_the_state_file() throws IOException {
    make("demo", 3);

    Path file = temporary.resolve("mqctl/clusters/demo/cluster.json");

    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void reports_a_damaged_state_file() throws IOException {
    make("demo", 3);
    Files.writeString(temporary.resolve("mqctl/clusters/demo/cluster.json"), "{\"version\":1");

    ClusterException refused =
        assertThrows(ClusterException.class, () -> home().folder("demo").read());

    assertEquals(ClusterException.Kind.FAILED, refused.kind());
    assertTrue(refused.getMessage().contains("cannot read "));
  }

  @Test
  void clusters_never_share_ports() {
    TreeSet<Integer> ports = new TreeSet<>();
    for (String name : List.of("a", "b", "c")) {
      for (NodeRecord node : make(name, 5).nodes()) {
        ports.add(node.port());
        ports.add(node.internalPort());
      }
    }

    assertEquals(30, ports.size());
  }

  @Test
  void clusters_never_share_secrets() {
    ClusterState a = make("a", 1);
    ClusterState b = make("b", 1);

    assertFalse(a.secret().equals(b.secret()) || a.adminToken().equals(b.adminToken()));
    assertFalse(a.secret().equals(a.adminToken()));
  }

  @Test
  void chooses_the_only_cluster() {
    make("demo", 1);

    assertEquals("demo", home().choose(Optional.empty()).name());
    assertEquals("demo", home().inUse().orElseThrow().name());
  }

  @Test
  void the_cluster_of_a_search_is_used_only_by_its_name_and_that_of_a_script_if_it_is_alone()
      throws Exception {
    make("search", 1);
    Files.createFile(home().folder("search").ownerFile());
    assertEquals(Optional.empty(), home().inUse());

    make("script", 1);
    Files.createFile(home().folder("script").ownerFile());
    home().folder("script").markScripted();
    assertEquals("script", home().choose(Optional.empty()).name());

    make("mine", 1);

    assertEquals("mine", home().choose(Optional.empty()).name());
    assertEquals("search", home().choose(Optional.of("search")).name());
  }

  @Test
  void refuses_to_choose_between_several_clusters() {
    make("a", 1);
    make("b", 1);

    ClusterException refused =
        assertThrows(ClusterException.class, () -> home().choose(Optional.empty()));

    assertEquals(
        "several clusters exist (a, b): name one with --cluster NAME, or select one with mqctl"
            + " cluster use NAME.",
        refused.getMessage());
    assertEquals("b", home().choose(Optional.of("b")).name());
    assertEquals(Optional.empty(), home().inUse());
  }

  @Test
  void chooses_the_current_cluster_unless_another_is_named() {
    make("a", 1);
    make("b", 1);

    home().use("a");

    assertEquals("a", home().choose(Optional.empty()).name());
    assertEquals("b", home().choose(Optional.of("b")).name());
    assertEquals(Optional.empty(), home().forgetIfGone());
  }

  @Test
  void switches_between_the_last_two_clusters() {
    make("a", 1);
    make("b", 1);
    assertThrows(ClusterException.class, () -> home().usePrevious());
    home().use("a");
    home().use("b");
    home().use("b");

    assertEquals("a", home().usePrevious().name());
    assertEquals("b", home().usePrevious().name());
  }

  @Test
  void forgets_a_removed_current_cluster_but_not_the_previous_one() throws IOException {
    make("a", 1);
    make("b", 1);
    home().use("b");
    home().use("a");
    LocalFiles.deleteTree(home().folder("a").path());

    assertEquals("b", home().choose(Optional.empty()).name(), "the only one there is");
    assertEquals(Optional.of("a"), home().forgetIfGone());
    assertEquals(Optional.empty(), home().forgetIfGone());
    assertEquals("b", home().usePrevious().name());
  }

  @Test
  void refuses_to_select_a_missing_cluster() {
    make("a", 1);
    home().use("a");

    assertEquals(
        "there is no cluster x; mqctl cluster list shows all clusters.",
        assertThrows(ClusterException.class, () -> home().use("x")).getMessage());

    assertEquals(new StateHome.Selection(Optional.of("a"), Optional.empty()), home().selection());
  }

  @Test
  void reports_a_damaged_selection_file() throws IOException {
    make("a", 1);
    Files.writeString(temporary.resolve("mqctl/use.json"), "a");

    ClusterException refused =
        assertThrows(ClusterException.class, () -> home().choose(Optional.empty()));

    assertTrue(refused.getMessage().contains("Remove it"), refused.getMessage());
  }

  @Test
  void suggests_to_start_the_first_cluster() {
    assertEquals(
        "there is no cluster yet; mqctl cluster up starts one.",
        assertThrows(ClusterException.class, () -> home().choose(Optional.empty())).getMessage());
    assertThrows(ClusterException.class, () -> home().choose(Optional.of("x")));
  }

  @Test
  void refuses_names_that_are_no_directory_names() {
    for (String name : List.of("", "..", "a/b", "-x", ".hidden")) {
      assertThrows(ClusterException.class, () -> home().folder(name), name);
    }
  }
}
