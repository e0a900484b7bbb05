package io.mq.node.queue;

import io.mq.node.queue.QueueState.DamagedException;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** A state with a log and a clock. Commands go through their encoding, as on a replica. */
final class Queues {

  private final PutBodies bodies = new PutBodies();
  private QueueState state = new QueueState();
  private long index;
  private long nowMillis;

  Queues(int format) {
    apply(new Command.ChangeFormat(format));
  }

  QueueState state() {
    return state;
  }

  PutBodies bodies() {
    return bodies;
  }

  Result apply(Command command) {
    return bodies.apply(
        state, CommandCodec.decode(CommandCodec.encode(command)), ++index, nowMillis);
  }

  /** Lets log time pass without a command. */
  void skip(long millis) {
    nowMillis += millis;
  }

  /** Lets log time pass for all topics. */
  void pass(long millis) {
    nowMillis += millis;
    apply(new Command.RemoveExpired());
  }

  /** Replaces the state with what a snapshot makes of it. */
  void restart() throws DamagedException {
    state =
        QueueState.restore(new Pieces(ReferenceQueuesTest.written(state.freeze())), Formats.NEWEST);
  }

  /** Creates a topic with settings such as {@code ordered=true}. */
  void create(String topic, String... settings) {
    TreeMap<String, String> texts = new TreeMap<>();
    for (String setting : settings) {
      int equals = setting.indexOf('=');
      texts.put(setting.substring(0, equals), setting.substring(equals + 1));
    }
    apply(new Command.CreateTopic(topic, TopicSettings.ofTexts(texts)));
  }

  Result put(String topic, Message... messages) {
    return apply(new Command.Put(topic, List.of(messages)));
  }

  long openSession() {
    return ((Result.SessionOpened) apply(new Command.OpenSession(3_600_000))).session();
  }

  /** Returns the bodies that a command delivers. */
  List<String> texts(Command command) {
    return apply(command) instanceof Result.Messages(List<Result.Delivered> messages)
        ? messages.stream().map(message -> message.body().text()).toList()
        : List.of();
  }

  static Message plain(String body) {
    return Message.of(Body.of(body));
  }

  static Message inGroup(String group, String body) {
    return new Message(
        Optional.of(group), Optional.empty(), OptionalLong.empty(), new TreeMap<>(), Body.of(body));
  }

  static Message withId(String id, String body) {
    return new Message(
        Optional.empty(), Optional.of(id), OptionalLong.empty(), new TreeMap<>(), Body.of(body));
  }
}
