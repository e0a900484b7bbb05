package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.state.ClusterFolder;
import java.util.List;
import java.util.Optional;

/** Says which of several clusters the next command will use, and how to change that. */
final class NextCluster {

  private NextCluster() {}

  /** Returns empty if the user has no other cluster than the one that was just started. */
  static Optional<String> describe(Context context, String started) {
    StateHome home = context.clusters().home();
    List<String> others =
        home.lasting().stream().map(ClusterFolder::name).filter(it -> !it.equals(started)).toList();
    Optional<String> named = context.cluster();
    if (others.isEmpty() && named.orElse(started).equals(started)) {
      return Optional.empty();
    }
    Optional<String> next = named.or(() -> home.inUse().map(ClusterFolder::name));
    if (next.isEmpty()) {
      return Optional.of(
          ("Several clusters are running and none is selected, so the next command needs --cluster"
                  + " NAME. To select this one, run mqctl cluster use %s.")
              .formatted(started));
    }
    String other = next.get().equals(started) ? others.getFirst() : started;
    // In a shell or a script, cluster use overrides the variable.
    return Optional.of(
        named.isPresent() && !context.isShared()
            ? "The next command uses cluster %s, from MQ_CLUSTER. To switch, set MQ_CLUSTER=%s."
                .formatted(next.get(), other)
            : "The next command uses cluster %s. To switch, run mqctl cluster use %s."
                .formatted(next.get(), other));
  }
}
