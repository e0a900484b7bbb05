package io.mq.ctl.cluster.events;

import io.mq.ctl.cluster.events.ClusterEvent.StartFailed;
import io.mq.ctl.cluster.host.ExitFile;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What it means that an mqnode is down, although neither mqctl nor a parent has seen it end. */
enum UnseenEnd {
  /** It has not ended in that way, or the timeline already says so. */
  NONE,
  FAILED_START,
  DEATH;

  static UnseenEnd of(Actions actions, NodeId node, List<ExitFile.End> ends) {
    Optional<ExitFile.End> unseen = ends.stream().filter(end -> end.code().isEmpty()).findAny();
    if (unseen.isEmpty()) {
      return NONE;
    }
    long startNanos = TimeUnit.MILLISECONDS.toNanos(unseen.get().atMillis());
    boolean isRecorded =
        actions.read().stream()
            .anyMatch(it -> it.nanos() >= startNanos && it.event().equals(new StartFailed(node)));
    if (isRecorded) {
      return NONE;
    }
    // A node saves its first events as soon as it serves.
    boolean hasServed = actions.savedBy(node).stream().anyMatch(it -> it.nanos() >= startNanos);
    return hasServed ? DEATH : FAILED_START;
  }
}
