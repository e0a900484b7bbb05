package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads messages whose content the queues do not know, and has it recorded in the log. No message
 * is leased or removed for this, so other consumers notice nothing.
 *
 * @param proposer proposes a command, even for a topic whose other commands are held
 */
record ContentChecks(
    Supplier<QueueState> queues,
    Deliveries deliveries,
    BiConsumer<Command, Consumer<Answer>> proposer) {

  /** Checks the next unchecked messages of a topic, if it has any. */
  void checkNext(String topic, Consumer<Answer> then) {
    List<Result.Reference> due = queues.get().dueForMarks(topic);
    if (due.isEmpty()) {
      then.accept(new Answer.Done(new Result.Counted(0)));
      return;
    }
    deliveries.answer(
        new Result.References(due),
        read -> {
          if (read instanceof Answer.Done(Result.Messages(List<Result.Delivered> messages), _)) {
            proposer.accept(new Command.Mark(topic, checked(due, messages)), then);
          } else {
            then.accept(read);
          }
        });
  }

  private static List<Command.Checked> checked(
      List<Result.Reference> due, List<Result.Delivered> read) {
    List<Command.Checked> checked = new ArrayList<>();
    for (int i = 0; i < due.size(); i++) {
      Content content = Content.of(read.get(i).stored().message());
      checked.add(new Command.Checked(due.get(i).body(), content));
    }
    return checked;
  }
}
