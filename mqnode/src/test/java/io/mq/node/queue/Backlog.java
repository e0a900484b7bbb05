package io.mq.node.queue;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageOption;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The ways in which the topic {@code t} can hold many messages. Its dead letters go to {@code d}.
 */
enum Backlog {
  READY,
  GROUPS,
  LEASED,
  DELAYED,
  DEAD_LETTERS,
  EXPIRED,
  LEASES_OVER,
  DELAYS_OVER,
  SPENT,
  OVER_LIMIT,
  TARGET_OVER_LIMIT;

  /** Returns such queues, on which no timer has run. */
  Queues with(int messages, int format) {
    Queues queues = new Queues(format);
    queues.create("t", settings());
    queues.create("d", "ordered=true", "deadLetterTopic=t", "maxDeliveries=1");
    String topic = this == DEAD_LETTERS || this == TARGET_OVER_LIMIT ? "d" : "t";
    for (int i = 0; i < messages; i += 500) {
      queues.put(
          topic,
          IntStream.range(i, i + 500)
              .mapToObj(n -> Queues.inGroup("g" + n, "m"))
              .toArray(Message[]::new));
      if (List.of(LEASED, DEAD_LETTERS, LEASES_OVER, SPENT).contains(this)) {
        queues.apply(new Command.Lease(topic, 500, this == LEASED ? 99_000 : 1_000));
      }
    }
    if (this == TARGET_OVER_LIMIT) {
      queues.put("t", Queues.plain("spent"));
      queues.apply(new Command.Lease("t", 1, 1_000));
    }
    if (this == OVER_LIMIT || this == TARGET_OVER_LIMIT) {
      queues.apply(
          change(queues, topic, it -> it.with("maxMessages", 10).with("dropsOldest", true)));
    }
    queues.skip(2_000);
    if (this == DEAD_LETTERS) {
      var _ = insist(queues, new Command.Get("d", 1));
    }
    return queues;
  }

  private String[] settings() {
    return (switch (this) {
          case READY, OVER_LIMIT -> "ordered=false";
          case GROUPS, LEASED, DEAD_LETTERS, LEASES_OVER -> "ordered=true";
          case DELAYED -> "ordered=true delayMillis=99000";
          case EXPIRED -> "timeToLiveMillis=1000";
          case DELAYS_OVER -> "delayMillis=1000";
          case SPENT, TARGET_OVER_LIMIT -> "deadLetterTopic=d maxDeliveries=1";
        })
        .split(" ");
  }

  private static Command change(Queues queues, String topic, UnaryOperator<TopicSettings> how) {
    TopicSettings now =
        ((Result.TopicInfo) queues.state().query(new Query.ShowTopic(topic), 0)).settings();
    return new Command.ChangeSettings(topic, now, how.apply(now));
  }

  /** Repeats a command until its topic has caught up. */
  static Result insist(Queues queues, Command command) {
    return Stream.generate(() -> queues.apply(command))
        .filter(it -> !it.equals(Result.Refused.BEHIND))
        .findFirst()
        .orElseThrow();
  }

  /** Returns a command of each kind, those that empty the topic last. */
  static List<Command> commands(Queues queues) {
    Command.Put put = new Command.Put("t", List.of(Queues.inGroup("g1", "new")));
    List<Receipt> receipts = List.of(new Receipt(1, 1));
    long session = queues.openSession();
    return List.of(
        change(queues, "t", it -> it.with("delayMillis", 0)),
        new Command.InSession(session, 1, 0, Long.MAX_VALUE, put),
        put,
        new Command.RetriablePut(put),
        new Command.Mark("t", List.of(new Command.Checked(new BodyRef(4, 0, 3), Content.TEXT))),
        new Command.Get("t", 10),
        new Command.Lease("t", 10, 9_000),
        new Command.Redrive("t", Optional.empty(), 10),
        new Command.Redrive("t", Optional.of("missing"), 10),
        new Command.Redrive("t", Optional.of("d"), 10, true),
        new Command.Extend("t", receipts, 9_000),
        new Command.Return("t", receipts),
        new Command.Acknowledge("t", receipts),
        new Command.RemoveExpired(),
        new Command.CreateTopic("u"),
        new Command.CloseSession(session),
        new Command.OpenSession(1),
        new Command.ChangeFormat(Formats.FIRST),
        new Command.Once("id", new Command.Purge("d")),
        new Command.Purge("t"),
        new Command.DeleteTopic("t"));
  }

  static List<Query> queries() {
    return List.of(
        new Query.ListTopics(),
        new Query.ShowTopic("t"),
        new Query.ListOrigins("t"),
        new Query.ListReceivers("t"),
        new Query.Peek("t", 10),
        new Query.Oldest("t"),
        new Query.FindDelivered("t", 999_999),
        new Query.FindAnswered(1, 1),
        new Query.FindFormerSubscriber("t", MessageOption.GROUP),
        new Query.ShowTime());
  }
}
