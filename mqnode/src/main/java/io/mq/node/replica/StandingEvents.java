package io.mq.node.replica;

import io.mq.node.raft.Founding;
import io.mq.node.raft.RaftCore;
import java.util.Optional;
import java.util.function.Consumer;

/** Reports each decision of the core about this node's right to count once, to be stored. */
final class StandingEvents {

  private final RaftCore core;
  private final Consumer<ReplicaEvent> observer;
  private boolean hasJoined;
  private boolean isRefused;
  private Optional<Founding> admittedTo = Optional.empty();

  StandingEvents(RaftCore core, Consumer<ReplicaEvent> observer) {
    this.core = core;
    this.observer = observer;
    this.hasJoined = core.hasJoined();
  }

  /** Must be called when a repair ends, before the messages of that step are sent. */
  void repaired() {
    if (!hasJoined) {
      hasJoined = true;
      observer.accept(new ReplicaEvent.Joined(!core.hasEntries()));
    }
  }

  /** Must be called after every step of the core. */
  void stepped() {
    if (!core.admittedTo().equals(admittedTo)) {
      admittedTo = core.admittedTo();
      observer.accept(new ReplicaEvent.Admitted(admittedTo.orElseThrow()));
    }
    if (!isRefused && core.refusal().isPresent()) {
      isRefused = true;
      observer.accept(new ReplicaEvent.Refused(core.refusal().get()));
    }
  }
}
