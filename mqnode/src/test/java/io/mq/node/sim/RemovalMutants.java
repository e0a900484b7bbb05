package io.mq.node.sim;

import static io.mq.node.sim.QueueMutants.queues;
import static io.mq.node.sim.QueueMutants.settings;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import java.util.List;
import java.util.Optional;

/** Bugs in limits, purges and redrives. */
final class RemovalMutants {

  private RemovalMutants() {}

  static List<Mutant> all() {
    return List.of(
        settings(
            "allows one message beyond the limit",
            "a topic stays within its limits",
            texts -> texts.replace("maxMessages", "5")),
        settings(
            "ignores the limit on bytes",
            "a topic stays within its limits",
            texts -> texts.remove("maxBytes")),
        settings(
            "refuses a put instead of dropping the oldest",
            "a topic that drops messages accepts every put",
            texts -> texts.remove("dropsOldest")),
        queues(
            "counts purged messages but keeps them", "a purge empties the topic", OnlyCounts::new),
        queues(
            "discards the messages of a redrive",
            "no message is lost",
            () -> new QueueMutants.Changed(RemovalMutants::purgeForRedrive)));
  }

  private static TopicCommand purgeForRedrive(TopicCommand command) {
    return command instanceof Command.Redrive ? new Command.Purge(command.topic()) : command;
  }

  private static final class OnlyCounts extends QueueState {
    @Override
    public Optional<Result> preview(Command command, long entryTimeMillis) {
      return QueueMutants.bare(command) instanceof Command.Purge(String topic)
              && query(new Query.ShowTopic(topic), entryTimeMillis) instanceof Result.TopicInfo info
          ? Optional.of(new Result.Counted(info.messages()))
          : super.preview(command, entryTimeMillis);
    }
  }
}
