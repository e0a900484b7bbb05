package io.mq.node.server.loop;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Command;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Limits;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.monitor.Probes;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StalledLoopTest {

  @Test
  void a_node_is_neither_alive_nor_ready_while_its_event_loop_hangs(@TempDir Path directory)
      throws Exception {
    LocalCluster cluster = new LocalCluster(directory, 1);
    cluster.startAll();
    NodeLoop loop = cluster.awaitLeader();
    loop.execute(new Command.CreateTopic("t"), AnswerMemory.UNLIMITED).join();
    Probes probes = new Probes(loop, 200);
    ListeningPort port = ListeningPort.bind("127.0.0.1", 0);
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    try (HttpServer server =
            HttpServer.start(
                "test", port, Set.of(), probes.routes(), Limits.ofPeerPort(), _ -> {});
        HttpCaller caller = new HttpCaller(server.port())) {
      var _ = loop.sampleTopics(1, _ -> release.join());

      for (String probe : new String[] {"/livez", "/readyz"}) {
        waitFor(probe).until(() -> caller.answer("GET", probe, null).startsWith("503 STALLED"));
      }

      release.complete(true);
      waitFor("ready").until(() -> caller.answer("GET", "/readyz", null), "200 ok\n"::equals);

      probes.stopping();
      assertTrue(caller.answer("GET", "/readyz", null).startsWith("503 STOPPING"));
    } finally {
      release.complete(true);
      cluster.stopAll();
    }
  }
}
