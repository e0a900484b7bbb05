package io.mq.node.main;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Feature;
import io.mq.node.replica.Build;
import io.mq.shared.wire.Formats;

/**
 * Runs a node as the next version may be: deleting topics stands for its new feature. The property
 * {@code mq.format} gives it another newest format instead.
 */
public final class NextVersionNode {

  private static final Feature NEW = new Feature("deleting topics", Formats.NEWEST + 1);

  private NextVersionNode() {}

  /** Runs the node. */
  public static void main(String[] arguments) {
    NodeParts parts =
        new NodeParts() {
          @Override
          Build build() {
            return new NextBuild();
          }
        };
    System.exit(MqNode.commandLine(System::getenv, parts).execute(arguments));
  }

  private static final class NextBuild extends Build {
    @Override
    public int newestFormat() {
      return Integer.getInteger("mq.format", NEW.format());
    }

    @Override
    public Feature feature(Command command) {
      Command inner = command instanceof Command.InSession in ? in.command() : command;
      return inner instanceof Command.DeleteTopic ? NEW : super.feature(command);
    }
  }
}
