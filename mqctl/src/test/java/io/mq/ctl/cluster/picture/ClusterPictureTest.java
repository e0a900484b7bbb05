package io.mq.ctl.cluster.picture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Exited;
import io.mq.ctl.cluster.events.ClusterEvent.FaultBegan;
import io.mq.ctl.cluster.events.ClusterEvent.FaultEnded;
import io.mq.ctl.cluster.events.ClusterEvent.Healed;
import io.mq.ctl.cluster.events.ClusterEvent.Part;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.ClusterEvent.Reason;
import io.mq.ctl.cluster.events.ClusterEvent.Returned;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.ClusterEvent.ShutDown;
import io.mq.ctl.cluster.events.ClusterEvent.Unblocked;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.cluster.picture.ClusterPicture.Sighting;
import io.mq.ctl.cluster.picture.ClusterPicture.Stroke;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent.Detail;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The law: at the time of each event, the picture shows the cluster as that event has left it.
 * Polls, which may have begun before the event, never take that back.
 */
class ClusterPictureTest {

  private static final long SECOND = 1_000_000_000;
  private static final List<NodeId> NODES =
      IntStream.rangeClosed(1, 4).mapToObj(NodeId::new).toList();

  @Test
  void at_each_event_the_picture_shows_what_it_says() {
    for (int seed = 0; seed < 300; seed++) {
      new Story(seed).check();
    }
  }

  /** One direction that one fault affects. */
  private record Affected(Link link, boolean isCut, long endNanos, List<Part> parts) {}

  /** A random story, with a model of the cluster and the picture as a page would build it. */
  private static final class Story {
    private final int seed;
    private final Random random;
    private final ClusterPicture picture =
        new ClusterPicture(ClusterPicture.Page.LIVE, true, NODES);
    private final List<ClusterEvent> told = new ArrayList<>();

    private final Map<NodeId, String> roles = new TreeMap<>();
    private final Map<NodeId, Condition> conditions = new TreeMap<>();
    private final List<Affected> affected = new ArrayList<>();
    private long now;

    private final Map<String, String> drawnRoles = new TreeMap<>();
    private final Map<String, String> drawnTroubles = new TreeMap<>();
    private Detail.LinksChanged drawnLinks = new Detail.LinksChanged(List.of(), List.of());

    Story(int seed) {
      this.seed = seed;
      this.random = new Random(seed);
    }

    void check() {
      NODES.forEach(node -> tell(elect(node, "FOLLOWER")));
      for (int step = 0; step < 40; step++) {
        long pollBegan = now + 1;
        List<Sighting> sightings = sightings();
        List<FaultList.Part> parts = parts();
        now += SECOND;
        affected.removeIf(it -> it.endNanos() <= now);
        tell(next());
        compare();
        if (random.nextBoolean()) {
          // The answers are from before the event, and their times count from their arrival.
          show(picture.poll(pollBegan, now, sightings, parts));
          compare();
        }
      }
    }

    private ClusterEvent next() {
      NodeId node = NODES.get(random.nextInt(NODES.size()));
      NodeId other = NODES.get((NODES.indexOf(node) + 1 + random.nextInt(3)) % NODES.size());
      return switch (random.nextInt(9)) {
        case 0, 1, 2, 3 -> ofProcess(node);
        case 4 -> inject(Link.between(List.of(node), NODES, true), true);
        case 5 -> inject(Set.of(new Link(node, other)), random.nextBoolean());
        case 6 -> affected.isEmpty() ? ofProcess(node) : clear(affected.getLast().parts());
        case 7 -> unblock(node, other);
        default -> {
          affected.clear();
          yield random.nextBoolean() ? new Healed(NODES, true) : new ShutDown();
        }
      };
    }

    private ClusterEvent ofProcess(NodeId node) {
      if (conditions.get(node) != Condition.UP) {
        Verb verb = conditions.put(node, Condition.UP) == Condition.DOWN ? Verb.START : Verb.RESUME;
        return random.nextBoolean() ? new Commanded(node, verb) : new Returned(node, verb);
      }
      return switch (random.nextInt(6)) {
        case 0 -> end(node, new Commanded(node, random.nextBoolean() ? Verb.KILL : Verb.STOP));
        case 1 -> end(node, new Exited(node, OptionalInt.of(1)));
        case 2 -> {
          conditions.put(node, Condition.PAUSED);
          yield new Commanded(node, Verb.PAUSE);
        }
        default -> elect(node, List.of("LEADER", "CANDIDATE", "FOLLOWER").get(random.nextInt(3)));
      };
    }

    private ClusterEvent end(NodeId node, ClusterEvent event) {
      conditions.put(node, Condition.DOWN);
      roles.put(node, "");
      return event;
    }

    private ClusterEvent elect(NodeId node, String role) {
      conditions.put(node, Condition.UP);
      roles.put(node, role);
      return new RoleChanged(node, role, told.size(), Optional.empty(), "");
    }

    private ClusterEvent inject(Set<Link> links, boolean isCut) {
      if (isCut && affected.stream().anyMatch(Affected::isCut)) {
        return clear(affected.stream().filter(Affected::isCut).findFirst().orElseThrow().parts());
      }
      long millis = 500 + 1_000L * random.nextInt(1, 8);
      Effect.NetworkEffect effect =
          isCut ? new Effect.Block() : new Effect.Delay(1 + told.size(), 0);
      List<Part> parts = new ArrayList<>();
      FaultPlan.ofLinks(effect, links, FaultPlan.Options.lease(millis))
          .specs()
          .forEach((node, specs) -> specs.forEach(spec -> parts.add(new Part(node, spec))));
      links.forEach(it -> affected.add(new Affected(it, isCut, now + millis * 1_000_000, parts)));
      return new FaultBegan("", millis, parts);
    }

    private ClusterEvent clear(List<Part> parts) {
      List<Part> rest = current(parts);
      affected.removeIf(it -> it.parts().equals(parts));
      return new FaultEnded("", Reason.CLEARED, rest);
    }

    private ClusterEvent unblock(NodeId one, NodeId other) {
      Set<Link> links = Link.between(List.of(one), List.of(other), true);
      affected.removeIf(it -> it.isCut() && links.contains(it.link()));
      FaultSpec block = FaultSpec.network(new Effect.Block(), 1);
      return new Unblocked(
          links.stream().map(it -> new Part(it.from(), block.between(List.of(it.to())))).toList());
    }

    /** Returns what the nodes still hold of a fault, some of whose links may be unblocked. */
    private List<Part> current(List<Part> parts) {
      List<Link> links =
          affected.stream().filter(it -> it.parts().equals(parts)).map(Affected::link).toList();
      List<Part> current = new ArrayList<>();
      FaultPlan.ofLinks(
              (Effect.NetworkEffect) parts.getFirst().spec().effect(),
              links,
              FaultPlan.Options.lease(1))
          .specs()
          .forEach((node, specs) -> specs.forEach(spec -> current.add(new Part(node, spec))));
      return current;
    }

    private List<Sighting> sightings() {
      List<Sighting> sightings = new ArrayList<>();
      conditions.forEach((node, condition) -> {
        Optional<NodeStatus.State> state =
            condition == Condition.UP
                ? Optional.of(new NodeStatus.State(roles.get(node), 1))
                : Optional.empty();
        Polled polled = new Polled(new NodeStatus(node, condition, state), Optional.empty());
        sightings.add(new Sighting(polled, Optional.empty(), false));
      });
      return sightings;
    }

    /** Returns the faults with the time that they will have left when the poll arrives. */
    private List<FaultList.Part> parts() {
      Set<FaultList.Part> parts = new LinkedHashSet<>();
      for (Affected each : affected) {
        long millis = (each.endNanos() - now - SECOND) / 1_000_000;
        for (Part part : millis > 0 ? current(each.parts()) : List.<Part>of()) {
          FaultView view = new FaultView("f1", part.spec(), millis);
          parts.add(new FaultList.Part(part.node(), view, FaultList.State.ACTIVE));
        }
      }
      return List.copyOf(parts);
    }

    private void tell(ClusterEvent event) {
      told.add(event);
      show(picture.draw(new TimedEvent(now, event)));
    }

    private void show(List<Stroke> strokes) {
      for (Stroke stroke : strokes.stream().filter(it -> it.nanos() <= now).toList()) {
        switch (stroke.detail()) {
          case Detail.NodeChanged it -> drawnRoles.put(stroke.who(), it.state().role());
          case Detail.Impaired it -> drawnTroubles.put(it.node(), it.how());
          case Detail.LinksChanged it -> drawnLinks = it;
          default -> throw new AssertionError(stroke);
        }
      }
    }

    private void compare() {
      List<Object> expected = new ArrayList<>(List.of(directions(true), directions(false)));
      List<Object> drawn = new ArrayList<>(List.of(drawnLinks.cut(), drawnLinks.slow()));
      conditions.forEach((node, condition) -> {
        String role = roles.get(node).toLowerCase(Locale.ROOT);
        expected.add(condition == Condition.DOWN ? "stopped" : role);
        expected.add(condition == Condition.PAUSED ? "paused" : "");
        drawn.add(drawnRoles.get(node.toString()));
        drawn.add(drawnTroubles.getOrDefault(node.toString(), ""));
      });
      assertEquals(expected, drawn, () -> "seed " + seed + " after " + told);
    }

    private List<String> directions(boolean isCut) {
      return affected.stream()
          .filter(it -> it.isCut() == isCut)
          .map(Affected::link)
          .distinct()
          .sorted()
          .map(link -> link.from() + ">" + link.to())
          .toList();
    }
  }
}
