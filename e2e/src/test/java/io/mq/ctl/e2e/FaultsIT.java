package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Duplicate;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.Effect.Reorder;
import io.mq.shared.fault.Effect.Reset;
import io.mq.shared.fault.Effect.SlowForce;
import io.mq.shared.fault.Effect.TornTail;
import io.mq.shared.fault.FaultSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Faults of nodes: each is seen in what it does, and gone when its lease ends. */
@Timeout(600)
class FaultsIT {

  private static final String TOPIC = "t";
  private static final ClientSettings PATIENT = ClientSettings.DEFAULT.withDeadlineMillis(120_000);

  @Test
  void faults_of_all_links_lose_or_double_nothing_and_end_with_their_lease() throws Exception {
    try (Tool mqctl = Tool.embedded()) {
      mqctl.upWithoutTimeouts(3);
      mqctl.run("topic create " + TOPIC).done();
      ClusterState cluster = mqctl.saved("default");
      List<FaultSpec> weather =
          Stream.<NetworkEffect>of(
                  new Drop(0.05), new Duplicate(0.2), new Reorder(0.1, 20), new Reset(0.002))
              .map(effect -> FaultSpec.network(effect, 4_000).seeded(7))
              .toList();
      try (AdminClient admin = new AdminClient(cluster);
          MqClient client = mqctl.client("default")) {
        for (NodeRecord node : cluster.nodes()) {
          admin.addFaults(node, weather);
        }
        MqSession session = client.session();
        for (int i = 0; i < 100; i++) {
          put(session, i);
        }

        waitFor("the end of the faults").until(() -> faults(mqctl).equals("[]"));
        mqctl.run("when --timeout 2m agree").done();
        assertEquals(100, drain(client).size());
      }
    }
  }

  @Test
  void power_loss_takes_what_was_not_forced_and_nothing_that_was_acknowledged() throws Exception {
    try (RealCluster cluster = RealCluster.start(3)) {
      try (MqClient client = new MqClient(cluster.clientUrls(), PATIENT)) {
        MqSession session = client.session();
        session.createTopic(TOPIC);
        for (int i = 0; i < 20; i++) {
          put(session, i);
        }
        cluster.nodes().forEach(node -> cluster.fault(node, disk(new SlowForce(60_000, 0))));
        session.setDeadlineMillis(400);
        assertFalse(session.put(TOPIC, "never forced") instanceof Outcome.Done);
      }
      for (RealNode node : cluster.nodes()) {
        cluster.losePower(node);
      }
      waitFor("all nodes gone").until(() -> cluster.nodes().stream().noneMatch(RealNode::isAlive));
      assertTrue(
          cluster.logs().matches("(?s).*power lost, with [1-9][0-9]* unsynced bytes.*"),
          cluster.logs());

      cluster.startAll();
      RealNode next = cluster.awaitLeader();
      RealNode victim = cluster.nodes().stream().filter(n -> n != next).findFirst().orElseThrow();
      cluster.fault(victim, disk(new TornTail(0)));
      try (MqClient client = new MqClient(cluster.clientUrls(), PATIENT)) {
        put(client.session(), 20);
        waitFor("the torn write ended " + victim.id()).until(() -> !victim.isAlive());
        victim.start();
        cluster.awaitConvergence();
        assertEquals(21, drain(client).size());
      }
    }
  }

  @Test
  void killing_the_tool_leaves_no_fault_behind_after_the_lease() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 3").done();
      Path script = mqctl.state().resolve("break.mq");
      Files.writeString(script, "fault add drop --rate 1% --for 6s\nsleep 10m\n");
      Process run = mqctl.begin("run " + script);
      try {
        waitFor("the fault")
            .until(() -> mqctl.run("events --type fault").done().contains("drop 1%"));
      } finally {
        run.destroyForcibly();
      }
      waitFor("the fault is gone").until(() -> faults(mqctl).equals("[]"));

      mqctl.run("fault add block --shape halves").done();
      assertTrue(faults(mqctl).contains("block"));
      assertEquals("", mqctl.run("fault clear -q").done());
      assertEquals("[]", faults(mqctl));
      mqctl.run("elect followers").done();
      // Several candidates at once may take each other's place for a while.
      waitFor("a leader whose power is gone").until(() -> status(mqctl, "power-loss leader") == 0);
      String leader = mqctl.run("", "when", "leader and nodes = 2", "select", "leader").done();
      assertTrue(leader.matches("n[123]"), leader);
      mqctl.run("start all").done();
      mqctl.run("wipe n3").done();
      assertEquals(1, mqctl.run("start n3 --timeout 2m").status());
    }
  }

  private static String faults(Tool mqctl) {
    return mqctl.run("fault list -o json").done();
  }

  private static int status(Tool mqctl, String words) {
    return mqctl.run(words).status();
  }

  private static FaultSpec disk(Effect effect) {
    return new FaultSpec(
        effect, Direction.BOTH, new TreeSet<>(), new TreeSet<>(), 0, OptionalLong.empty(), 60_000);
  }

  private static void put(MqSession session, int number) {
    Outcome<?> outcome = session.put(TOPIC, "m" + number);
    assertTrue(outcome instanceof Outcome.Done<?>, "put " + number + ": " + outcome);
  }

  /** Takes all messages, and sees that they are the ones put, each once and in order. */
  private static List<String> drain(MqClient client) {
    List<String> messages = new ArrayList<>();
    MqSession session = client.session();
    while (session.get(TOPIC) instanceof Outcome.Done<String>(String message)) {
      assertEquals("m" + messages.size(), message);
      messages.add(message);
    }
    return messages;
  }
}
