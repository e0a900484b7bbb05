package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** SIGTERM at a point, on a worker that finishes the job in its hands before it exits. */
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class DeploymentsIT {

  /** Takes the host of Redis and its data folder. It says in which step it has got the signal. */
  private static final String WORKER =
      """
      exec 3<> /dev/tcp/$1/6379 || exit 1
      trap 'stopping=$step' TERM
      until [ -n "$stopping" ]; do
        step=charge
        printf 'INCR charges\\r\\n' >&3
        until read -r answer <&3; do [ $? -gt 128 ] || exit 1; done
        step=receipt
        echo "$answer" >> "$2/receipts"
        step=idle
        sleep 0.2
      done
      echo "finished the job after a signal in the step $stopping"
      """;

  @TempDir Path folder;
  private Tool mqctl;

  /** Gives podman a store of its own. */
  @BeforeEach
  void open() throws IOException {
    Stream.of("bash", "redis-server", "redis-cli").forEach(RequiredProgram::find);
    Files.writeString(folder.resolve("worker.sh"), WORKER);
    Path storage =
        Files.writeString(
            folder.resolve("storage.conf"),
            """
            [storage]
            driver = "vfs"
            graphroot = "%1$s/store"
            rootless_storage_path = "%1$s/store"
            runroot = "%1$s/run"
            """
                .formatted(folder));
    mqctl = new Tool(Map.of("CONTAINERS_STORAGE_CONF", storage.toString()));
  }

  @AfterEach
  void close() throws Exception {
    if (mqctl != null) {
      var _ = shell("rm -rf store 2> /dev/null || podman unshare rm -rf store");
      mqctl.close();
    }
  }

  private Ended shell(String line) throws Exception {
    return mqctl.runProgram(Path.of("/bin/sh"), "-c", "cd '" + folder + "' && " + line);
  }

  private void assertFinishesBothJobs(String file) throws Exception {
    Files.writeString(
        folder.resolve("s.yaml"),
        """
        duration: 5m
        linger: 0s
        faults:
          - {kind: terminate, nodes: n2, before: request INCR, for: 0s}
          - {kind: terminate, nodes: n2, before: write *receipts, after: 0s, for: 0s}
        """);

    Ended run =
        shell(
            "'%s' chaos run -f %s --schedule s.yaml -- sh -c 'sleep 0.2; redis-cli -h db ping'"
                .formatted(mqctl.launcher(), file));

    Path logs = LiveRun.ok(run, folder.resolve("runs")).folder().resolve("logs");
    assertEquals(
        List.of(
            "finished the job after a signal in the step charge",
            "finished the job after a signal in the step receipt"),
        Files.readAllLines(logs.resolve("n2.log")).stream()
            .filter(line -> line.startsWith("finished"))
            .toList());
  }

  @Test
  void a_node_gets_the_signal_at_a_packet_and_at_a_call_and_finishes_its_job() throws Exception {
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        nodes: 2
        sandbox: true
        keeps_data: true
        one_by_one: true
        port: 6379
        command: redis-server --protected-mode no
        ready: redis-cli -h db ping
        per_node:
          n1: {names: [db]}
          n2: {command: "bash {folder}/worker.sh db {data}"}
        """);

    assertFinishesBothJobs("cluster.yaml");
  }

  @Test
  void so_does_a_container() throws Exception {
    Stream.of("podman", "crun", "newuidmap", "docker-compose").forEach(RequiredProgram::find);
    Path image = Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/image.sh");
    Ended built = shell("'" + image + "' tools redis-server redis-cli bash");
    assertEquals(0, built.status(), built.toString());
    Files.writeString(
        folder.resolve("compose.yaml"),
        """
        services:
          db:
            image: tools
            entrypoint: [redis-server, --protected-mode, "no"]
            volumes: [kept:/data]
            healthcheck: {test: [CMD, redis-cli, ping]}
          worker:
            image: tools
            entrypoint: [bash, /worker.sh, db, /data]
            volumes: [./worker.sh:/worker.sh:ro, receipts:/data]
            depends_on: {db: {condition: service_healthy}}
        volumes: {kept: {}, receipts: {}}
        """);

    assertFinishesBothJobs("compose.yaml");
  }
}
