package io.mq.ctl.chaos.drive.adapters.maelstrom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.FaultPlan.Options;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MaelstromNetworkTest {

  private static final NodeId N0 = new NodeId(0);
  private static final NodeId N1 = new NodeId(1);

  @TempDir Path folder;

  private final List<String> delivered = new ArrayList<>();
  private final List<String> roles = new ArrayList<>();
  private MaelstromNetwork network;

  @BeforeEach
  void open() throws IOException {
    network =
        new MaelstromNetwork(
            List.of(N0, N1),
            1,
            new Latency(0, Latency.Distribution.CONSTANT),
            folder.resolve("messages.jsonl"),
            (_, node, message) -> delivered.add(node + " " + type(message)),
            (node, role) -> roles.add(node + " " + role.name() + " " + role.term()));
  }

  @AfterEach
  void close() throws IOException {
    network.close();
  }

  private static String type(String message) {
    try {
      return Json.parse(message).object("body").text("type");
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void send(NodeId from, String to, String body) throws IOException {
    network.send(
        from, "{'src':'%s','dest':'%s','body':{%s}}".formatted(from, to, body).replace('\'', '"'));
  }

  @Test
  void a_fault_drops_only_messages_of_its_types() throws IOException {
    send(N0, "n1", "'type':'request_vote'");
    send(N0, "n1", "'type':'append_entries'");
    Options options =
        new Options(Set.of(new MessageType("append_entries")), OptionalLong.empty(), 60_000);
    Runnable clear =
        network.inject(FaultPlan.ofLinks(new Block(), List.of(new Link(N0, N1)), options)).clear();
    delivered.clear();

    send(N0, "n1", "'type':'append_entries'");
    send(N0, "n1", "'type':'request_vote'");
    send(N1, "n0", "'type':'append_entries'");
    clear.run();
    send(N0, "n1", "'type':'append_entries'");

    assertEquals(List.of("n1 request_vote", "n0 append_entries", "n1 append_entries"), delivered);
    network.recorder.copyTo(folder.resolve("copy.jsonl"));
    List<String> record = Files.readAllLines(folder.resolve("copy.jsonl"));
    assertEquals(1, record.stream().filter(line -> line.contains("\"lost\":true")).count());
  }

  @Test
  void a_type_that_no_node_has_sent_is_refused() throws IOException {
    send(N0, "n1", "'type':'append_entries'");
    Options options = new Options(Set.of(new MessageType("append")), OptionalLong.empty(), 60_000);
    FaultPlan misspelt = FaultPlan.ofLinks(new Block(), List.of(new Link(N0, N1)), options);

    ClusterException refused = assertThrows(ClusterException.class, () -> network.inject(misspelt));

    assertEquals(
        "no node has sent a message of type append, only append_entries", refused.getMessage());
  }

  @Test
  void clients_get_the_answers_to_their_requests_unless_the_node_fails() throws IOException {
    CompletableFuture<JsonObject> answer = network.request("c1", N0, Map.of("type", "read"));
    CompletableFuture<JsonObject> other = network.request("c2", N1, Map.of("type", "read"));

    send(N0, "c1", "'type':'read_ok','value':3,'in_reply_to':1");
    network.failRequests(N1, "n1 ended");

    assertEquals(3, answer.join().number("value"));
    assertTrue(other.isCompletedExceptionally());
  }

  @Test
  void a_node_that_sends_its_name_as_leader_id_leads_until_it_hears_of_a_later_term()
      throws IOException {
    send(N0, "n1", "'type':'request_vote','term':1,'candidate_id':'n0'");
    send(N0, "n1", "'type':'append_entries','term':1,'leader_id':'n0'");
    send(N0, "n1", "'type':'append_entries','term':1,'leader_id':'n0'");
    send(N1, "n0", "'type':'append_entries','term':2,'leader_id':'n1'");

    assertEquals(
        List.of(
            "n0 CANDIDATE 1",
            "n1 FOLLOWER 1",
            "n0 LEADER 1",
            "n1 FOLLOWER 1",
            "n1 LEADER 2",
            "n0 FOLLOWER 2"),
        roles);
  }

  @Test
  void nodes_of_the_grid_know_their_neighbours() {
    assertEquals(
        "{n0=[n3, n1], n1=[n4, n2, n0], n2=[n1], n3=[n0, n4], n4=[n1, n3]}",
        Workloads.named("broadcast")
            .introduction(List.of("n0", "n1", "n2", "n3", "n4"))
            .getFirst()
            .argument()
            .toString());
  }
}
