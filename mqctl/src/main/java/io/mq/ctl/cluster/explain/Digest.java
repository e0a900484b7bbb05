package io.mq.ctl.cluster.explain;

import io.mq.ctl.cluster.events.Actions;
import io.mq.ctl.cluster.events.EventFeed;
import io.mq.shared.wire.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Picks the events of a timeline that people are shown, by leaving out those that repeat another
 * one. It must see all events, in order. Confined to one thread at a time.
 */
public final class Digest {

  /** The nodes get the faults of one command within this time. */
  private static final Duration ECHO = Duration.ofSeconds(5);

  private final boolean knowsLeaders;

  /** The last role that was shown for each node. */
  private final Map<String, NodeEvent> roles = new HashMap<>();

  /** The nodes that mqctl has ended or paused, until they speak again. */
  private final Set<String> silenced = new HashSet<>();

  /** The nodes whose silence was shown. */
  private final Set<String> missed = new HashSet<>();

  private Instant commandedAt = Instant.MIN;
  private String members = "";

  public Digest(Vocabulary words) {
    this.knowsLeaders = words.hasQueues();
  }

  /** Returns true if the next event is news. */
  public boolean shows(NodeEvent event) {
    return switch (event.type()) {
      case "commit" -> false;
      case Actions.TYPE -> {
        if (event.node() == null) {
          commandedAt = Instant.parse(event.at());
        } else if (event.text().matches("(kill|stop|pause|power-loss|start) .*")) {
          silenced.add(event.node());
        }
        yield true;
      }
      // Each node confirms its part of a partition, and of its end.
      case "fault" ->
          event.id() == 0
              || event.text().contains("expired")
              || Instant.parse(event.at()).isAfter(commandedAt.plus(ECHO));
      // Each node reports the members, also at each start.
      case "members" -> {
        boolean isNew = !event.text().equals(members);
        members = event.text();
        yield isNew;
      }
      // A voter is without a leader for a moment, and may find the same one again. Neither is news.
      case "role" -> {
        boolean isBack = event.leader() != null && silenced.remove(event.node());
        NodeEvent last = roles.get(event.node());
        boolean hasLed = last != null && "LEADER".equals(last.role());
        if (knowsLeaders && !hasLed && "FOLLOWER".equals(event.role())) {
          boolean knewLeader = last != null && last.leader() != null && !isBack;
          if (event.leader() == null || (knewLeader && event.term().equals(last.term()))) {
            yield false;
          }
        }
        roles.put(event.node(), event);
        yield true;
      }
      case EventFeed.PROCESS ->
          switch (event.text()) {
            case EventFeed.BACK -> missed.remove(event.node());
            case EventFeed.GONE, EventFeed.ABSENT ->
                !silenced.contains(event.node()) && missed.add(event.node());
            default -> true;
          };
      default -> true;
    };
  }
}
