package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Several clusters, their files and plans, on real processes. */
class ClusterFilesIT {

  @Test
  void the_cluster_in_use_is_meant_until_it_is_purged() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 1 --name a").done();
      mqctl.run("cluster up -n 1 --name b").done();
      assertEquals(2, mqctl.run("status").status(), "both run");

      mqctl.run("cluster use b").done();
      mqctl.run("topic create of-b").done();
      mqctl.run("cluster use a").done();
      assertEquals("[]", mqctl.run("topic list -o json").done());
      String session = "cluster use -\ntopic list -o tsv\n";
      assertTrue(mqctl.run(session, "--cluster", "a", "repl").done().contains("of-b"));
      assertEquals(
          "{\"cluster\":\"b\",\"previous\":\"a\"}", mqctl.run("cluster use -o json").done());
      assertTrue(mqctl.run("cluster list").done().contains("b        yes"));

      Ended purged = mqctl.run("cluster down --purge");
      assertTrue(purged.err().contains("removed cluster b."), purged.toString());
      assertTrue(
          purged.err().contains("the default cluster b no longer exists"), purged.toString());
      assertEquals("[]", mqctl.run("topic list -o json").done());
      assertEquals("", mqctl.run("topic list -o json").err(), "said once");
      mqctl.run("cluster use -").done();
    }
  }

  @Test
  void an_exported_cluster_is_made_again_from_the_file() throws Exception {
    try (Tool mqctl = new Tool()) {
      Path file = mqctl.state().resolve("demo.yaml");
      Path disk = mqctl.state().resolve("disk");
      Files.writeString(
          file,
          "nodes:\n  - {heap: 200m}\n  - {data: "
              + disk
              + "}\n  - {}\n"
              + "timing: {electionMinMillis: 400, electionMaxMillis: 700}\n"
              + "jvm_options: [-Dmq.test=1]\n");
      mqctl.run("cluster up --name demo -f " + file).done();
      Ended repeated = mqctl.run("cluster up --name demo -f " + file);
      assertEquals(0, repeated.status());
      Files.writeString(file, Files.readString(file) + "fail_fast: true\n");
      Ended changed = mqctl.run("cluster up --name demo -f " + file);
      assertEquals(2, changed.status());
      assertTrue(changed.err().contains("cannot change these settings: fail_fast."), changed.err());
      Ended resized = mqctl.run("cluster up --name demo -n 7 --election-timeout 1s");
      assertEquals(2, resized.status());
      assertTrue(resized.err().contains("3 nodes, not 7"), resized.err());
      Map<String, String> state = Map.of("XDG_STATE_HOME", mqctl.state().toString());
      try (Screen logs = new Screen(state, mqctl.launcher(), "logs", "-f", "-n", "1")) {
        logs.await("Z n1 ");
        mqctl.run("cluster add").done();
        logs.await("Z n4 ");
      }
      mqctl.run("cluster remove n3 --cluster demo").done();
      final List<String> urls = mqctl.clientUrls("demo");
      assertTrue(sharesItsCache(mqctl, "demo"));

      String exported = mqctl.run("cluster export").done() + "\n";
      assertTrue(exported.contains("number their nodes from n1"), exported);
      assertTrue(exported.contains("data: " + disk), exported);
      Files.writeString(file, exported + "tuning: throughput\n");
      mqctl.run("cluster down demo --purge").done();
      assertFalse(Files.exists(disk));
      mqctl.run("cluster up --name again -f " + file).done();

      assertEquals(List.of("n1", "n2", "n3"), mqctl.nodes("again"));
      assertEquals(urls, mqctl.clientUrls("again"));
      assertTrue(Files.isDirectory(disk), "the data is where it was");
      assertEquals(
          facts(exported).replace("name: demo", "name: again"),
          facts(mqctl.run("cluster export").done().replace("tuning: throughput\n", "")));
      assertFalse(sharesItsCache(mqctl, "again"));
      mqctl.run("topic create t").done();
    }
  }

  @Test
  void a_backup_under_load_holds_all_that_was_acknowledged_before_and_starts_a_new_cluster()
      throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 3 --name old").done();
      Path file = mqctl.state().resolve("orders.backup");
      List<String> before;
      List<String> possible;
      try (MqClient client = new MqClient(mqctl.clientUrls("old"), ClientSettings.DEFAULT)) {
        client.session().createTopic("orders");
        Producers producers = Producers.start(client, "orders", 4);
        producers.awaitMorePuts(300);
        List<String> taken = mqctl.run("get orders -n 100").done().lines().toList();
        before = new ArrayList<>(messages(producers));
        before.removeAll(taken);

        mqctl.run("cluster backup " + file).done();

        producers.stop();
        possible = new ArrayList<>(messages(producers));
        possible.addAll(producers.unknowns());
        possible.removeAll(taken);
      }
      assertTrue(mqctl.run("cluster backup " + file).err().contains("exists"));
      mqctl.run("cluster down old --purge").done();

      mqctl.run("cluster up -n 3 --name new --from " + file).done();
      List<String> restored = mqctl.run("get orders -n 100000").done().lines().toList();
      assertEquals(List.of(), Accounting.complaints(before, possible, restored));

      Path cut = mqctl.state().resolve("cut.backup");
      Files.write(cut, Arrays.copyOf(Files.readAllBytes(file), 5_000));
      Ended refused = mqctl.run("cluster up --name third --from " + cut);
      assertEquals(2, refused.status(), refused.toString());
      assertTrue(refused.err().contains("cut.backup cannot be used: truncated after"));
      assertFalse(Files.exists(mqctl.folder("third")), "nothing was made");
    }
  }

  private static List<String> messages(Producers producers) {
    return producers.acknowledged().stream().map(Producers.Acknowledged::message).toList();
  }

  /** Without the remarks. */
  private static String facts(String exported) {
    return exported.lines().filter(line -> !line.startsWith("#")).collect(Collectors.joining("\n"));
  }

  @Test
  void a_dry_run_tells_what_up_then_starts() throws Exception {
    try (Tool mqctl = new Tool()) {
      Path file = Tool.root().resolve("examples/clusters/figure7.yaml");
      String planned = mqctl.run("cluster up --dry-run -f " + file).done();
      assertTrue(planned.contains("1 1 1 4 4 5 5 6 6 6"), planned);
      assertFalse(Files.exists(mqctl.state().resolve("mqctl")), "nothing was made");

      mqctl.run("cluster up -n 3 --name demo").done();
      final List<Long> pids = mqctl.pids("demo");
      mqctl.run("kill n3").done();
      Ended again = mqctl.run("cluster up --dry-run");

      assertTrue(again.done().contains(pids.getFirst().toString()), again.toString());
      assertTrue(again.err().contains("Cluster demo exists; n3 would be started."), again.err());
      assertFalse(again.out().contains(mqctl.written("demo").text("secret")), "no secrets");
      String command = again.out().strip().lines().reduce((_, last) -> last).orElseThrow();
      mqctl.run("cluster up").done();
      String running =
          ProcessHandle.of(mqctl.pids("demo").getLast()).orElseThrow().info().commandLine().get();
      String arguments = command.substring(command.indexOf(" /", command.indexOf("mqnode/bin")));
      assertTrue(running.endsWith(arguments), running + "\n" + arguments);
    }
  }

  private static boolean sharesItsCache(Tool mqctl, String cluster) throws IOException {
    return ProcessHandle.of(mqctl.pids(cluster).getFirst())
        .flatMap(node -> node.info().commandLine())
        .orElseThrow()
        .contains("-XX:ArchiveRelocationMode=0");
  }
}
