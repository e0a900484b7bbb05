package io.mq.node.queue;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.DeadLetters;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import io.mq.node.queue.command.TopicSettings.Limits;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Draws commands that often meet: few topics, few sessions, receipts that were really given. */
final class RandomCommands {

  private static final List<TopicSettings> SETTINGS =
      List.of(
          TopicSettings.DEFAULT,
          subscriber("t0", false),
          subscriber("t1", true),
          settings(0, 400, 2, Limits.NONE, false, Deduplication.OFF),
          settings(50, 0, 1, new Limits(12, 0, false), false, Deduplication.BY_ID),
          settings(0, 0, 3, new Limits(0, 60, true), true, Deduplication.OFF),
          settings(0, 300, 2, new Limits(9, 0, true), true, Deduplication.BY_CONTENT));

  /** From format 9 on, a change of its delay applies to the messages that wait. */
  private static final TopicSettings DELAYED_GROUPS =
      settings(150, 0, 3, Limits.NONE, true, Deduplication.OFF);

  /** Need format 9, and {@link ReferenceQueues} does not know them. */
  private static final List<TopicSettings> LIKE_AWS =
      List.of(
          SETTINGS.get(3).with("deadLettersKeepAge", true),
          SETTINGS.get(3).with("faithfulSeed", 7),
          SETTINGS.get(6).with("deadLettersKeepAge", true));

  private final RandomGenerator random;
  private boolean isForReference;
  private final List<Receipt> receipts = new ArrayList<>();
  private final List<Long> sessions = new ArrayList<>(List.of(77L));
  private int values;
  private int format = Formats.FIRST;

  RandomCommands(RandomGenerator random) {
    this.random = random;
  }

  /** Returns a source of only those commands that {@link ReferenceQueues} implements. */
  static RandomCommands forReference(RandomGenerator random) {
    RandomCommands commands = new RandomCommands(random);
    commands.isForReference = true;
    return commands;
  }

  private boolean drawsLikeAws() {
    return drawsFrom(Formats.MESSAGE_TIMES);
  }

  private boolean drawsFrom(int firstFormat) {
    return !isForReference && format >= firstFormat && random.nextBoolean();
  }

  private static TopicSettings settings(
      long delayMillis,
      long timeToLiveMillis,
      int deliveries,
      Limits limits,
      boolean ordered,
      Deduplication deduplication) {
    return new TopicSettings(
        delayMillis,
        timeToLiveMillis,
        100,
        Optional.of(new DeadLetters("t" + deliveries, deliveries)),
        limits,
        ordered,
        deduplication,
        deliveries == 2,
        Optional.of("t" + (deliveries - 1)),
        false,
        false,
        0,
        new TreeMap<>(Map.of("made", "for tests")));
  }

  private static TopicSettings subscriber(String source, boolean publishesOnly) {
    return TopicSettings.ofTexts(
        new TreeMap<>(Map.of("source", source, "publishesOnly", "" + publishesOnly)));
  }

  Command next() {
    return switch (random.nextInt(14)) {
      case 13 -> {
        // Each format gets about 140 commands, so that runs of a few thousand reach the newest.
        if (format < Formats.NEWEST && random.nextInt(10) == 0) {
          format++;
        }
        yield isForReference || format < Formats.IDENTITY
            ? new Command.ChangeFormat(format)
            : new Command.ChangeFormat(format, new ClusterIdentity(7, random.nextBoolean()));
      }
      case 12 -> new Command.RemoveExpired();
      case 0 -> new Command.OpenSession(200 + random.nextInt(2000));
      case 1 -> new Command.CloseSession(anySession());
      case 2, 3, 4, 5 -> inSession();
      default -> perhapsOnce(topicCommand());
    };
  }

  private Command perhapsOnce(TopicCommand command) {
    if (command instanceof Command.Put put && drawsFrom(Formats.STRONG_HASHES)) {
      return new Command.RetriablePut(random.nextInt(10_000), put);
    }
    boolean canBeOnce =
        command instanceof Command.DeleteTopic
            || command instanceof Command.Purge
            || command instanceof Command.Extend;
    return canBeOnce && drawsLikeAws()
        ? new Command.Once("r" + random.nextInt(20), command)
        : command;
  }

  private Command inSession() {
    long sequence = 1L + random.nextInt(40);
    long confirmed = random.nextInt(4) == 0 ? sequence - 1L - random.nextInt(16) : 0;
    long maxAnswerBytes = random.nextInt(4) == 0 ? random.nextInt(10_000) : Long.MAX_VALUE;
    return new Command.InSession(
        anySession(), sequence, confirmed, maxAnswerBytes, random.nextBoolean(), 0, topicCommand());
  }

  /** Remembers what later commands may refer to. */
  void saw(Result result) {
    switch (result) {
      case Result.SessionOpened(long session) -> sessions.add(session);
      case Result.Messages(List<Result.Delivered> messages) ->
          messages.forEach(message -> receipts.add(message.receipt()));
      case Result.TopicChanged ignored -> {}
      case Result.Appended ignored -> {}
      case Result.Counted ignored -> {}
      case Result.ReceiptsChecked ignored -> {}
      case Result.SessionClosed ignored -> {}
      case Result.Topics ignored -> {}
      case Result.TopicInfo ignored -> {}
      case Result.References ignored -> throw new IllegalArgumentException("without bodies");
      case Result.Refused ignored -> {}
    }
  }

  private TopicCommand topicCommand() {
    String topic = topic();
    return switch (random.nextInt(20)) {
      case 0 -> new Command.CreateTopic(topic, settings());
      case 1 ->
          random.nextInt(8) == 0
              ? new Command.DeleteTopic(topic)
              : new Command.CreateTopic(topic, settings());
      case 2 ->
          random.nextInt(8) == 0
              ? new Command.Purge(topic)
              : new Command.ChangeSettings(topic, settings(), settings());
      case 3 ->
          new Command.Redrive(
              topic,
              random.nextBoolean() ? Optional.empty() : Optional.of(topic()),
              1 + random.nextInt(3),
              drawsLikeAws());
      case 4, 5, 6, 7, 8 -> new Command.Put(topic, messages());
      case 9, 10, 11 -> new Command.Get(topic, 1 + random.nextInt(3), drawsBinary());
      case 12, 13, 14, 15 -> drawsBinary() ? lease(topic).accepting(someText()) : lease(topic);
      case 16, 17 -> new Command.Acknowledge(topic, someReceipts());
      case 18 ->
          new Command.Extend(
              topic,
              someReceipts(),
              random.nextInt(300),
              Command.Handling.STORED.get(drawsAhead() ? random.nextInt(3) : 0));
      default -> new Command.Return(topic, someReceipts());
    };
  }

  private Content someText() {
    return drawsFrom(Formats.CONTENT_MARKS) ? Content.XML_TEXT : Content.TEXT;
  }

  private Command.Lease lease(String topic) {
    int max = 1 + random.nextInt(3);
    return drawsAhead()
        ? new Command.Lease(topic, max, random.nextInt(300))
            .with(new Command.Ahead(1 + random.nextInt(20), 1 + random.nextInt(2)))
        : new Command.Lease(topic, max, random.nextInt(300), requestKey());
  }

  private boolean drawsBinary() {
    return drawsFrom(Formats.BINARY_MESSAGES);
  }

  private boolean drawsAhead() {
    return drawsFrom(Formats.LEASES_AHEAD);
  }

  private Fingerprint requestKey() {
    int request = format >= Formats.RETRIED_LEASES ? random.nextInt(3) : 0;
    return request == 0 ? Fingerprint.NONE : Fingerprint.of("r" + request, format);
  }

  private String topic() {
    return "t" + random.nextInt(4);
  }

  /** Returns one of few settings, so that commands often expect the right ones. */
  private TopicSettings settings() {
    if (format >= Formats.MESSAGE_TIMES && random.nextInt(6) == 0) {
      return DELAYED_GROUPS;
    }
    List<TopicSettings> choices = drawsLikeAws() ? LIKE_AWS : SETTINGS;
    return choices.get(random.nextInt(choices.size()));
  }

  private List<Message> messages() {
    boolean arePlain = random.nextBoolean();
    List<Message> messages = new ArrayList<>();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      values++;
      Body body = Body.of("m" + (random.nextInt(5) == 0 ? values - 3 : values));
      if (format >= Formats.KEEPS_NEWEST && random.nextInt(8) == 0) {
        // Near the limit of one topic, on either side.
        body = Body.of(body.text() + "\u001b".repeat(40 + random.nextInt(30)));
      }
      if (drawsBinary()) {
        body = Body.of(new byte[] {-1, (byte) values});
      }
      messages.add(arePlain ? Message.of(body) : withOptions(body));
    }
    return messages;
  }

  private Message withOptions(Body body) {
    TreeMap<String, String> attributes = new TreeMap<>();
    for (int left = random.nextInt(3); left > 0; left--) {
      attributes.put("a" + left, "v" + random.nextInt(10));
    }
    return new Message(
        random.nextBoolean() ? Optional.empty() : Optional.of("g" + random.nextInt(3)),
        random.nextBoolean() ? Optional.empty() : Optional.of("d" + random.nextInt(40)),
        random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(random.nextInt(200)),
        attributes,
        body);
  }

  private long anySession() {
    return sessions.get(random.nextInt(sessions.size()));
  }

  private List<Receipt> someReceipts() {
    if (receipts.isEmpty()) {
      return List.of(new Receipt(1, 1));
    }
    List<Receipt> some = new ArrayList<>();
    for (int left = 1 + random.nextInt(2); left > 0; left--) {
      int recent = Math.max(0, receipts.size() - 8);
      some.add(receipts.get(recent + random.nextInt(receipts.size() - recent)));
    }
    return List.copyOf(some);
  }
}
