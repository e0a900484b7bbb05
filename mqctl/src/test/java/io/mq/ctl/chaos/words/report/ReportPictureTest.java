package io.mq.ctl.chaos.words.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.store.RunEventFile;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.LinksChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The law: at the time of each sentence of a report, its picture shows what the sentence says. */
class ReportPictureTest {

  private static final long MILLI = 1_000_000;
  private static final int FAULTS = 8;
  private static final List<NodeId> NODES =
      IntStream.rangeClosed(1, 3).mapToObj(NodeId::new).toList();

  @TempDir Path path;

  /** What a sentence claims at its time: the role or trouble of a node, and the cut links. */
  private record Claim(long millis, NodeId node, String state, List<String> cut) {}

  private final List<String> lines = new ArrayList<>();
  private final List<Claim> claims = new ArrayList<>();

  @Test
  void at_each_sentence_the_picture_shows_what_it_says() throws IOException {
    for (int seed = 0; seed < 30; seed++) {
      RunFolder folder = new RunFolder(Files.createDirectory(path.resolve("run" + seed)));
      write(folder, new Random(seed));
      JsonObject journal = Json.parse(ReportData.read(folder).journal());

      for (Claim claim : claims) {
        assertEquals(claim, drawn(journal.objects("events"), claim), "seed " + seed);
      }
    }
  }

  /** Writes a run whose faults take a while to inject, and may fall between two polls. */
  private void write(RunFolder folder, Random random) throws IOException {
    claims.clear();
    lines.clear();
    lines.add(RunEventFile.header(Instant.EPOCH, NODES));
    try (HistoryWriter writer =
        new HistoryWriter(Files.newOutputStream(folder.history()), History.Header.of("queue", 5))) {
      HistoryRecorder recorder = new HistoryRecorder(writer);
      for (int term = 1; term <= FAULTS; term++) {
        long begin = term * 1_000L;
        NodeId node = NODES.get(random.nextInt(NODES.size()));
        NodeStatus.State follows = new NodeStatus.State("FOLLOWER", term);
        NODES.forEach(id -> poll(begin - 300, id, Condition.UP, Optional.of(follows)));
        add(begin - 200, new RoleChanged(node, "LEADER", term, Optional.of(node), ""));
        claims.add(new Claim(begin - 200, node, "leader", List.of()));

        String kind = List.of("kill", "pause", "isolate").get(random.nextInt(3));
        long op = recorder.beginFault(begin * MILLI, kind, "", node.toString());
        strike(kind, node, begin, random);
        // This one changes no link, and outlasts the other.
        long overload = recorder.beginFault((begin + 450) * MILLI, "overloaded", "", "n1");
        recorder.endFault((begin + 500) * MILLI, op, kind, "", node.toString());
        recorder.endFault((begin + 600) * MILLI, overload, "overloaded", "", "n1");
      }
    }
    Files.write(folder.events(), lines);
  }

  private void strike(String kind, NodeId node, long begin, Random random) {
    long late = begin + 1 + random.nextInt(400);
    if (kind.equals("isolate")) {
      List<String> cut =
          NODES.stream().filter(it -> !it.equals(node)).map(it -> node + ">" + it).toList();
      add(late, new LinksChanged(cut, List.of()));
      add(begin + 490, new LinksChanged(List.of(), List.of()));
      claims.add(new Claim(begin, node, "leader", cut));
      claims.add(new Claim(begin + 450, node, "leader", cut));
      claims.add(new Claim(begin + 500, node, "leader", List.of()));
      return;
    }
    boolean isKill = kind.equals("kill");
    if (random.nextBoolean()) {
      poll(late, node, isKill ? Condition.DOWN : Condition.PAUSED, Optional.empty());
    }
    claims.add(new Claim(begin, node, isKill ? "down" : "paused", List.of()));
    claims.add(new Claim(begin + 500, node, isKill ? "" : "leader", List.of()));
  }

  private void poll(long millis, NodeId id, Condition condition, Optional<NodeStatus.State> state) {
    add(millis, new Polled(new NodeStatus(id, condition, state), Optional.empty()));
  }

  private void add(long millis, ClusterEvent event) {
    lines.add(RunEventFile.line(new TimedEvent(millis * MILLI, event)));
  }

  /** Looks up a moment as the page does. A sentence must have exactly that time. */
  private static Claim drawn(List<JsonObject> events, Claim claim) throws IOException {
    String node = claim.node().toString();
    String role = "";
    String trouble = "";
    List<String> cut = List.of();
    long sentenceMillis = -1;
    for (JsonObject event : events) {
      if (event.number("t") > claim.millis()) {
        break;
      }
      sentenceMillis = event.has("s") ? event.number("t") : sentenceMillis;
      switch (event.text("k", "")) {
        case "node" -> role = event.text("w").equals(node) ? event.text("role") : role;
        case "impaired" -> trouble = event.text("node").equals(node) ? event.text("how") : trouble;
        case "links" -> cut = event.texts("cut");
        default -> {}
      }
    }
    return new Claim(sentenceMillis, claim.node(), trouble.isEmpty() ? role : trouble, cut);
  }
}
