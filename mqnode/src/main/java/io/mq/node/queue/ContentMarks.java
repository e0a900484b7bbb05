package io.mq.node.queue;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives the {@linkplain Content#UNCHECKED unchecked} messages of one topic their marks, a few at a
 * time, as consumers of text reach them. Serves one command or query.
 */
record ContentMarks(TopicMessages messages) {

  private static final int MAX_CHECKED_AT_ONCE = 256;

  /** Returns the messages that the leader should read next. */
  List<Result.Reference> due() {
    TreeMap<Long, QueuedMessage> first = new TreeMap<>();
    messages.forEachUnchecked(MAX_CHECKED_AT_ONCE, message -> first.put(message.id(), message));
    Delivery delivery = new Delivery(MAX_CHECKED_AT_ONCE);
    for (QueuedMessage message : first.values()) {
      if (!delivery.hasRoomFor(message)) {
        break;
      }
      delivery.add(message, 0);
    }
    return delivery.result() instanceof Result.References due ? due.messages() : List.of();
  }

  /** See {@link Command.Mark}. */
  Result mark(Command.Mark mark) {
    Map<BodyRef, Content> contents = new LinkedHashMap<>();
    mark.messages().forEach(checked -> contents.put(checked.body(), checked.content()));
    List<QueuedMessage> marked = new ArrayList<>();
    messages.offerOnly(Content.UNCHECKED);
    while (marked.size() < mark.messages().size()
        && messages.first() != null
        && contents.containsKey(messages.first().body())) {
      QueuedMessage next = messages.take();
      marked.add(next.with(contents.get(next.body())));
    }
    messages.offerOnly(Content.BINARY);
    // Last, because a marked message would hide the unchecked ones behind it in its group.
    marked.forEach(messages::add);
    return new Result.Counted(marked.size());
  }

  /**
   * Has binary messages checked again if they were ever leased. In format 14, a receive in XML
   * marked the texts that it could not carry as binary, too.
   */
  void doubtOldMarks() {
    if (messages.binary() == 0) {
      return;
    }
    List<QueuedMessage> doubted = new ArrayList<>();
    messages.removeAdded(
        Integer.MAX_VALUE,
        message -> {
          boolean isDoubted =
              message.content() == Content.BINARY
                  && message.times().firstLeaseMillis() != MessageTimes.NEVER;
          if (isDoubted) {
            doubted.add(message.with(Content.UNCHECKED));
          }
          return isDoubted;
        });
    doubted.forEach(messages::add);
  }
}
