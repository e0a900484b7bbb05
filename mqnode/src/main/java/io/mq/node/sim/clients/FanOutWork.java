package io.mq.node.sim.clients;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.sim.cluster.Invariants;
import io.mq.node.sim.engine.InvariantViolation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Publishes to subscribers that have the settings which {@link JobWork} and {@link LimitWork} leave
 * out. As their only client, it knows what each must contain and checks every answer. Stops if a
 * change gets none.
 */
final class FanOutWork implements LeaseClient.Plan {

  private static final String NEWS = "news";

  /** Unsubscribes and subscribes again. */
  private static final String FICKLE = "fickle";

  /** Refuses puts when it is full, and so do all the others then. */
  private static final String SMALL = "small";

  /** Delays its copies beyond the end of any run, and keeps only the newest. */
  private static final String LATE = "late";

  /** Its leases expire at once, but can still be acknowledged. */
  private static final String BRIEF = "brief";

  private static final int MAX_MESSAGES = 4;
  private static final long DEDUPLICATION_MILLIS = 300_000;

  /** Bodies that have the same 64-bit hash. */
  private static final List<String> TWINS = List.of("\u0001", "\0\0");

  private static final class Topic {
    private TopicSettings settings;
    private final List<String> messages = new ArrayList<>();
  }

  private final Invariants known;
  private final RandomGenerator random;
  private final Map<String, Topic> topics = new TreeMap<>();
  private final Deque<SimClient.Request> planned = new ArrayDeque<>();

  /** For each body, a log time no later than that of its put. */
  private final Map<String, Long> putMillis = new TreeMap<>();

  private SimClient.Request last;
  private boolean needsAnswer;
  private long sentMillis;

  /** A log time by which all leases have expired. */
  private long leasedUntilMillis;

  private int values;

  FanOutWork(Invariants known, RandomGenerator random) {
    this.known = known;
    this.random = random;
    String max = "maxMessages=" + MAX_MESSAGES;
    String copies = "source=" + NEWS;
    create(NEWS, "publishesOnly=true", "deduplication=BY_CONTENT", "attribute.owner=desk");
    create(FICKLE, copies);
    create(SMALL, copies, max);
    create(LATE, copies, max, "dropsOldest=true", "delayMillis=86400000");
    create(BRIEF, copies, "leaseMillis=1", "acceptsExpired=true");
  }

  private void create(String name, String... settings) {
    TreeMap<String, String> texts = new TreeMap<>();
    for (String setting : settings) {
      int equals = setting.indexOf('=');
      texts.put(setting.substring(0, equals), setting.substring(equals + 1));
    }
    Topic topic = new Topic();
    topic.settings = TopicSettings.ofTexts(texts);
    topics.put(name, topic);
    planned.add(write(new Command.CreateTopic(name, topic.settings)));
  }

  @Override
  public Optional<SimClient.Request> next(long nowNanos) {
    if (needsAnswer) {
      return Optional.empty();
    }
    last = planned.isEmpty() ? work() : planned.remove();
    needsAnswer = last instanceof SimClient.Request.Write;
    sentMillis = known.committedLogMillis();
    return Optional.of(last);
  }

  private SimClient.Request work() {
    return switch (random.nextInt(12)) {
      case 0, 1 -> write(toggleSubscription());
      case 2 -> write(new Command.Get(FICKLE, MAX_MESSAGES));
      case 3, 4 -> write(new Command.Get(SMALL, 2));
      case 5, 6 -> write(new Command.Lease(BRIEF, MAX_MESSAGES, Command.Lease.OF_TOPIC));
      case 7 -> show(NEWS);
      case 8 -> show(LATE);
      default -> write(Command.Put.of(NEWS, List.of(Body.of(body()), Body.of(body()))));
    };
  }

  private String body() {
    return switch (random.nextInt(5)) {
      case 0 -> TWINS.get(random.nextInt(TWINS.size()));
      case 1 -> "n" + random.nextInt(values + 1);
      default -> "n" + values++;
    };
  }

  private TopicCommand toggleSubscription() {
    TopicSettings before = topics.get(FICKLE).settings;
    String source = before.source().isPresent() ? "" : NEWS;
    return new Command.ChangeSettings(FICKLE, before, before.with("source", source));
  }

  @Override
  public void answered(Result result, long nowNanos) {
    needsAnswer = false;
    if (!(last instanceof SimClient.Request.Write(TopicCommand command))) {
      checkInfo((Result.TopicInfo) result);
      return;
    }
    Topic topic = topics.get(command.topic());
    switch (command) {
      case Command.Put put -> checkPut(put, result);
      case Command.Get get ->
          topic.messages.subList(0, received(topic, get.max(), result).size()).clear();
      case Command.Lease lease -> planAcknowledgement(received(topic, lease.max(), result));
      case Command.Acknowledge(_, List<Receipt> receipts) -> {
        check(
            result.equals(new Result.ReceiptsChecked(receipts, List.of())),
            "an expired receipt counts where the topic accepts it",
            result);
        topic.messages.subList(0, receipts.size()).clear();
      }
      case Command.ChangeSettings change -> {
        check(result instanceof Result.TopicChanged, "settings can be changed", result);
        topic.settings = change.settings();
      }
      case TopicCommand _ -> {}
    }
  }

  private void checkPut(Command.Put put, Result result) {
    List<String> bodies = put.messages().stream().map(message -> message.body().text()).toList();
    for (String body : bodies) {
      if (known.newestLogMillis() - DEDUPLICATION_MILLIS
          >= putMillis.getOrDefault(body, Long.MAX_VALUE)) {
        needsAnswer = true; // In a very long run: it cannot tell whether this was a duplicate.
        return;
      }
    }
    List<String> fresh =
        bodies.stream().distinct().filter(body -> !putMillis.containsKey(body)).toList();
    boolean fits = topics.get(SMALL).messages.size() + fresh.size() <= MAX_MESSAGES;
    if (result.equals(new Result.Refused(Refusal.TOPIC_FULL))) {
      check(!fits, "only a full subscriber holds up a put", result);
      return;
    }
    check(
        result instanceof Result.Appended appended
            && appended.duplicates().size() == bodies.size() - fresh.size(),
        "exactly the bodies that were put before are duplicates",
        result);
    check(fits, "a put reaches all subscribers or none", result);
    fresh.forEach(body -> putMillis.put(body, sentMillis));
    for (Topic topic : topics.values()) {
      if (topic.settings.source().equals(Optional.of(NEWS))) {
        topic.messages.addAll(fresh);
      }
    }
  }

  private List<Result.Delivered> received(Topic topic, int max, Result result) {
    List<Result.Delivered> received =
        result instanceof Result.Messages(List<Result.Delivered> messages) ? messages : List.of();
    List<String> expected = topic.messages.subList(0, Math.min(max, topic.messages.size()));
    check(
        new ArrayList<>(expected).equals(received.stream().map(one -> one.body().text()).toList()),
        "a subscriber gets each put of its subscription once, in order",
        result);
    return received;
  }

  private void planAcknowledgement(List<Result.Delivered> leased) {
    if (!leased.isEmpty()) {
      leasedUntilMillis = known.newestLogMillis() + topics.get(BRIEF).settings.leaseMillis();
      List<Receipt> receipts = leased.stream().map(Result.Delivered::receipt).toList();
      // The put in between lets the log time pass.
      planned.add(write(Command.Put.of(NEWS, List.of(Body.of(body())))));
      planned.add(show(BRIEF));
      planned.add(write(new Command.Acknowledge(BRIEF, receipts)));
    }
  }

  private void checkInfo(Result.TopicInfo info) {
    Topic topic = topics.get(info.topic());
    switch (info.topic()) {
      case NEWS -> {
        check(info.messages() == 0, "a topic that only publishes keeps nothing", info);
        check(
            info.settings().attributes().equals(topic.settings.attributes()),
            "a topic keeps its attributes",
            info);
      }
      case LATE ->
          check(
              info.ready() == 0 && info.delayed() == Math.min(MAX_MESSAGES, topic.messages.size()),
              "a copy has the delay of its own topic",
              info);
      default ->
          check(
              info.leased() == 0 || sentMillis < leasedUntilMillis,
              "a lease that asks for no duration has that of its topic",
              info);
    }
  }

  private void check(boolean holds, String invariant, Result result) {
    InvariantViolation.check(holds, invariant, () -> last + " gave " + result);
  }

  private static SimClient.Request write(TopicCommand command) {
    return new SimClient.Request.Write(command);
  }

  private static SimClient.Request show(String topic) {
    return new SimClient.Request.Read(new Query.ShowTopic(topic));
  }
}
