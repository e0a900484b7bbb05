package io.mq.node.sim.cluster;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Feature;
import io.mq.node.replica.Build;
import io.mq.shared.wire.Formats;

/**
 * The versions of mq in a run with an upgrade: this one, and a newer one. A few commands of this
 * version stand for the features that only the newer one has.
 */
final class SimBuild extends Build {

  static final Build OLDER = new SimBuild(Formats.NEWEST);
  static final Build NEWER = new SimBuild(Formats.NEWEST + 1);

  private static final Feature NEW = new Feature("returning messages", Formats.NEWEST + 1);

  private final int newestFormat;

  private SimBuild(int newestFormat) {
    this.newestFormat = newestFormat;
  }

  @Override
  public int newestFormat() {
    return newestFormat;
  }

  @Override
  public Feature feature(Command command) {
    Command inner = command instanceof Command.InSession in ? in.command() : command;
    boolean isNew =
        inner instanceof Command.Return
            || inner instanceof Command.Extend
            || inner instanceof Command.Redrive;
    return isNew ? NEW : super.feature(command);
  }
}
