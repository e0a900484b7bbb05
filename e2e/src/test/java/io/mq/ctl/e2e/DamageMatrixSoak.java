package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.assertThroughout;
import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Every kind of file, damaged in every way, on one and on two of three real nodes. */
@Timeout(1800)
class DamageMatrixSoak {

  private static final String TOPIC = "orders";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Patterns of file names. */
  private static final List<String> FILES =
      List.of(
          "segment-*.log",
          "snapshot-*.snap",
          "kept-*.log",
          "log-end",
          "identity",
          "origin",
          "origin-copy",
          "peers",
          "peers-copy");

  /** Without these a node has forgotten what it acknowledged, and must not vote. */
  private static final List<String> VOTING_FILES = FILES.subList(0, 2);

  private enum Harm {
    FLIPPED,
    CUT,
    DELETED
  }

  private final List<String> put = new ArrayList<>();

  @Test
  void damage_to_stopped_nodes_is_repaired_or_reported_and_loses_nothing() throws Exception {
    StringBuilder table =
        new StringBuilder("| file | damage | one node | two nodes |\n|---|---|---|---|\n");
    try (RealCluster cluster = filled()) {
      cluster.killAll();
      Map<Path, byte[]> saved = new TreeMap<>();
      for (Path file : allFiles(cluster)) {
        saved.put(file, Files.readAllBytes(file));
      }
      for (String file : FILES) {
        for (Harm harm : Harm.values()) {
          List<String> row = new ArrayList<>(List.of(file, harm.name().toLowerCase(Locale.ROOT)));
          for (int nodes = 1; nodes <= 2; nodes++) {
            restore(cluster, saved);
            try {
              row.add(outcome(cluster, cluster.nodes().subList(0, nodes), file, harm));
            } catch (AssertionError e) {
              throw new AssertionError(e.getMessage() + "\n" + cluster.logs(), e);
            }
          }
          table.append("| ").append(String.join(" | ", row)).append(" |\n");
        }
      }
    } finally {
      System.out.println(table);
    }
  }

  @Test
  void damage_to_all_files_of_two_running_nodes_is_repaired_without_a_restart() throws Exception {
    try (RealCluster cluster = filled()) {
      List<RealNode> victims = cluster.nodes().subList(0, 2);
      for (Harm harm : Harm.values()) {
        for (RealNode victim : victims) {
          for (String file : FILES) {
            harm(victim, file, harm);
          }
        }
        for (RealNode victim : victims) {
          awaitRepair(cluster, victim);
        }
        System.out.println("all files " + harm + " on two running nodes: repaired");
      }
      cluster.killAll();
      for (RealNode victim : victims) {
        victim.start();
      }
      assertEquals(put, drain(cluster));
    }
  }

  /** Starts nodes that have a snapshot, messages in a kept file, and more in the log. */
  private RealCluster filled() throws Exception {
    RealCluster cluster = RealCluster.start(3, "\"snapshots\":{\"everyEntries\":100}");
    try (MqClient client = client(cluster)) {
      MqSession session = client.session();
      assertEquals(new Outcome.Done<>(true), session.createTopic(TOPIC));
      for (int i = 0; i < 180; i++) {
        put.add(("message-" + i + " ").repeat(100));
        assertEquals(new Outcome.Done<>(true), session.put(TOPIC, put.getLast()));
      }
      cluster.awaitConvergence();
      for (RealNode node : cluster.nodes()) {
        waitFor("a snapshot")
            .atMost(PATIENCE)
            .until(() -> cluster.state(node).filter(state -> state.firstIndex() > 1).isPresent());
      }
      return cluster;
    } catch (Exception | AssertionError e) {
      cluster.close();
      throw e;
    }
  }

  private String outcome(RealCluster cluster, List<RealNode> victims, String file, Harm harm)
      throws Exception {
    String what = file + " " + harm + " on " + victims.size();
    for (RealNode victim : victims) {
      harm(victim, file, harm);
    }
    assertEquals(4, victims.getLast().inspect(), what);
    cluster.startAll();
    if (victims.size() > 1 && VOTING_FILES.contains(file)) {
      for (RealNode victim : victims) {
        waitFor(what + " is reported")
            .atMost(PATIENCE)
            .until(() -> cluster.state(victim).map(AdminState::damage).isPresent());
      }
      assertThroughout(
          "no leader with " + what, Duration.ofSeconds(3), () -> cluster.leader().isEmpty());
      assertEquals(0, cluster.nodes().getLast().inspect(), what);
      return "reported, no leader";
    }
    for (RealNode victim : victims) {
      awaitRepair(cluster, victim);
    }
    cluster.nodes().getLast().kill(); // From now on, nothing works without the first node.
    assertEquals(put, drain(cluster), what);
    return "repaired";
  }

  /** Damages other places on different nodes. */
  private static void harm(RealNode node, String pattern, Harm harm) throws IOException {
    Path file = files(node, pattern).getLast();
    byte[] bytes = Files.readAllBytes(file);
    int used = bytes.length;
    while (bytes[used - 1] == 0) {
      used--;
    }
    int at = (node.id().equals("n1") ? 1 : 2) * used / 3;
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      switch (harm) {
        case FLIPPED -> channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes[at] ^ 0x10)}), at);
        case CUT -> channel.truncate(at);
        case DELETED -> Files.delete(file);
      }
    }
  }

  private static void awaitRepair(RealCluster cluster, RealNode node) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    do {
      assertTrue(
          System.nanoTime() < deadline, () -> node.id() + " stays damaged\n" + cluster.logs());
      waitFor(node.id() + " reports a repair")
          .atMost(PATIENCE)
          .until(() -> cluster.state(node).filter(DamageMatrixSoak::isRepaired).isPresent());
    } while (node.inspect() != 0);
  }

  private static boolean isRepaired(AdminState state) {
    return state.repairedDamage() != null
        && state.damage() == null
        && state.damagedFiles().isEmpty();
  }

  private static List<String> drain(RealCluster cluster) throws InterruptedException {
    cluster.awaitLeader();
    List<String> drained = new ArrayList<>();
    try (MqClient client = client(cluster)) {
      MqSession session = client.session(60_000);
      while (true) {
        Outcome<List<String>> outcome = session.getAll(TOPIC, 256);
        if (outcome instanceof Outcome.Done<List<String>>(List<String> messages)
            && !messages.isEmpty()) {
          drained.addAll(messages);
        } else {
          assertFalse(
              outcome instanceof Outcome.Unknown || drained.isEmpty(),
              () -> outcome + "\n" + cluster.logs());
          return drained;
        }
      }
    }
  }

  private static MqClient client(RealCluster cluster) {
    return new MqClient(cluster.clientUrls(), ClientSettings.DEFAULT.withDeadlineMillis(60_000));
  }

  private static void restore(RealCluster cluster, Map<Path, byte[]> saved) throws Exception {
    cluster.killAll();
    for (Path file : allFiles(cluster)) {
      Files.delete(file);
    }
    for (Map.Entry<Path, byte[]> file : saved.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
  }

  private static List<Path> allFiles(RealCluster cluster) throws IOException {
    List<Path> all = new ArrayList<>();
    for (RealNode node : cluster.nodes()) {
      all.addAll(files(node, "*"));
    }
    return all;
  }

  private static List<Path> files(RealNode node, String pattern) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(node.file(""), pattern)) {
      files.forEach(found::add);
    }
    found.sort(null);
    return found;
  }
}
