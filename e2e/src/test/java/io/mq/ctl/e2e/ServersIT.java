package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Starts nodes by hand from the files for servers, as their systemd unit does, and attaches. */
class ServersIT {

  private final List<Integer> ports = RealCluster.freePorts(8);
  private final Map<String, Process> running = new TreeMap<>();
  private String folder = "prod";
  private Tool mqctl;

  @BeforeEach
  void openTool() throws IOException {
    mqctl = new Tool();
  }

  @AfterEach
  void stopAll() throws Exception {
    for (String node : List.copyOf(running.keySet())) {
      kill(node);
    }
    mqctl.close();
  }

  @Test
  void a_cluster_with_tls_and_users_grows_moves_a_node_and_replaces_one() throws Exception {
    String secret =
        mqctl
            .run("user add shop --consume orders --file " + mqctl.state().resolve("users.yaml"))
            .done();
    String hint = configure(node("n1", "127.0.0.1", 0), node("n2", "127.0.0.1", 1)).err();
    start("n1");
    start("n2");
    follow(hint, "cluster init").done();
    attach(hint);
    awaitVoters("n1", "n2");
    mqctl.run("topic create orders --timeout 60s").done();
    mqctl.run("put orders hello --timeout 60s").done();

    configure(node("n1", "127.0.0.1", 0), node("n2", "127.0.0.1", 1), node("n3", "127.0.0.1", 2));
    start("n3");
    waitFor("n3")
        .until(() -> mqctl.run("cluster add https://127.0.0.1:" + ports.get(4)).status() == 0);
    awaitVoters("n1", "n2", "n3");

    kill("n2");
    configure(node("n1", "127.0.0.1", 0), node("n2", "localhost", 3), node("n3", "127.0.0.1", 2));
    start("n2");
    awaitVoters("n1", "n2", "n3");
    waitFor("the new address")
        .until(
            () -> mqctl.run("status"),
            it -> it.status() == 0 && it.out().contains("https://localhost:" + ports.get(6)));

    kill("n1");
    configure(node("n4", "127.0.0.1", 0), node("n2", "localhost", 3), node("n3", "127.0.0.1", 2));
    start("n4");
    waitFor("n4").until(() -> mqctl.run("node rejoin n1 --cluster prod --yes").status() == 0);
    awaitVoters("n2", "n3", "n4");

    assertTrue(
        Files.exists(mqctl.state().resolve("data $x/n1/identity")), "the data of n1 is kept");
    assertNotEquals(0, asUser(secret, "put orders refused").status());
    assertEquals("hello", asUser(secret, "get orders --timeout 60s").done());
  }

  @Test
  void secrets_are_rotated_node_by_node_and_a_backup_is_restored_beside_the_old_data()
      throws Exception {
    String[] nodes = {node("n1", "127.0.0.1", 0), node("n2", "127.0.0.1", 1)};
    Files.writeString(mqctl.state().resolve("users.yaml"), "users: []\n");
    String hint = configure(nodes).err();
    start("n1");
    start("n2");
    follow(hint, "cluster init").done();
    attach(hint);
    mqctl.run("topic create orders --timeout 60s").done();
    String oldToken = Files.readString(mqctl.state().resolve("prod/admin-token"));

    // Of two nodes, both must take part in every put.
    configureWith(" --rotate start", nodes);
    restartAndPut("n1", "n2");
    attach(configureWith(" --rotate finish", nodes).err());
    restartAndPut("n1", "n2");

    assertTrue(asUser(oldToken, "put orders refused").err().contains("bearer token"));

    Path backup = mqctl.state().resolve("orders.backup");
    mqctl.run("cluster backup " + backup).done();
    mqctl.run("cluster detach prod").done();
    kill("n1");
    kill("n2");
    folder = "restored";
    hint = configureWith(" --from " + backup, nodes).err();
    start("n1");
    start("n2");
    follow(hint, "cluster init").done();
    attach(hint);

    assertEquals("n1\nn2\nn1\nn2", mqctl.run("consume orders -n 4").done());
    assertTrue(Files.exists(mqctl.state().resolve("data $x/n1/identity")), "the old data is kept");
  }

  @Test
  void the_files_of_0_4_keep_working_and_once_rewritten_found_no_second_cluster() throws Exception {
    Path servers = startServerOf("0.4");
    Path prod = servers.resolve("prod");
    Path disk = servers.resolve("disks/n1");
    waitFor("the advice")
        .until(
            () -> mqctl.run("status").err(),
            said -> said.contains("run mqctl cluster configure again"));
    assertTrue(mqctl.run("cluster init " + prod).err().contains("is already founded"));

    mqctl.run("cluster configure " + servers.resolve("prod.yaml") + " " + prod).done();
    kill("n1");
    Path unmounted = Files.move(disk, servers.resolve("unmounted"));
    start("n1");

    String reason =
        waitFor("the reason")
            .until(() -> mqctl.run("explain").out(), said -> said.contains("mount the disks"));
    assertTrue(reason.contains("No leader is possible"), reason);
    assertFalse(mqctl.run("status").err().contains("configure"));
    for (String command :
        List.of("wait leader 1ms", "put orders x --timeout 2s", "cluster backup b --timeout 1ms")) {
      waitFor(command)
          .until(() -> mqctl.run(command).err(), said -> said.contains("mqctl cluster init"));
    }
    assertTrue(mqctl.run("cluster init " + prod).err().contains("is already founded"));
    kill("n1");
    Files.move(disk, servers.resolve("mount point"));
    Files.move(unmounted, disk);
    start("n1");
    assertEquals("hello", mqctl.run("get orders --timeout 60s").done());
  }

  @Test
  void the_files_of_0_5_keep_working_and_init_records_a_founding_that_it_has_missed()
      throws Exception {
    Path prod = startServerOf("0.5").resolve("prod");
    assertEquals("hello", mqctl.run("get orders --timeout 60s").done());
    Files.delete(prod.resolve("founded"));

    assertTrue(mqctl.run("cluster init " + prod).err().contains("n1 has its data"));

    assertTrue(Files.readString(prod.resolve("founded")).matches("\\S+ [0-9a-f]+\n"));
  }

  /** Starts and attaches the server in the fixture of a release, and returns its folder. */
  private Path startServerOf(String release) throws IOException {
    Path servers = Fixture.unpackFiles(release, mqctl).resolve("servers");
    for (Path file : List.of(servers.resolve("prod.yaml"), servers.resolve("prod/n1/mqnode.env"))) {
      Files.writeString(
          file, Files.readString(file).replace("FOLDER", servers.getParent().toString()));
    }
    Path prod = servers.resolve("prod");
    folder = prod.toString();
    start("n1");
    String url = "http://" + Files.readString(prod.resolve("n1/server")).strip() + ":24031";
    attach("mqctl cluster attach prod %s --token-file %s/admin-token".formatted(url, prod));
    return servers;
  }

  @Test
  void init_says_what_it_waits_for_and_refuses_a_folder_that_has_lost_a_founder() throws Exception {
    Files.writeString(mqctl.state().resolve("users.yaml"), "users: []\n");
    String init = "cluster init --timeout 1ms " + mqctl.state().resolve(folder);
    assertTrue(mqctl.run(init).err().contains("has no secrets.json"));
    configure(node("n1", "127.0.0.1", 0));
    assertTrue(mqctl.run(init).err().contains("n1 does not answer at https://127.0.0.1:"));

    configure(node("n2", "127.0.0.1", 0));

    assertTrue(mqctl.run(init).err().contains("n1 is a founder"));
  }

  private void restartAndPut(String... nodes) throws Exception {
    for (String node : nodes) {
      kill(node);
      start(node);
      mqctl.run("put orders " + node + " --timeout 60s").done();
    }
  }

  /** Runs a command that configure has suggested. */
  private Tool.Ended follow(String hint, String command) {
    String line = hint.lines().filter(each -> each.contains(command)).findFirst().orElseThrow();
    return mqctl.run(line.replaceFirst("#.*", "").strip().substring("mqctl ".length()));
  }

  private void attach(String hint) {
    waitFor("the nodes").until(() -> follow(hint, "cluster attach").status() == 0);
    mqctl.run("wait leader 60s").done();
  }

  private String node(String name, String ip, int slot) {
    return "{node: %s, ip: %s, port: %d, internal_port: %d}"
        .formatted(name, ip, ports.get(2 * slot), ports.get(2 * slot + 1));
  }

  private Tool.Ended configure(String... nodes) throws IOException {
    return configureWith("", nodes);
  }

  private Tool.Ended configureWith(String options, String... nodes) throws IOException {
    Path file =
        Files.writeString(
            mqctl.state().resolve("prod.yaml"),
            """
            name: prod
            users: users.yaml
            heap: 128m
            data: "%s/data $x"
            %s
            nodes: [%s]
            """
                .formatted(mqctl.state(), Timings.patient(2_000), String.join(", ", nodes)));
    Tool.Ended ended =
        mqctl.run("cluster configure " + file + " " + mqctl.state().resolve(folder) + options);
    ended.done();
    return ended;
  }

  /** Runs the command of the unit in the folder of a node. */
  private void start(String node) throws IOException {
    String command =
        Files.readAllLines(Tool.root().resolve("mqnode/systemd/mqnode.service")).stream()
            .filter(line -> line.startsWith("ExecStart=/opt/mq/bin/mqnode "))
            .findFirst()
            .orElseThrow()
            .replace("ExecStart=/opt/mq/bin/mqnode", "exec \"$0\"")
            .replace("${MQ_DATA}", "\"$MQ_DATA\"");
    running.put(
        node,
        new ProcessBuilder(
                "/bin/sh",
                "-ac",
                ". ./mqnode.env; " + command,
                Tool.root().resolve("mqnode/bin/mqnode").toString())
            .directory(mqctl.state().resolve(folder).resolve(node).toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(mqctl.state().resolve("log").toFile()))
            .start());
  }

  private void kill(String node) throws InterruptedException {
    running.remove(node).destroyForcibly().waitFor();
  }

  private void awaitVoters(String... nodes) {
    waitFor("the voters " + List.of(nodes))
        .untilAsserted(() -> {
          String log = Files.readString(mqctl.state().resolve("log"));
          assertEquals(nodes.length, mqctl.voters(), log);
          assertEquals(List.of(nodes), mqctl.nodes("prod"), log);
        });
  }

  private Tool.Ended asUser(String secret, String command) throws Exception {
    return mqctl.runProgram(
        Path.of("/bin/sh"),
        "-c",
        "MQ_TOKEN=$1 exec \"$0\" " + command,
        mqctl.launcher().toString(),
        secret);
  }
}
