package io.mq.ctl.cluster.picture;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Committed;
import io.mq.ctl.cluster.events.ClusterEvent.ContactChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Exited;
import io.mq.ctl.cluster.events.ClusterEvent.FaultBegan;
import io.mq.ctl.cluster.events.ClusterEvent.FaultEnded;
import io.mq.ctl.cluster.events.ClusterEvent.FaultReported;
import io.mq.ctl.cluster.events.ClusterEvent.Healed;
import io.mq.ctl.cluster.events.ClusterEvent.Left;
import io.mq.ctl.cluster.events.ClusterEvent.LinksChanged;
import io.mq.ctl.cluster.events.ClusterEvent.MembersReported;
import io.mq.ctl.cluster.events.ClusterEvent.Note;
import io.mq.ctl.cluster.events.ClusterEvent.Part;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.ClusterEvent.ProgramFailed;
import io.mq.ctl.cluster.events.ClusterEvent.ReturnPlanned;
import io.mq.ctl.cluster.events.ClusterEvent.Returned;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.ClusterEvent.ShutDown;
import io.mq.ctl.cluster.events.ClusterEvent.StartFailed;
import io.mq.ctl.cluster.events.ClusterEvent.Unblocked;
import io.mq.ctl.cluster.events.ClusterEvent.Unconfirmed;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent.Detail;
import io.mq.shared.journal.JournalEvent.NodeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Turns the events of a cluster into the changes of its picture.
 *
 * <p>Its law: at the time of an event, the picture shows what that event says. The winner of an
 * election leads, a killed node is down, and a partition has cut its links. A poll only adds what
 * no event has told, from its own time on. Confined to one thread at a time.
 */
public final class ClusterPicture {

  /** Stands for the one who does what no node or client does. */
  public static final String NOBODY = "!!";

  private static final long FOR_EVER = Duration.ofDays(10_000).toNanos();

  /** A node may report an expiry so much sooner than a poll has predicted it. */
  private static final long EXPIRY_SLACK_NANOS = Duration.ofMillis(250).toNanos();

  /** One change of the picture. */
  public record Stroke(long nanos, String who, Detail detail) {}

  /** The pages differ in what they show of a node about which little is known. */
  public enum Page {
    /** Its negative indexes tell the page that the log and the queue are unknown. */
    LIVE("stopped", "", -1),
    REPORT("down", "voter", 0);

    private final String downRole;
    private final String membership;
    private final long index;

    Page(String downRole, String membership, long index) {
      this.downRole = downRole;
      this.membership = membership;
      this.index = index;
    }
  }

  /** What is known of one node, and what was last drawn of it. */
  private static final class Node {
    Condition condition = Condition.UP;
    String role = "";
    long term;
    String leader = "";
    boolean hasLeft;
    boolean isRepairing;
    Optional<NodeState> details = Optional.empty();
    long toldNanos = Long.MIN_VALUE;
    Optional<NodeState> drawn = Optional.empty();
    String drawnTrouble = "";
  }

  private final Page page;
  private final boolean hasRoles;
  private final Map<NodeId, Node> nodes = new TreeMap<>();
  private final Set<NodeId> members;
  private final FaultsInForce faults = new FaultsInForce();
  private final List<Stroke> strokes = new ArrayList<>();

  /** A run records its links, and not the faults from which they follow. */
  private Optional<LinksChanged> recordedLinks = Optional.empty();

  private Detail drawnLinks = new Detail.LinksChanged(List.of(), List.of());
  private long faultsToldNanos = Long.MIN_VALUE;
  private long faultsPolledNanos = Long.MIN_VALUE;

  /**
   * Starts an empty picture.
   *
   * @param hasRoles false if each node that is ready calls itself a leader, which is not drawn
   */
  public ClusterPicture(Page page, boolean hasRoles, Collection<NodeId> members) {
    this.page = page;
    this.hasRoles = hasRoles;
    this.members = new TreeSet<>(members);
  }

  /** Returns the changes up to an event and by it, in the order of their times. */
  public List<Stroke> draw(TimedEvent timed) {
    expireUntil(timed.nanos());
    apply(timed.event(), timed.nanos());
    return finish(timed.nanos());
  }

  /**
   * What a poll has found of one node.
   *
   * @param details its log, vote and queue, which no event tells; empty if it has not answered
   */
  public record Sighting(Polled polled, Optional<NodeState> details, boolean isRepairing) {}

  /**
   * Returns the changes by a poll of all nodes. Where an event has happened since the poll began,
   * the poll may be older than that event, and is ignored.
   */
  public List<Stroke> poll(
      long beganNanos, long nanos, List<Sighting> sightings, List<FaultList.Part> parts) {
    expireUntil(nanos);
    members.clear();
    for (Sighting sighting : sightings) {
      members.add(sighting.polled().node());
      Node node = node(sighting.polled().node());
      node.details = sighting.details().or(() -> node.details);
      node.isRepairing = sighting.isRepairing();
      if (node.toldNanos < beganNanos) {
        see(node, sighting.polled());
      }
    }
    nodes.keySet().retainAll(members);
    if (faultsToldNanos < beganNanos) {
      faultsPolledNanos = nanos;
      faults.clear();
      for (FaultList.Part part : parts) {
        if (part.state() != FaultList.State.LAPSED) {
          long endNanos = nanos + Duration.ofMillis(part.fault().remainingMillis()).toNanos();
          faults.add(withPeers(new Part(part.node(), part.fault().spec())), endNanos);
        }
      }
    }
    return finish(nanos);
  }

  private void apply(ClusterEvent event, long nanos) {
    switch (event) {
      case Commanded(NodeId id, Verb verb) -> act(id, verb, nanos);
      case Returned(NodeId id, Verb verb) -> act(id, verb, nanos);
      case Exited(NodeId id, _) -> end(id, nanos);
      case StartFailed(NodeId id) -> end(id, nanos);
      case RoleChanged changed -> {
        Node node = told(changed.node(), nanos);
        node.condition = Condition.UP;
        node.role = changed.role();
        node.term = changed.term();
        node.leader = changed.leader().map(NodeId::toString).orElse("");
      }
      case Polled polled -> see(node(polled.node()), polled);
      case Left(NodeId id) -> {
        end(id, nanos);
        node(id).hasLeft = true;
      }
      case FaultBegan began -> begin(began, nanos);
      case FaultEnded ended ->
          ended.parts().forEach(part -> toldFaults(nanos).remove(withPeers(part)));
      case Healed healed -> toldFaults(nanos).heal(healed.nodes());
      case Unblocked(List<Part> parts) -> parts.forEach(toldFaults(nanos)::unblock);
      case ShutDown _ -> toldFaults(nanos).clear();
      case FaultReported report -> {
        if (report.hasExpired()) {
          toldFaults(nanos).expire(nanos + EXPIRY_SLACK_NANOS);
        }
      }
      case LinksChanged links -> recordedLinks = Optional.of(links);
      case ReturnPlanned _,
          Unconfirmed _,
          MembersReported _,
          Committed _,
          ContactChanged _,
          ProgramFailed _,
          Note _ -> {}
    }
  }

  private void begin(FaultBegan began, long nanos) {
    // An event arrives a moment late, so a poll may have found its fault already.
    boolean isLate = nanos < faultsPolledNanos;
    for (Part part : began.parts().stream().map(this::withPeers).toList()) {
      if (!isLate || !faults.has(part)) {
        toldFaults(nanos).add(part, nanos + Duration.ofMillis(began.millis()).toNanos());
      }
    }
  }

  /** Names all other nodes if a fault of links names none, as its node does. */
  private Part withPeers(Part part) {
    FaultSpec spec = part.spec();
    if (spec.effect() instanceof Effect.NetworkEffect && spec.peers().isEmpty()) {
      List<NodeId> others = members.stream().filter(id -> !id.equals(part.node())).toList();
      return new Part(part.node(), spec.between(others));
    }
    return part;
  }

  private void act(NodeId id, Verb verb, long nanos) {
    switch (verb) {
      case STOP, KILL, POWER_LOSS, WIPE -> end(id, nanos);
      case PAUSE -> told(id, nanos).condition = Condition.PAUSED;
      case START, RESUME -> told(id, nanos).condition = Condition.UP;
      case REJOIN, REMOVE, ELECT -> {} // Their steps have events of their own.
    }
  }

  private void end(NodeId id, long nanos) {
    Node node = told(id, nanos);
    node.condition = Condition.DOWN;
    node.role = "";
    node.leader = "";
    faults.endProcess(id);
  }

  private static void see(Node node, Polled polled) {
    node.condition = polled.status().condition();
    node.hasLeft = false;
    Optional<NodeStatus.State> state = polled.status().state();
    if (state.isPresent()) {
      node.role = state.get().role();
      node.term = state.get().term();
      node.leader = polled.leader().map(NodeId::toString).orElse("");
    } else if (node.condition == Condition.DOWN) {
      node.role = "";
      node.leader = "";
    }
  }

  private Node node(NodeId id) {
    members.add(id);
    return nodes.computeIfAbsent(id, _ -> new Node());
  }

  private Node told(NodeId id, long nanos) {
    Node node = node(id);
    node.toldNanos = Math.max(node.toldNanos, nanos);
    return node;
  }

  private FaultsInForce toldFaults(long nanos) {
    faultsToldNanos = Math.max(faultsToldNanos, nanos);
    return faults;
  }

  /** No event is needed for an expiry, because all its nodes may be down then. */
  private void expireUntil(long nanos) {
    OptionalLong next = faults.nextEndNanos();
    while (next.isPresent() && next.getAsLong() <= nanos) {
      faults.expire(next.getAsLong());
      drawChanges(next.getAsLong());
      next = faults.nextEndNanos();
    }
  }

  private List<Stroke> finish(long nanos) {
    drawChanges(nanos);
    List<Stroke> finished = List.copyOf(strokes);
    strokes.clear();
    return finished;
  }

  private void drawChanges(long nanos) {
    nodes.forEach((id, node) -> {
      NodeState state = state(node);
      if (!node.drawn.equals(Optional.of(state))) {
        node.drawn = Optional.of(state);
        strokes.add(new Stroke(nanos, id.toString(), new Detail.NodeChanged(state)));
      }
      String trouble = trouble(id, node);
      if (!trouble.equals(node.drawnTrouble)) {
        Detail change =
            trouble.isEmpty()
                ? new Detail.Impaired(id.toString(), "", 0)
                : new Detail.Impaired(id.toString(), trouble, FOR_EVER);
        node.drawnTrouble = trouble;
        strokes.add(new Stroke(nanos, NOBODY, change));
      }
    });
    LinksChanged now =
        recordedLinks.orElseGet(() ->
            new LinksChanged(faults.directions(members, true), faults.directions(members, false)));
    Detail links = new Detail.LinksChanged(now.cut(), now.slow());
    if (!links.equals(drawnLinks)) {
      drawnLinks = links;
      strokes.add(new Stroke(nanos, NOBODY, links));
    }
  }

  private NodeState state(Node node) {
    long index = page.index;
    NodeState details =
        node.details.orElseGet(() ->
            new NodeState(
                "", 0, "", "", page.membership, 0, 0, List.of(), index, index, index, List.of()));
    // A node that looks for another leader has taken its vote back.
    boolean hasVote =
        node.condition == Condition.UP
            && details.term() == node.term
            && !node.role.equals("PRE_CANDIDATE");
    String role = hasRoles ? node.role.toLowerCase(Locale.ROOT).replace('_', '-') : "";
    return new NodeState(
        node.condition == Condition.DOWN ? page.downRole : role,
        node.term,
        hasVote ? details.vote() : "",
        node.leader,
        node.hasLeft ? "removed" : details.membership(),
        details.start(),
        details.keeps(),
        details.cells(),
        details.durable(),
        details.commit(),
        details.applied(),
        details.queue());
  }

  /** Returns what is wrong with a node that runs, in a word or two; empty if nothing is. */
  private String trouble(NodeId id, Node node) {
    return switch (node.condition) {
      case PAUSED, SILENT, UNREACHABLE -> node.condition.word();
      case DOWN -> "";
      case UP -> node.isRepairing ? "repairing" : faults.ofNode(id);
    };
  }
}
