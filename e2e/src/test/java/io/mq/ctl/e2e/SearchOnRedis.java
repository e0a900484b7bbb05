package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a cluster file for Redis, and searches it with a shell script as its tests. */
abstract class SearchOnRedis {

  /** Redis with its default settings, which keep no log of writes. */
  static final String REDIS =
      """
      nodes: 1
      command: redis-server --bind {ip} --port {port}
      keeps_data: true
      ready: "{port}"
      """;

  /**
   * Defines {@code redis}, and counts the runs on this cluster in {@code $runs}. It sleeps because
   * mqctl repeats it at once, which would keep a core busy.
   */
  private static final String PRELUDE =
      """
      set -e
      sleep 0.2
      redis() { timeout 20 redis-cli -e -h "$MQ_N1_HOST" -p "$MQ_N1_PORT" "$@"; }
      echo >> "${0%/*}/$MQ_CLUSTER.log"
      runs=$(wc -l < "${0%/*}/$MQ_CLUSTER.log")
      """;

  @TempDir Path folder;
  Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    RequiredProgram.find("redis-server");
    Files.writeString(folder.resolve("cluster.yaml"), REDIS);
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    if (mqctl != null) {
      mqctl.close();
    }
  }

  void writeTest(String script) throws IOException {
    Files.writeString(folder.resolve("test.sh"), PRELUDE + script);
  }

  Ended search(String options) {
    return mqctl.run(
        "chaos search -f %1$s/cluster.yaml --runs %1$s/runs --skip points --confirm 1 %2$s -- sh %1$s/test.sh"
            .formatted(folder, options));
  }

  /** Starts a JVM, which only tests of the current folder, of signals and of quoting need. */
  Ended shell(String line) throws IOException, InterruptedException {
    return mqctl.shell(folder, line);
  }

  static void assertSays(int status, String pattern, Ended run) {
    assertEquals(status, run.status(), run.toString());
    assertTrue(
        Pattern.compile(pattern, Pattern.DOTALL).matcher(run.err() + run.out()).find(),
        run.toString());
  }

  /** Searches with a test that holds a lock for some seconds, and complains if another one does. */
  void assertGetsOneCluster(String complaint, String seconds) throws Exception {
    // The sandbox shows the tests their folder only if the cluster names it.
    String options = "--protected-mode no --logfile {folder}/redis.log --bind";
    Files.writeString(
        folder.resolve("cluster.yaml"), REDIS.replace("--bind", options) + "sandbox: true\n");
    writeTest(
        """
        mkdir "${0%%/*}/lock" || { echo '%s'; exit 1; }
        trap 'rmdir "${0%%/*}/lock"' EXIT
        sleep %s
        redis ping
        """
            .formatted(complaint, seconds));

    assertSays(
        0,
        "One cluster worked at a time.*OK The system came back from all 4 faults",
        search("--only kill,restart,pause,slow --for 2s --jobs 2"));
  }
}
