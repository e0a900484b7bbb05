package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.host.EmbeddedHost;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.e2e.model.ClusterModel;
import io.mq.ctl.e2e.model.ClusterModel.Life;
import io.mq.ctl.e2e.model.ClusterModel.Way;
import io.mq.ctl.e2e.model.Step;
import io.mq.node.main.LinkTap;
import io.mq.shared.id.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Compares the real links with a model, without asking mqctl or the nodes' lists of faults. No
 * check here can fail because the machine is slow: a probe must arrive some time, never, or not
 * sooner.
 */
final class ModelLinks {

  /**
   * What had crossed the blocked links before a step.
   *
   * @param nodes all nodes at that time
   */
  record Counts(List<NodeId> nodes, Map<Way, Count> ofBlocked) {}

  /** The messages that one life of a node has received on a link. */
  record Count(LinkTap receiver, long messages) {}

  private final Supplier<ClusterState> cluster;
  private final ClusterModel model;
  private long probedNanos;

  ModelLinks(Supplier<ClusterState> cluster, ClusterModel model) {
    this.cluster = cluster;
    this.model = model;
  }

  private LinkTap tap(NodeId node) {
    return EmbeddedHost.find(cluster.get().node(node)).orElseThrow().tap();
  }

  /** Leaves out paused nodes, which learn of newer faults only just after they have resumed. */
  Counts countsOfBlocked() {
    Map<Way, Count> counts = new HashMap<>();
    for (Way way : model.blocked()) {
      if (model.life(way.from()) != Life.PAUSED && model.life(way.to()) != Life.PAUSED) {
        LinkTap receiver = tap(way.to());
        counts.put(way, new Count(receiver, receiver.messagesFrom(way.from())));
      }
    }
    return new Counts(model.nodes(), counts);
  }

  private Set<Way> betweenRunning() {
    return model.ways((from, to) -> model.life(from) == Life.UP && model.life(to) == Life.UP);
  }

  /** Probes all links until each open one has carried a probe, which the delays must hold up. */
  void probe() {
    probedNanos = System.nanoTime();
    Set<Way> missing = new HashSet<>(betweenRunning());
    missing.removeAll(model.blocked());
    waitFor("probes on the open links")
        .untilAsserted(() -> {
          betweenRunning().forEach(way -> tap(way.from()).probe(way.to()));
          missing.removeIf(way -> travelNanos(way).isPresent());
          assertEquals(Set.of(), missing);
        });
    for (Way way : betweenRunning()) {
      long leastNanos = TimeUnit.MILLISECONDS.toNanos(model.delays(way) * Step.DELAY_MILLIS);
      travelNanos(way).ifPresent(it -> assertTrue(it >= leastNanos, way + " has lost a delay"));
    }
  }

  private OptionalLong travelNanos(Way way) {
    return tap(way.to()).probeNanos(way.from(), probedNanos);
  }

  /** Checks that nothing has crossed a blocked link, not even while a node started or stopped. */
  void check(Counts before, Step step) {
    for (Way way : model.blocked()) {
      LinkTap receiver = tap(way.to());
      assertFalse(travelNanos(way).isPresent(), "a probe has crossed the blocked link " + way);
      Count earlier = before.ofBlocked().get(way);
      if (earlier != null) {
        long inNewLife = earlier.receiver() == receiver ? 0 : receiver.messagesFrom(way.from());
        long crossed = earlier.receiver().messagesFrom(way.from()) - earlier.messages() + inNewLife;
        assertEquals(0, crossed, "messages on the blocked link " + way + " during " + step.line());
      } else if (!before.nodes().containsAll(List.of(way.from(), way.to()))) {
        assertEquals(0, receiver.messagesFrom(way.from()), "messages on the new link " + way);
      }
    }
  }
}
