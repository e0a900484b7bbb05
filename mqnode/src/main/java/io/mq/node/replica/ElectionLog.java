package io.mq.node.replica;

import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports the steps of elections, and the followers that a leader loses. A node without a majority
 * asks for pre-votes several times a second, so a step that repeats is reported once a minute.
 */
final class ElectionLog {

  private static final int REPEAT_MILLIS = 60_000;
  private static final int MAX_REMEMBERED = 256;

  private record Standing(RoleName role, Term term, Optional<NodeId> leader) {}

  private final RaftCore core;
  private final Consumer<ReplicaEvent> observer;
  private final int repeatTicks;
  private final List<String> reported = new ArrayList<>();
  private final List<NodeId> lostFollowers = new ArrayList<>();
  private Standing standing;
  private long forgetAtTick;

  ElectionLog(RaftCore core, Consumer<ReplicaEvent> observer, int tickMillis) {
    this.core = core;
    this.observer = observer;
    this.repeatTicks = REPEAT_MILLIS / tickMillis;
    this.standing = new Standing(core.role(), core.term(), core.leader());
  }

  /** Must be called after every step of the core. */
  void stepped(List<String> notes, long tick) {
    if (core.role() != standing.role()
        || !core.term().equals(standing.term())
        || !core.leader().equals(standing.leader())) {
      standing = new Standing(core.role(), core.term(), core.leader());
      reported.clear();
      lostFollowers.clear();
    }
    for (String note : notes) {
      if (reported.isEmpty() || tick >= forgetAtTick || reported.size() == MAX_REMEMBERED) {
        reported.clear();
        forgetAtTick = tick + repeatTicks;
      }
      if (!reported.contains(note)) {
        reported.add(note);
        observer.accept(new ReplicaEvent.ElectionNote(note));
      }
    }
  }

  /** Takes the changes of the links in both directions, and reports each outage once. */
  void linkChanged(NodeId peer, boolean isUp) {
    if (isUp && lostFollowers.remove(peer)) {
      observer.accept(new ReplicaEvent.ElectionNote("is connected again to follower " + peer));
    } else if (!isUp
        && core.role() == RoleName.LEADER
        && core.configuration().members().contains(peer)
        && !lostFollowers.contains(peer)) {
      lostFollowers.add(peer);
      observer.accept(new ReplicaEvent.ElectionNote("lost the connection to follower " + peer));
    }
  }
}
