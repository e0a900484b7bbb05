package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.Operation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The machines of a sandbox: what they see, and that nothing of them is left behind. */
@EnabledOnOs(OS.LINUX)
class SandboxIT {

  /** A name that no folder of this machine has. */
  private static final String OWN = "mq-sandbox-test";

  /** A daemon: its command returns at once. It is on a port that usually needs root. */
  private static final String DAEMON =
      """
      nodes: 2
      sandbox: true
      command: [redis-server, /etc/mq-sandbox-test/conf/redis.conf]
      ready: 80
      port: 80
      data_path: /var/lib/mq-sandbox-test
      keeps_data: true
      publish: ["n2:80"]
      per_node: {n2: {names: [cache]}}
      files:
        /etc/mq-sandbox-test/conf/redis.conf: |
          daemonize yes
          port {port}
          protected-mode no
          dir /var/lib/mq-sandbox-test
          appendonly yes
          appendfsync no
        /etc/os-release: "{node}"
        /var/lib/mq-sandbox-test/seed: sown
      """;

  @TempDir Path folder;
  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    RequiredProgram.find("redis-server");
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    if (mqctl != null) {
      mqctl.close();
    }
  }

  private String file(String text) throws IOException {
    return Files.writeString(folder.resolve("cluster.yaml"), text).toString();
  }

  private Ended exec(String cluster, String host, String script) {
    return mqctl.run("", "--cluster", cluster, "exec", host, "--", "sh", "-c", script);
  }

  private List<ProcessHandle> processes(String cluster) throws IOException {
    return ProcessHandle.of(mqctl.sidecarPid(cluster)).orElseThrow().descendants().toList();
  }

  private static boolean haveEnded(List<ProcessHandle> processes) {
    return processes.stream().allMatch(process -> process.info().command().isEmpty());
  }

  @Test
  void hosts_and_clusters_share_nothing_but_the_project_and_change_nothing_outside()
      throws IOException {
    String file = file(DAEMON + "setup: [sh, -c, 'hostname > {folder}/setup']");
    String release = Files.readString(Path.of("/etc/os-release"));
    mqctl.run("cluster up --name a -f " + file).done();
    mqctl.run("cluster up --name b -f " + file).done();

    assertEquals("client\n", Files.readString(folder.resolve("setup")));
    assertEquals("n1 n1", exec("a", "n1", "echo $(hostname) $(cat /etc/os-release)").done());
    assertEquals("cache", exec("a", "cache", "hostname").done());
    assertNotEquals("0", exec("a", "n1", "id -u").done());
    assertEquals(42, exec("a", "client", "exit 42").status());
    assertEquals("OK", exec("a", "n1", "redis-cli -h cache -p 80 set key a").done());
    assertEquals("", exec("b", "client", "redis-cli -h n2 -p 80 get key").done());
    assertEquals("1", exec("a", "n1", "grep -lx redis-server /proc/*/comm | wc -l").done());
    String status =
        waitFor("n2 answers")
            .until(
                () -> mqctl.run("--cluster a status"),
                it -> it.status() == 0 && it.out().matches("(?s).* n2 +up .*"))
            .done();
    assertEquals("+PONG", ping(status));
    assertTrue(status.matches("(?s)SERVICE +NODE +STATE +FAULTS .*\\ncache +n2 +up .*"), status);
    assertFalse(status.contains("leader") || status.contains("http:"), status);

    List<String> places =
        List.of("/tmp", "/run", "/dev/shm", "/var/tmp", "/var/log", "/var/cache", "/opt", "/.");
    String each = "for d in " + String.join(" ", places) + "; do ";
    exec("a", "n1", each + "touch $d/" + OWN + " || exit; done").done();
    for (Ended elsewhere :
        List.of(
            exec("a", "n2", each + "ls -d $d/" + OWN + "; done"),
            exec("a", "client", each + "ls -d $d/" + OWN + "; done"),
            exec("b", "n1", each + "ls -d $d/" + OWN + "; done"))) {
      assertEquals("", elsewhere.out());
    }
    assertEquals(1, exec("a", "n1", "touch /usr/" + OWN).status());
    places.forEach(place -> assertFalse(Files.exists(Path.of(place, OWN)), place));
    assertFalse(Files.exists(Path.of("/etc", OWN)) || Files.exists(Path.of("/var/lib", OWN)));
    assertEquals(release, Files.readString(Path.of("/etc/os-release")));
    assertEquals("sown", Files.readString(mqctl.folder("a").resolve("n1/data/seed")));

    String purge =
        "XDG_STATE_HOME=%s %s --cluster a cluster down --purge"
            .formatted(mqctl.state(), mqctl.launcher());
    Ended refused = exec("a", "client", purge);
    assertTrue(refused.err().contains("from inside a sandbox"), refused.toString());

    // Neither a link nor a mount may lead the deletion to the project.
    exec("a", "n1", "ln -s " + folder + " /tmp/link; mkdir -p /tmp/x/y; chmod 0 /tmp/x").done();
    List<ProcessHandle> inside = processes("a");
    mqctl.run("--cluster a cluster down --purge").done();
    assertTrue(haveEnded(inside));
    assertFalse(Files.exists(mqctl.folder("a")));
    assertTrue(Files.exists(Path.of(file)));
    mqctl.run("cluster down").done();
    assertEquals(3, exec("b", "n1", "true").status());
  }

  private static String ping(String status) throws IOException {
    Matcher port = Pattern.compile("127\\.0\\.0\\.1:(\\d+)").matcher(status);
    assertTrue(port.find(), status);
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port.group(1)))) {
      socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readNBytes(5), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void faults_reach_a_daemon_and_it_ends_with_the_sidecar() throws IOException {
    mqctl.run("cluster up --name a -f " + file(DAEMON + "disk_faults: true")).done();
    String state = "cat $(dirname $(grep -lx redis-server /proc/*/comm))/status | grep ^State";

    mqctl.run("pause n1").done();
    waitFor("n1 is paused").until(() -> mqctl.run("status").out().contains("paused"));
    waitFor("its daemon stops").until(() -> exec("a", "n1", state).done().contains("stop"));
    assertEquals(124, exec("a", "client", "timeout 0.3 redis-cli -h n1 -p 80 ping").status());
    mqctl.run("resume n1").done();

    exec("a", "n1", "redis-cli -p 80 set key kept; touch /run/gone /var/log/kept").done();
    mqctl.run("kill n1").done();
    assertEquals(1, exec("a", "client", "redis-cli -h n1 -p 80 ping").status());
    assertEquals("sown", exec("a", "n1", "cat /var/lib/" + OWN + "/seed").done());
    mqctl.run("start n1").done();
    assertEquals("/var/log/kept\n", exec("a", "n1", "ls /run/gone /var/log/kept").out());
    awaitKey("n1", "kept");

    exec("a", "n2", "redis-cli -p 80 set key unsynced").done();
    mqctl.run("power-loss n2 --cluster a").done();
    mqctl.run("start n2").done();
    awaitKey("n2", "");

    mqctl.run("pause n1").done();
    List<ProcessHandle> inside = processes("a");
    ProcessHandle sidecar = ProcessHandle.of(mqctl.sidecarPid("a")).orElseThrow();
    sidecar.destroyForcibly();
    waitFor("all processes have ended").until(() -> haveEnded(inside) && !sidecar.isAlive());
    mqctl.run("start all").done();
    awaitKey("n1", "kept");
  }

  private void awaitKey(String node, String value) {
    waitFor(node + " has loaded its data")
        .until(() -> exec("a", node, "redis-cli -p 80 get key").done().equals(value));
  }

  @Test
  void a_temporary_cluster_removes_itself_when_its_mqctl_is_killed() throws IOException {
    Path script = folder.resolve("script.mq");
    Files.writeString(
        script,
        """
        cluster up --temporary --name a -f %s
        pause n2
        exec client -- sh -c 'touch %s/ready; exec sleep 600'
        """
            .formatted(file(DAEMON), folder));
    Process owner = mqctl.begin("run " + script);
    waitFor("the script has got to its end").until(() -> Files.exists(folder.resolve("ready")));
    List<ProcessHandle> inside = processes("a");
    List<ProcessHandle> commands = owner.descendants().toList();
    String status = mqctl.run("status").out();

    owner.destroyForcibly();

    waitFor("the cluster is gone").until(() -> !Files.exists(mqctl.folder("a")));
    assertTrue(haveEnded(inside));
    waitFor("the command has ended").until(() -> haveEnded(commands));
    assertThrows(IOException.class, () -> ping(status));
    assertTrue(Files.exists(script));
  }

  @Test
  void a_system_is_not_blamed_if_the_sandbox_is_killed() throws IOException, InterruptedException {
    String python = RequiredProgram.find("python3").toRealPath().toString();
    Path program = Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/durable-set.py");
    String text =
        """
        nodes: 1
        sandbox: true
        command: [%s, %s, server, "yes", "{port}", "{ip}"]
        client: [%1$s, %2$s, client]
        """
            .formatted(python, program);
    mqctl.run("cluster up -f " + file(text)).done();
    Path log = mqctl.folder("default").resolve("n1/data/set.log");
    Process run =
        mqctl.begin("chaos run --workload g-set -c 1 --faults none --duration 4m --runs " + folder);
    waitFor("the load has begun").until(() -> log.toFile().length() > 100);

    ProcessHandle.of(mqctl.sidecarPid("default")).orElseThrow().destroyForcibly();

    assertEquals(5, run.waitFor());
    String said = Files.readString(mqctl.state().resolve("begun-stdout"));
    assertTrue(said.contains("sidecar ended during the run"), said);
  }

  @Test
  void the_file_of_an_rrmq_program_needs_only_the_one_line() throws IOException {
    RequiredProgram.find("python3");
    Path example = Tool.root().resolve("examples/programs");
    Files.copy(example.resolve("naive.py"), folder.resolve("naive.py"));
    String file = file(Files.readString(example.resolve("naive.yaml")) + "sandbox: true\n");

    mqctl.run("cluster up -f " + file).done();
    mqctl.run("topic create orders").done();
    mqctl.run("put orders first").done();
    assertEquals("first", mqctl.run("get orders").done());

    String served =
        "when: acknowledged >= 20, until: acknowledged > 5 or failed > 5 or unknown > 5";
    Path schedule = Schedules.of(folder, served + ", kind: isolate, nodes: n1, for: 2m");
    String run = "chaos run --cluster naive --schedule " + schedule + " --runs " + folder;
    // Whether a run this short meets the program's bugs is up to chance.
    String said = mqctl.run(run).toString();
    assertTrue(Pattern.compile("affected [1-9]\\d* of \\d+ packets").matcher(said).find(), said);
    assertTrue(
        HistoryReader.read(folder.resolve("latest/history.jsonl")).operations().stream()
            .anyMatch(it -> it.process().startsWith("c") && it.outcome() == Operation.Outcome.OK),
        said);
  }

  /** Go protects its cache of modules like this, and root would not notice. */
  @Test
  void an_ordinary_user_can_purge_folders_that_a_node_has_protected() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    file(
        """
        nodes: 1
        sandbox: true
        data_path: /data
        ready: test -n ready
        command: [sh, -c, 'mkdir -p /tmp/a/b /data/a/b; chmod 0 /tmp/a /data/a; exec sleep 600']
        """);
    String script =
        """
        PATH=$MQ/mqctl/bin:$PATH
        mqctl cluster up -f ../cluster.yaml
        mqctl exec n1 -- sh -c 'until [ -d /data/a ] && [ ! -r /data/a ]; do sleep 0.1; done'
        mqctl cluster down --purge
        test -z "$(find state -name n1)"
        """;
    Path launcher = Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/without-root.sh");
    Path output = folder.resolve("output");

    Process run =
        new ProcessBuilder(launcher.toString(), Tool.root().toString(), script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();

    assertEquals(0, run.waitFor(), Files.readString(output));
  }

  @Test
  void a_command_that_fails_is_called_by_its_name_and_takes_its_helpers_along() throws IOException {
    String text =
        "nodes: 1\nsandbox: true\nready: 80\nper_node: {n1: {names: [db]}}\n"
            + "command: [sh, -c, 'setsid -f sleep 600; echo n1 gives up; exit 1']";

    Ended up = mqctl.run("cluster up -f " + file(text));

    assertEquals(1, up.status(), up.toString());
    assertTrue(up.err().contains("db exited") && up.err().contains("n1 gives up"), up.toString());
    assertFalse(
        processes("default").stream()
            .anyMatch(process -> process.info().command().orElse("").endsWith("/sleep")));
  }
}
