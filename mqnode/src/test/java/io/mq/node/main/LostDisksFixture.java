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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs three nodes under a supervisor, and takes their disks away. */
abstract class LostDisksFixture {

  enum Role {
    LEADER,
    HOLDER,
    LAGGARD
  }

  static final List<Integer> ALL = List.of(1, 2, 3);

  @TempDir Path folder;
  private List<NodeAddress> addresses;
  Supervisor nodes;

  /** The nodes in the order of {@link Role}. */
  private final List<Integer> cast = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.close();
  }

  void lose(Bootstrap bootstrap, List<Role> emptied, List<Role> order) throws Exception {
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

  boolean knowsAsOld(int witness, int node, Path copy) throws IOException {
    try (FileDisk own = FileDisk.openReadOnly(nodes.data(witness));
        FileDisk old = FileDisk.openReadOnly(copy)) {
      return KnownPeers.open(own)
          .isStranger(
              new NodeId(node),
              KnownPeers.open(old).directory(Origin.read(old).orElseThrow()),
              AdmissionRules.SOUND);
    }
  }

  void found(Bootstrap bootstrap) throws Exception {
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

  int node(Role role) {
    return cast.get(List.of(Role.values()).indexOf(role));
  }

  void start(int node) {
    nodes.start(node);
    await("the start of n" + node, () -> nodes.log(node).matches("(?s).*(serves |rejected).*"));
  }

  /** Waits until the node has been started again and has exited again, and stops it. */
  void awaitRefusal(int node, String reason) throws IOException {
    await("the refusal of n" + node, () -> nodes.log(node).contains("(recorded in "));
    String log = nodes.log(node);
    assertTrue(log.contains(reason) && log.contains("mqctl node rejoin n" + node), log);
    assertFalse(
        log.contains("joined:") || log.contains(" candidate ") || log.contains(" leader t"), log);
    assertNotEquals(0, nodes.restarts(node));
    nodes.kill(node);
  }

  void assertMessageSurvives() {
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
  String ask(String method, String path, String body) throws Exception {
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

  boolean isReady(int node) throws Exception {
    return call(node, "GET", "/readyz", null).statusCode() == 200;
  }

  private HttpResponse<String> call(int node, String method, String path, String body)
      throws Exception {
    try (HttpCaller client = new HttpCaller(addresses.get(node - 1).port())) {
      return client.call(method, path, body);
    }
  }

  void await(String what, Callable<Boolean> condition) {
    waitFor(what)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> {
          nodes.supervise();
          return condition.call();
        });
  }
}
