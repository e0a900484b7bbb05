package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.server.api.HttpCaller;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts nodes, and injects faults into them. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class RealLinksFixture {

  static final String[] TOKEN = {"Authorization", "Bearer token"};
  static final int DELAY_MILLIS = 150;

  @TempDir Path folder;

  TestCluster started() throws Exception {
    TestCluster cluster = new TestCluster(folder, 3);
    cluster.startAll();
    return cluster;
  }

  static void add(TestCluster cluster, int number, String fault) throws Exception {
    try (HttpCaller admin = cluster.admin(number)) {
      String body = "{\"faults\":[" + fault.replace('\'', '"') + "]}";
      HttpResponse<String> answer = admin.call("PUT", "/admin/faults", body, TOKEN);
      assertEquals(200, answer.statusCode(), answer.body());
    }
  }

  /** On a busy machine any single put may be slow. */
  static long fastestPutMillis(HttpCaller client) throws Exception {
    long fastest = Long.MAX_VALUE;
    for (int i = 0; i < 5; i++) {
      long begin = System.nanoTime();
      client.call("PUT", "/message", "{\"topic\":\"t\",\"message\":\"x\"}");
      fastest = Math.min(fastest, System.nanoTime() - begin);
    }
    return TimeUnit.NANOSECONDS.toMillis(fastest);
  }
}
