package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.Founding;
import io.mq.node.replica.identity.KnownPeers;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.tools.offline.BackupCommand;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Real nodes start on the wrong disks, and the operator does what their messages advise. */
final class FoundingIT {

  private static final String[] TOKEN = {"Authorization", "Bearer token"};

  @TempDir private Path folder;
  private TestCluster cluster;

  @BeforeEach
  void describe() throws IOException {
    cluster = new TestCluster(folder, 3);
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void servers_found_a_cluster_on_an_order_although_one_was_set_up_twice() throws Exception {
    cluster.bootstrap = Bootstrap.ORDERED;
    Files.createDirectories(cluster.data(1).resolve("lost+found"));
    cluster.start(1);
    cluster.start(2);
    cluster.awaitLog("n1 link to n2 up");
    assertTrue(order(1).contains("has not met [n3]"));
    cluster.stop(2);
    unmount(2, "first try");
    cluster.start(2);
    cluster.start(3);
    waitFor("the order").until(() -> order(1).startsWith("202"));
    cluster.stop(1);
    cluster.start(1);
    assertTrue(post(1, "/admin/election").contains("cannot vote"), "a restart forgets the order");

    for (int node : cluster.running()) {
      waitFor("the order").until(() -> order(node).startsWith("202"));
    }

    put("hello");
    awaitOneFounding();
    assertTrue(order(2).contains("already founded"));
  }

  @Test
  void a_refused_start_on_an_old_copy_does_not_harm_the_right_disk() throws Exception {
    cluster.startAll();
    put("first");
    awaitOneFounding();
    int follower = cluster.awaitLeader() % 3 + 1;
    int other = follower % 3 + 1;
    // A copy of a running node has all its starts, so only the leader can tell that it is old.
    Path copy = Files.createDirectory(folder.resolve("copy"));
    copyFiles(cluster.data(follower), copy);
    put("second");
    cluster.awaitLeader(leader ->
        leader.followers().stream().allMatch(it -> it.matchIndex() == leader.lastIndex()));
    cluster.stop(follower);
    Path right = unmount(follower, "right");
    Files.move(copy, cluster.data(follower));

    cluster.start(follower);
    assertTrue(awaitRefusal(follower).contains("old copy"));
    unmount(follower, "refused");
    Files.move(right, cluster.data(follower));
    cluster.start(follower);

    put("third");
    awaitOneFounding();
    assertFalse(cluster.node(follower).failure().isDone());
    assertTrue(cluster.state(other).links().stream().allMatch(link -> link.refusal().isEmpty()));
  }

  @Test
  void a_node_with_a_backup_joins_the_others_only_after_it_has_given_it_up() throws Exception {
    cluster.start(2);
    cluster.start(3);
    put("new");
    cluster.stopAll();
    backUp(cluster.data(2), cluster.data(3));
    InitialData.restore(
        cluster.data(1),
        InitialData.setup(cluster.options(1).config(), false, Bootstrap.NEW),
        folder.resolve("saved"),
        Long.MAX_VALUE,
        false);

    cluster.start(2);
    cluster.start(3);
    cluster.awaitLeader();
    cluster.start(1);

    for (int node : List.of(1, 2)) {
      waitFor("the reason")
          .until(
              () -> cluster.state(node).links().getFirst().refusal().orElse(""),
              text -> text.matches("n1 starts from backup \\w+ and n2 from empty queues; give .*"));
    }
    assertEquals(0, cluster.state(1).lastTerm());
    cluster.stop(1);
    unmount(1, "restored");
    cluster.start(1);
    awaitOneFounding();
  }

  @Test
  void a_second_founding_stops_even_after_a_restart_and_its_messages_can_be_saved()
      throws Exception {
    cluster.bootstrap = Bootstrap.MAJORITY;
    cluster.startAll();
    put("first");
    awaitOneFounding();
    cluster.stopAll();
    Path right = unmount(1, "right");
    unmount(2, "lost");
    cluster.start(1);
    cluster.start(2);
    put("second");
    awaitOneFounding();
    cluster.stopAll();

    cluster.start(1);
    cluster.start(3);

    awaitDisplaced(cluster);
    cluster.awaitLog("n3 refuses n1: n1 and n3 belong to two clusters");
    cluster.stopAll();
    Path second = unmount(1, "second");
    assertTrue(backUp(second, cluster.data(3)).contains("two clusters"));
    assertTrue(
        backUp(withoutFounding(second), withoutFounding(cluster.data(3))).contains("two clusters"));
    backUp(second, cluster.data(2));
    assertTrue(
        Files.readString(folder.resolve("saved"), StandardCharsets.ISO_8859_1).contains("second"));
    Files.move(right, cluster.data(1));
    cluster.start(1);
    cluster.start(3);
    put("third");
    assertEquals(2, cluster.state(cluster.awaitLeader()).messagesPut());
  }

  @Test
  void a_server_that_founds_again_by_its_old_file_stops_when_the_grown_cluster_serves()
      throws Exception {
    cluster.startAll();
    put("first");
    awaitOneFounding();
    cluster.stopAll();
    try (TestCluster second = new TestCluster(folder.resolve("second"), 1)) {
      second.bootstrap = Bootstrap.ORDERED;
      second.move(cluster.address(1));
      second.start(1);
      assertTrue(readiness(second).contains("NOT_FOUNDED: "));
      try (HttpCaller admin = second.admin(1)) {
        assertTrue(admin.answer("POST", "/admin/init", "{}", TOKEN).startsWith("202"));
      }
      second.awaitLeader();
      waitFor("the id").until(() -> second.state(1).founding().orElseThrow().id() != null);
      cluster.start(2);
      cluster.awaitLog("n2 refuses n1");
      assertNull(second.state(1).divergence(), "a disk without a leader stops nothing");

      cluster.start(3);
      put("second");

      awaitDisplaced(second);
      second.stop(1);
      second.start(1);
      awaitDisplaced(second);
      put("third");
    }
  }

  /** Waits until n1 says that it is in a second cluster, and refuses clients. */
  private static void awaitDisplaced(TestCluster side) throws Exception {
    waitFor("the end of n1's service").until(() -> side.state(1).divergence() != null);
    assertTrue(readiness(side).matches("(?s)503.*second cluster.*mqnode backup.*"));
    try (HttpCaller client = side.client(1)) {
      assertEquals(503, client.call("PUT", "/v1/topics/refused", null).statusCode());
    }
  }

  private static String readiness(TestCluster side) throws Exception {
    try (HttpCaller client = side.client(1)) {
      return client.answer("GET", "/readyz", null);
    }
  }

  /** Returns a copy of a directory as a release that knows no founding would have left it. */
  private Path withoutFounding(Path data) throws IOException {
    Path copy = Files.createTempDirectory(folder, "earlier");
    copyFiles(data, copy);
    try (FileDisk disk = FileDisk.open(copy)) {
      KnownPeers.open(disk).admitted(Founding.UNKNOWN);
    }
    return copy;
  }

  private String order(int node) throws Exception {
    return post(node, "/admin/init");
  }

  private String post(int node, String path) throws Exception {
    try (HttpCaller admin = cluster.admin(node)) {
      return admin.answer("POST", path, "{}", TOKEN);
    }
  }

  private void put(String message) throws Exception {
    int leader = cluster.awaitLeader();
    try (HttpCaller client = cluster.client(leader)) {
      waitFor("the topic")
          .until(
              () -> client.call("PUT", "/v1/topics/t", null).statusCode(),
              status -> status == 201 || status == 409);
      long before = cluster.state(leader).messagesPut();
      assertEquals(201, client.call("POST", "/v1/topics/t/messages", message).statusCode());
      waitFor("the put").until(() -> cluster.state(leader).messagesPut() > before);
    }
  }

  /**
   * Waits until all running nodes count, talk to each other, and have the same founding and log.
   */
  private void awaitOneFounding() {
    waitFor("one founding")
        .untilAsserted(() -> {
          AdminState first = cluster.state(cluster.running().getFirst());
          assertNotNull(first.founding().orElseThrow().id());
          for (int node : cluster.running()) {
            AdminState state = cluster.state(node);
            assertTrue(state.founding().orElseThrow().joined(), cluster.log::toString);
            assertEquals(first.founding(), state.founding());
            assertEquals(first.lastIndex(), state.appliedIndex());
            assertEquals(
                cluster.running().size() - 1,
                state.links().stream().filter(AdminState.Link::outgoing).count());
          }
        });
  }

  private String awaitRefusal(int node) throws Exception {
    waitFor("the refusal").until(cluster.node(node).failure()::isDone);
    String reason = cluster.node(node).failure().join();
    cluster.stop(node);
    return reason;
  }

  private Path unmount(int node, String name) throws IOException {
    return Files.move(cluster.data(node), folder.resolve(name));
  }

  /** Leaves out the lock, because closing any descriptor of it would release it. */
  private static void copyFiles(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(each -> !each.toString().matches(".*(lock|tmp)")).toList()) {
        Files.write(to.resolve(file.getFileName()), Files.readAllBytes(file));
      }
    }
  }

  /** Returns what {@code mqnode backup} says. */
  private String backUp(Path one, Path other) {
    StringWriter said = new StringWriter();
    new CommandLine(new BackupCommand())
        .setOut(new PrintWriter(said))
        .setErr(new PrintWriter(said))
        .execute(folder.resolve("saved").toString(), one.toString(), other.toString());
    return said.toString();
  }
}
