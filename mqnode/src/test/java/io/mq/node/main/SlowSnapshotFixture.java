package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** Makes a follower need a snapshot of several pieces, and slows that down. */
@Execution(CONCURRENT)
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class SlowSnapshotFixture {

  private static final String[] TOKEN = {"Authorization", "Bearer token"};
  private static final int LARGE_MESSAGES = 4;
  private static final int LARGE_BYTES = 100_000;

  /** Sending one piece takes a second. */
  private static final int BYTES_PER_SECOND = 128 << 10;

  /**
   * Long timeouts, so that a busy machine does not cause elections. Short ticks, because a leader
   * keeps its log for a stopped follower for 1,000 of them.
   */
  static final NodeTiming PATIENT = new NodeTiming(5, 50, 300_000, 600_000);

  static final NodeSnapshots OFTEN =
      new NodeSnapshots(1 << 30, 100, NodeSnapshots.DEFAULT.segmentBytes());

  @TempDir Path folder;

  void sendSlowly(String types, NodeTiming timing) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3, timing, OFTEN)) {
      cluster.startAll();
      int leader = cluster.awaitLeader();
      int behind = leader % 3 + 1;
      int other = behind % 3 + 1;
      cluster.stop(behind);
      putUntilTheLogIsGone(cluster, leader);
      long term = cluster.state(leader).term();
      fault(
          cluster,
          leader,
          "{'effect':'bandwidth','bytesPerSecond':%d,'direction':'out','messages':[%s]}"
              .formatted(BYTES_PER_SECOND, types));

      cluster.start(behind);
      String sending = "n" + leader + " sending the snapshot to n" + behind;
      cluster.awaitLog(sending);
      int begun = (int) cluster.log.stream().takeWhile(line -> !line.contains(sending)).count();
      // From now on, the leader depends on the replies of the slow follower.
      cluster.stop(other);
      int readsMeanwhile = 0;
      try (HttpCaller client = cluster.client(leader)) {
        while (!hasLine(cluster, begun, "n" + behind + " installed snapshot")) {
          assertEquals(200, client.call("GET", "/topic", null).statusCode());
          readsMeanwhile++;
        }
      }

      assertTrue(readsMeanwhile > 0, "reads that the follower vouched for: " + readsMeanwhile);
      assertEquals(term, cluster.state(leader).term());
      List<String> since = cluster.log.stream().skip(begun).toList();
      assertTrue(since.stream().noneMatch(line -> line.contains("candidate")), since.toString());
    }
  }

  /** Creates a snapshot of several pieces, followed by small entries. */
  static void putUntilTheLogIsGone(TestCluster cluster, int leader) throws Exception {
    try (HttpCaller client = cluster.client(leader)) {
      assertEquals(201, client.call("PUT", "/topic", "{\"topic\":\"t\"}").statusCode());
      for (int i = 0; i < LARGE_MESSAGES; i++) {
        put(client, "x".repeat(LARGE_BYTES));
      }
      long large = cluster.state(leader).lastIndex();
      while (cluster.state(leader).firstIndex() <= large) {
        put(client, "small");
      }
    }
  }

  private static void put(HttpCaller client, String message) throws Exception {
    String body = "{\"topic\":\"t\",\"message\":\"" + message + "\"}";
    assertEquals(201, client.call("PUT", "/message", body).statusCode());
  }

  static void fault(TestCluster cluster, int at, String fault) throws Exception {
    String body = "{\"faults\":[" + fault.replace('\'', '"') + "]}";
    try (HttpCaller admin = cluster.admin(at)) {
      HttpResponse<String> answer = admin.call("PUT", "/admin/faults", body, TOKEN);
      assertEquals(200, answer.statusCode(), answer.body());
    }
  }

  private static boolean hasLine(TestCluster cluster, int from, String part) {
    List<String> lines = List.copyOf(cluster.log);
    return lines.subList(from, lines.size()).stream().anyMatch(line -> line.contains(part));
  }
}
