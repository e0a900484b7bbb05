package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.KnownPeers;
import io.mq.node.replica.identity.Origin;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Processes under a supervisor lose disks at the worst moment: only the leader and one follower
 * have a message, and that follower is the first to lose its disk.
 */
final class LostDisksIT {

  enum Role {
    LEADER,
    HOLDER,
    LAGGARD
  }

  private static final List<Integer> ALL = List.of(1, 2, 3);

  @TempDir private Path folder;
  private List<NodeAddress> addresses;
  private Supervisor nodes;

  /** The nodes in the order of {@link Role}. */
  private final List<Integer> cast = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void an_emptied_node_does_not_elect_the_node_that_lacks_a_message() throws Exception {
    lose(Bootstrap.MAJORITY, List.of(Role.HOLDER), List.of(Role.HOLDER, Role.LAGGARD, Role.LEADER));
  }

  @Test
  void two_emptied_servers_found_no_cluster_while_the_third_is_down() throws Exception {
    lose(
        Bootstrap.ALL,
        List.of(Role.HOLDER, Role.LAGGARD),
        List.of(Role.HOLDER, Role.LAGGARD, Role.LEADER));
  }

  @Tag("soak")
  @Tag("long")
  @ParameterizedTest(name = "{0} emptied, started in the order {1}")
  @MethodSource("matrix")
  void no_order_of_starts_loses_a_message(List<Role> emptied, List<Role> order) throws Exception {
    lose(Bootstrap.ALL, emptied, order);
  }

  /** An order without the leader leaves it running. */
  static Stream<Arguments> matrix() {
    List<List<Role>> orders = new ArrayList<>();
    for (List<Role> two :
        List.of(List.of(Role.HOLDER, Role.LAGGARD), List.of(Role.LAGGARD, Role.HOLDER))) {
      orders.add(two);
      for (int place = 0; place <= two.size(); place++) {
        List<Role> three = new ArrayList<>(two);
        three.add(place, Role.LEADER);
        orders.add(three);
      }
    }
    return Stream.of(List.of(Role.HOLDER), List.of(Role.HOLDER, Role.LAGGARD))
        .flatMap(emptied -> orders.stream().map(order -> Arguments.of(emptied, order)));
  }

  private void lose(Bootstrap bootstrap, List<Role> emptied, List<Role> order) throws Exception {
    found(bootstrap);
    nodes.kill(node(Role.LAGGARD));
    await("a put", () -> ask("POST", "/v1/topics/t/messages", "precious") != null);
    for (Role role : order) {
      if (role != Role.LAGGARD) {
        nodes.kill(node(role));
      }
    }
    for (Role role : emptied) {
      Files.move(nodes.data(node(role)), folder.resolve("lost-" + role));
    }

    for (Role role : order) {
      start(node(role));
      if (role == order.get(1) && order.getLast() == Role.LEADER && emptied.size() == 2) {
        await(
            "the reason", () -> nodes.log(node(role)).contains("all are up and new; waiting for"));
      }
    }

    for (Role role : emptied) {
      awaitRefusal(node(role), "has a different data directory");
    }
    if (emptied.size() == 2) {
      assertNull(ask("PUT", "/v1/topics/other", null), "one disk of three serves");
      Files.move(nodes.data(node(Role.LAGGARD)), folder.resolve("refused"));
      Files.move(folder.resolve("lost-" + Role.LAGGARD), nodes.data(node(Role.LAGGARD)));
      start(node(Role.LAGGARD));
    }
    assertMessageSurvives();
  }

  @Test
  void an_old_copy_does_not_elect_the_node_that_lacks_a_message() throws Exception {
    found(Bootstrap.MAJORITY);
    int holder = node(Role.HOLDER);
    nodes.kill(holder);
    Path copy = Files.createDirectory(folder.resolve("copy"));
    try (Stream<Path> files = Files.list(nodes.data(holder))) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    start(holder);
    await(
        "its start to be known",
        () -> isReady(holder) && knowsAsOld(node(Role.LAGGARD), holder, copy));
    nodes.kill(node(Role.LAGGARD));
    await("a put", () -> ask("POST", "/v1/topics/t/messages", "precious") != null);
    nodes.kill(node(Role.LEADER));
    nodes.kill(holder);
    Files.move(nodes.data(holder), folder.resolve("lost"));
    Files.move(copy, nodes.data(holder));

    start(holder);
    start(node(Role.LAGGARD));

    awaitRefusal(holder, "runs on an old copy");
    start(node(Role.LEADER));
    assertMessageSurvives();
  }

  private boolean knowsAsOld(int witness, int node, Path copy) throws IOException {
    try (FileDisk own = FileDisk.openReadOnly(nodes.data(witness));
        FileDisk old = FileDisk.openReadOnly(copy)) {
      return KnownPeers.open(own)
          .isStranger(
              new NodeId(node),
              KnownPeers.open(old).directory(Origin.read(old).orElseThrow()),
              AdmissionRules.SOUND);
    }
  }

  private void found(Bootstrap bootstrap) throws Exception {
    addresses = ALL.stream().map(new TestCluster(folder, 3)::address).toList();
    nodes = new Supervisor(folder, addresses, bootstrap);
    ALL.forEach(nodes::start);
    // A PUT whose answer is lost to an election may have worked, and each later one then gets 409.
    await(
        "a topic",
        () -> ask("PUT", "/v1/topics/t", null) != null || ask("GET", "/v1/topics/t", null) != null);
    for (int node : ALL) {
      await("n" + node, () -> isReady(node) && nodes.log(node).split("link to n\\d up").length > 2);
    }
    await(
        "a leader",
        () -> {
          for (int node : ALL) {
            if (cast.isEmpty()
                && call(node, "GET", "/status", null).body().contains("\"Leader\"")) {
              cast.add(node);
            }
          }
          return !cast.isEmpty();
        });
    ALL.stream().filter(node -> node.intValue() != cast.getFirst()).forEach(cast::add);
  }

  private int node(Role role) {
    return cast.get(List.of(Role.values()).indexOf(role));
  }

  private void start(int node) {
    nodes.start(node);
    await("the start of n" + node, () -> nodes.log(node).matches("(?s).*(serves |rejected).*"));
  }

  /** Waits until the node has been started again and has exited again, and stops it. */
  private void awaitRefusal(int node, String reason) throws IOException {
    await("the refusal of n" + node, () -> nodes.log(node).contains("(recorded in "));
    String log = nodes.log(node);
    assertTrue(log.contains(reason) && log.contains("mqctl node rejoin n" + node), log);
    assertFalse(
        log.contains("joined:") || log.contains(" candidate ") || log.contains(" leader t"), log);
    assertNotEquals(0, nodes.restarts(node));
    nodes.kill(node);
  }

  private void assertMessageSurvives() {
    List<String> bodies = new ArrayList<>();
    await(
        "an answer",
        () -> {
          String body = ask("GET", "/v1/topics/t/messages", null);
          return body != null && bodies.add(body);
        });
    assertTrue(bodies.getFirst().contains("precious"), bodies.toString());
  }

  /** Returns the body of a successful response from any node, or null. */
  private String ask(String method, String path, String body) throws Exception {
    for (int node : ALL) {
      try {
        HttpResponse<String> response = call(node, method, path, body);
        if (response.statusCode() / 100 == 2) {
          return response.body();
        }
      } catch (IOException down) {
        // Another node may be up.
      }
    }
    return null;
  }

  private boolean isReady(int node) throws Exception {
    return call(node, "GET", "/readyz", null).statusCode() == 200;
  }

  private HttpResponse<String> call(int node, String method, String path, String body)
      throws Exception {
    try (HttpCaller client = new HttpCaller(addresses.get(node - 1).port())) {
      return client.call(method, path, body);
    }
  }

  private void await(String what, Callable<Boolean> condition) {
    waitFor(what)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> {
          nodes.supervise();
          return condition.call();
        });
  }
}
