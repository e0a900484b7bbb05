package io.mq.node.main;

import io.mq.node.replica.identity.Bootstrap;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Processes under a supervisor lose disks at the worst moment: only the leader and one follower
 * have a message, and that follower is the first to lose its disk.
 */
final class LostDisksIT extends LostDisksFixture {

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
}
