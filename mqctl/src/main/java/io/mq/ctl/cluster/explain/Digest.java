package io.mq.ctl.cluster.explain;

import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Committed;
import io.mq.ctl.cluster.events.ClusterEvent.Contact;
import io.mq.ctl.cluster.events.ClusterEvent.ContactChanged;
import io.mq.ctl.cluster.events.ClusterEvent.FaultReported;
import io.mq.ctl.cluster.events.ClusterEvent.MembersReported;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.shared.id.NodeId;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Picks the events of a timeline that people are shown, by leaving out those that repeat another
 * one. It must see all events, in order. Confined to one thread at a time.
 */
public final class Digest {

  /** The nodes get the faults of one command within this time. */
  private static final long ECHO_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** After these commands, nobody is surprised that a node does not answer. */
  private static final Set<Verb> SILENCING =
      EnumSet.of(Verb.KILL, Verb.STOP, Verb.PAUSE, Verb.POWER_LOSS, Verb.START);

  private final boolean knowsLeaders;

  /** The last role that was shown for each node. */
  private final Map<NodeId, RoleChanged> roles = new HashMap<>();

  /** The nodes that mqctl has ended or paused, until they speak again. */
  private final Set<NodeId> silenced = new HashSet<>();

  /** The nodes whose silence was shown. */
  private final Set<NodeId> missed = new HashSet<>();

  private long echoesUntilNanos = Long.MIN_VALUE;
  private String members = "";

  public Digest(Vocabulary words) {
    this.knowsLeaders = words.hasQueues();
  }

  /** Returns true if the next event is news. */
  public boolean shows(TimedEvent timed) {
    boolean isActionOnCluster =
        timed.event().type() == ClusterEvent.Type.ACTION && timed.event().subject().isEmpty();
    if (isActionOnCluster) {
      echoesUntilNanos = timed.nanos() + ECHO_NANOS;
    }
    return switch (timed.event()) {
      case Committed _ -> false;
      case Commanded(NodeId node, Verb verb) -> {
        if (SILENCING.contains(verb)) {
          silenced.add(node);
        }
        yield true;
      }
      // Each node confirms its part of a partition, and of its end.
      case FaultReported report -> report.hasExpired() || timed.nanos() > echoesUntilNanos;
      // Each node reports the members, also at each start.
      case MembersReported(_, String text) -> {
        boolean isNew = !text.equals(members);
        members = text;
        yield isNew;
      }
      case RoleChanged changed -> showsRole(changed);
      case ContactChanged(NodeId node, Contact contact) ->
          contact == Contact.REGAINED
              ? missed.remove(node)
              : !silenced.contains(node) && missed.add(node);
      default -> true;
    };
  }

  /** A voter is without a leader for a moment, and may find the same one again. Neither is news. */
  private boolean showsRole(RoleChanged changed) {
    boolean isBack = changed.leader().isPresent() && silenced.remove(changed.node());
    RoleChanged last = roles.get(changed.node());
    boolean hasLed = last != null && last.leads();
    if (knowsLeaders && !hasLed && changed.follows()) {
      boolean hasSameLeader =
          last != null && last.leader().isPresent() && last.term() == changed.term() && !isBack;
      if (changed.leader().isEmpty() || hasSameLeader) {
        return false;
      }
    }
    roles.put(changed.node(), changed);
    return true;
  }
}
