package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.Operation;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Systems that others wrote, as in {@code examples/systems}. */
class SystemsIT {

  static final Path EXAMPLES = Tool.root().resolve("examples/systems");

  @TempDir Path folder;

  @BeforeEach
  void require_python() {
    RequiredProgram.find("python3");
  }

  @Test
  void etcd_on_the_proxies_serves_on_without_its_isolated_leader() throws Exception {
    RequiredProgram.find("etcd");
    Path cluster = Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/etcd-on-proxies.yaml");

    // At this rate, that takes longer than the old leader needs to notice that it is alone.
    String fault = "kind: isolate, nodes: leader, until: acknowledged >= 300, for: 2m";
    Ended run = judge(folder, cluster.toString(), "lin-kv", withFault(folder, fault));

    LiveRun.ok(run, folder).hasEffective(1, "isolate").isRecordedAs("linearizable");
    assertTrue(
        logs(folder).contains("stepped down to follower since quorum is not active"),
        () -> logs(folder));
  }

  @Test
  void an_isolated_primary_of_postgresql_commits_nothing() throws Exception {
    RequiredProgram.find("psql");
    RequiredProgram.requirePythonModule("/usr/bin/python3", "psycopg2");

    Ended run =
        judge(
            folder,
            "postgresql/cluster.yaml",
            "lin-kv",
            "-c 3 "
                + withFault(folder, "kind: isolate, nodes: leader, until: unknown >= 2, for: 2m"));

    LiveRun.ok(run, folder).hasEffective(1, "isolate");
    History history = HistoryReader.read(folder.resolve("latest/history.jsonl"));
    // The last reads, which the standbys refuse, have gone to the primary.
    assertTrue(
        history.operations().stream()
            .noneMatch(each ->
                each.process().startsWith("drain") && each.outcome() != Operation.Outcome.OK));
    FaultEvent begin = history.faults().getFirst();
    List<Operation> later =
        history.operations().stream().filter(each -> each.callIndex() > begin.index()).toList();
    // The end of the fault is recorded only after it was cleared, so take what has caused that.
    long endNanos =
        later.stream()
            .filter(each -> each.outcome() == Operation.Outcome.UNKNOWN)
            .mapToLong(Operation::endNanos)
            .sorted()
            .skip(1)
            .findFirst()
            .orElseThrow();
    assertEquals(
        List.of(),
        later.stream()
            .filter(each -> each.f().equals("write") && each.outcome() == Operation.Outcome.OK)
            .filter(each -> each.returnNanos() < endNanos)
            .toList());
  }

  @Test
  void setup_runs_until_it_has_succeeded_once_and_knows_the_proxies() throws Exception {
    Path cluster = folder.resolve("cluster.yaml");
    Path server = Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/relay-server.py");
    Files.writeString(
        cluster,
        """
        name: once
        nodes: 1
        peers_dial: port
        user: nobody
        files: {server.py: "", etc/where: "{folder} {peer_port}"}
        command: [sh, -c, 'touch etc/mine && exec /usr/bin/python3 {data}/server.py eager none {port}']
        setup: [sh, -c, 'cat {folder}/permit && echo {n1.peer_port} >> {folder}/calls']
        client: [python3, '%s', client]
        """
            .formatted(server)
            .replace("\"\"", Json.write(Files.readString(server))));
    try (Tool mqctl = new Tool()) {
      Ended failed = mqctl.run("cluster up -f " + cluster);
      assertEquals(1, failed.status(), failed.toString());
      assertTrue(
          failed.err().matches("(?s).*setup command failed with exit code 1.*permit.*"),
          failed.err());

      Files.createFile(folder.resolve("permit"));
      mqctl.run("cluster up --name once").done();
      mqctl.run("cluster up --name once").done();

      Path data = mqctl.state().resolve("mqctl/clusters/once/n1/data").toRealPath();
      String calls = Files.readString(folder.resolve("calls")).strip();
      assertEquals(folder + " " + calls, Files.readString(data.resolve("etc/where")));
      String self = System.getProperty("user.name");
      assertEquals(
          self.equals("root") ? "nobody" : self,
          Files.getOwner(data.resolve("etc/mine")).getName());

      mqctl.run("--no-input cluster down once --purge").done();
      assertFalse(Files.exists(data));
    }
  }

  @Test
  void maelstrom_nodes_that_keep_values_to_themselves_are_found_out() throws Exception {
    Path program = Tool.root().resolve("examples/maelstrom/local.py");
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "",
              "chaos",
              "run",
              "--maelstrom",
              "python3 " + program,
              "--workload",
              "lin-kv",
              "--schedule",
              Schedules.thenAcknowledging(300, folder).toString(),
              "--runs",
              folder.toString());

      LiveRun.violation(run, folder, Symptom.Kind.WRONG_RESULT)
          .hasFound("STALE_READ")
          .isRecordedAs("stale-read");
    }
  }

  @Test
  void a_silent_server_without_a_client_is_told_which_api_was_expected() throws Exception {
    Path cluster = folder.resolve("cluster.yaml");
    Files.writeString(cluster, "nodes: 1\ncommand: [sleep, 1h]\n");
    try (Tool mqctl = new Tool()) {
      Ended up = mqctl.run("cluster up --timeout 5s -f " + cluster);

      assertEquals(3, up.status(), up.toString());
      assertTrue(up.err().contains("has neither client nor ready"), up.toString());
    }
  }

  @Test
  void a_system_without_a_leader_is_told_what_is_missing() throws Exception {
    Path cluster = folder.resolve("cluster.yaml");
    Files.writeString(
        cluster,
        "nodes: 1\ncommand: [sleep, 1h]\nclient: [python3, client.py]\nstart_timeout: 5s\n");
    Files.writeString(
        folder.resolve("client.py"),
        """
        import json, sys
        for line in sys.stdin:
            body = json.loads(line)["body"]
            answer = {"type": body["type"] + "_ok", "role": "any", "in_reply_to": body["msg_id"]}
            print(json.dumps({"body": answer}), flush=True)
        """);
    try (Tool mqctl = new Tool()) {
      // The client may need longer than the timeout to start.
      mqctl.run("cluster up --no-wait --timeout 2m -f " + cluster).done();
      mqctl.run("when up(n1) --timeout 2m").done();

      Ended up = mqctl.run("cluster up -f " + cluster);

      assertEquals(3, up.status(), up.toString());
      assertTrue(up.err().contains("none reported the role leader within 5000 ms"), up.toString());
    }
  }

  /** Returns the options for a run in which the system serves before and after one fault. */
  static String withFault(Path folder, String fault) throws IOException {
    Path file = Schedules.thenAcknowledging(30, folder, "when: acknowledged >= 30, " + fault);
    return "--rate 100 --minimum 20 --schedule " + file;
  }

  static Ended judge(Path folder, String cluster, String workload, String more) throws Exception {
    try (Tool mqctl = new Tool()) {
      return mqctl.run(
          "chaos run -f %s --workload %s --runs %s %s"
              .formatted(EXAMPLES.resolve(cluster), workload, folder, more));
    }
  }

  static String logs(Path folder) {
    List<String> texts = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder.resolve("latest/logs"))) {
      for (Path file : files.toList()) {
        texts.add(Files.readString(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return String.join("\n", texts);
  }
}
