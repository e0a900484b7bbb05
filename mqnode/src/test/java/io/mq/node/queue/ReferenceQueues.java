package io.mq.node.queue;

import io.mq.node.queue.ReferenceTopic.Entry;
import io.mq.node.queue.ReferenceTopic.Recent;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A slow and simple implementation of {@link QueueState}, to compare it with. It omits prefetching
 * and SQS.
 */
final class ReferenceQueues {

  private static final long MAX_DELIVERED = 1 << 20;

  private static final class Session {
    private final long id;
    private final long idleMillis;
    private long expiresMillis;
    private long confirmed = -16;
    private final Map<Long, Result> answers = new TreeMap<>();
    private final Map<Long, Object> requests = new TreeMap<>();

    Session(long id, long idleMillis) {
      this.id = id;
      this.idleMillis = idleMillis;
    }

    long answerBytes() {
      return answers.values().stream().mapToLong(Session::bytes).sum();
    }

    private static long bytes(Result answer) {
      return switch (answer) {
        case Result.Messages(List<Delivered> messages) -> 100 + 100L * messages.size();
        case Result.ReceiptsChecked checked ->
            100 + 32L * (checked.honoured().size() + checked.stale().size());
        default -> 100;
      };
    }
  }

  private final List<ReferenceTopic> topics = new ArrayList<>();
  private final List<Session> sessions = new ArrayList<>();
  private final Map<String, Long> nextIdsOfDeleted = new TreeMap<>();
  private long now;
  private int format;

  Result apply(Command command, long index, long timeMillis) {
    passTime(timeMillis);
    return switch (command) {
      case Command.OpenSession(long idleMillis) -> {
        Session session = new Session(index, idleMillis);
        session.expiresMillis = now + idleMillis;
        sessions.add(session);
        yield new Result.SessionOpened(index);
      }
      case Command.CloseSession(long id) -> {
        sessions.removeIf(session -> session.id == id);
        yield new Result.SessionClosed();
      }
      case Command.InSession in ->
          sessions.stream()
              .filter(session -> session.id == in.session())
              .findFirst()
              .map(session -> applyOnce(session, in))
              .orElse(refused(Refusal.SESSION_UNKNOWN));
      case Command.RemoveExpired ignored -> {
        topics.forEach(topic -> topic.pass(now));
        yield new Result.TopicChanged();
      }
      case Command.ChangeFormat(int newer, _) -> {
        format = Math.max(format, newer);
        yield new Result.TopicChanged();
      }
      case Command.RetriablePut _, Command.Once _ ->
          throw new IllegalStateException("not compared");
      case TopicCommand topicCommand -> applyToTopic(topicCommand);
    };
  }

  Result query(Query query, long timeMillis) {
    passTime(timeMillis);
    return switch (query) {
      case Query.ListTopics() ->
          new Result.Topics(topics.stream().map(t -> (Result.TopicInfo) info(t)).toList());
      case Query.ShowTopic(String name) ->
          find(name).map(this::info).orElse(refused(Refusal.TOPIC_UNKNOWN));
      case Query.ShowTime _ -> new Result.Counted(now);
      case Query.FindDelivered _,
          Query.FindAnswered _,
          Query.FindFormerSubscriber _,
          Query.ListOrigins _,
          Query.ListReceivers _,
          Query.Oldest _ ->
          throw new IllegalStateException("not compared");
      case Query.Peek(String name, int max, long after) ->
          find(name)
              .map(topic ->
                  messagesOrEmpty(
                      topic.entries.stream()
                          .filter(entry -> entry.isReadyAt(now))
                          .filter(entry -> !topic.isExpiredAt(entry, now))
                          .filter(entry -> entry.id > after)
                          .limit(max)
                          .map(entry -> entry.delivered(entry.attempts))
                          .toList()))
              .orElse(refused(Refusal.TOPIC_UNKNOWN));
    };
  }

  private void passTime(long timeMillis) {
    now = Math.max(now, timeMillis);
    sessions.removeIf(session -> session.expiresMillis <= now);
  }

  private Result applyOnce(Session session, Command.InSession in) {
    session.expiresMillis = now + session.idleMillis;
    long heldBefore = session.answerBytes();
    session.confirmed = Math.max(session.confirmed, Math.max(in.confirmed(), in.sequence() - 16));
    session.answers.keySet().removeIf(old -> old <= session.confirmed);
    if (session.answers.containsKey(in.sequence())) {
      Object request = session.requests.get(in.sequence());
      boolean asksForNothing =
          in.command() instanceof Command.ChangeSettings change
              && change.expected().equals(change.settings());
      return request == null || asksForNothing || request.equals(request(in.command()))
          ? session.answers.get(in.sequence())
          : refused(Refusal.SEQUENCE_REUSED);
    }
    if (in.sequence() <= session.confirmed) {
      return refused(Refusal.SEQUENCE_TOO_OLD);
    }
    long free = in.maxAnswerBytes() - sessions.stream().mapToLong(Session::answerBytes).sum();
    boolean putsOrCreates =
        in.command() instanceof Command.Put || in.command() instanceof Command.CreateTopic;
    if (!putsOrCreates && heldBefore >= free) {
      return refused(Refusal.SESSIONS_FULL);
    }
    Result result = applyToTopic(in.command());
    boolean isTransient =
        result.equals(refused(Refusal.TOPIC_FULL))
            || result.equals(refused(Refusal.SETTINGS_CHANGED));
    if (isTransient && format >= Formats.STRONG_HASHES) {
      return result;
    }
    if (!in.waits() || !result.equals(refused(Refusal.QUEUE_EMPTY))) {
      session.answers.put(in.sequence(), result);
      if (format >= Formats.MESSAGE_TIMES) {
        session.requests.put(in.sequence(), request(in.command()));
      }
    }
    return result;
  }

  /** Returns what the attempts at one request have in common. */
  private static Object request(TopicCommand command) {
    return switch (command) {
      case Command.Get _, Command.Lease _ -> List.of(command.getClass(), command.topic());
      case Command.ChangeSettings change -> List.of(change.topic(), change.settings());
      case Command.Redrive redrive -> List.of(redrive.topic(), redrive.target());
      default -> command;
    };
  }

  private Result applyToTopic(TopicCommand command) {
    Optional<ReferenceTopic> found = find(command.topic());
    if (command instanceof Command.CreateTopic(String name, TopicSettings settings)) {
      if (found.isPresent()) {
        return refused(Refusal.TOPIC_EXISTS);
      }
      topics.add(new ReferenceTopic(name, settings));
      topics.getLast().nextId = nextIdsOfDeleted.getOrDefault(name, 1L);
      return new Result.TopicChanged();
    }
    found.ifPresent(topic -> topic.pass(now));
    return found.map(topic -> applyTo(topic, command)).orElse(refused(Refusal.TOPIC_UNKNOWN));
  }

  private Result applyTo(ReferenceTopic topic, TopicCommand command) {
    return switch (command) {
      case Command.CreateTopic ignored -> throw new AssertionError("handled by the caller");
      case Command.DeleteTopic ignored -> {
        topics.remove(topic);
        if (format >= Formats.MESSAGE_TIMES) {
          nextIdsOfDeleted.put(topic.name, topic.nextId);
        }
        yield new Result.TopicChanged();
      }
      case Command.Mark _ -> throw new IllegalStateException("not compared");
      case Command.ChangeSettings change -> change(topic, change.expected(), change.settings());
      case Command.Put(String ignored, List<Message> messages) -> put(topic, messages);
      case Command.Get(String ignored, int max, _) -> {
        List<Entry> taken = take(topic, max, false);
        yield messagesOrEmpty(taken.stream().map(entry -> entry.delivered(0)).toList());
      }
      case Command.Lease lease -> lease(topic, lease);
      case Command.Acknowledge(String ignored, List<Receipt> receipts) ->
          check(topic, receipts, acceptsExpired(topic), topic.entries::remove);
      case Command.Return(String ignored, List<Receipt> receipts) -> extend(topic, receipts, 0);
      case Command.Extend(String ignored, List<Receipt> receipts, long leaseMillis, _) ->
          extend(topic, receipts, leaseMillis);
      case Command.Purge ignored -> {
        long count = topic.entries.size();
        topic.entries.clear();
        if (format >= Formats.LIKE_SQS) {
          topic.recent.clear();
        }
        yield new Result.Counted(count);
      }
      case Command.Redrive(String ignored, Optional<String> target, int max, _) -> {
        long moved = 0;
        for (Entry entry : groupByGroup(topic)) {
          boolean moves =
              moved < max
                  && entry.deadLetter.isPresent()
                  && move(
                      topic,
                      entry,
                      target.orElse(entry.deadLetter.get().topic()),
                      Optional.empty());
          moved += moves ? 1 : 0;
        }
        yield new Result.Counted(moved);
      }
    };
  }

  private Result lease(ReferenceTopic topic, Command.Lease lease) {
    long millis = lease.leaseMillis() == 0 ? topic.settings.leaseMillis() : lease.leaseMillis();
    List<Entry> leased =
        topic.entries.stream()
            .filter(entry -> entry.leasedUntil.isPresent() && entry.requestKey != 0)
            .filter(entry -> entry.requestKey == lease.requestKey().weak())
            .limit(lease.max())
            .toList();
    if (leased.isEmpty()) {
      leased = take(topic, lease.max(), format >= Formats.LIKE_SQS && topic.settings.ordered());
      leased.forEach(entry -> entry.attempts++);
      topic.entries.addAll(leased);
      topic.entries.sort(Comparator.comparingLong(entry -> entry.id));
    }
    for (Entry entry : leased) {
      entry.leasedUntil = Optional.of(now + millis);
      entry.requestKey = lease.requestKey().weak();
    }
    return messagesOrEmpty(leased.stream().map(entry -> entry.delivered(entry.attempts)).toList());
  }

  private Result extend(ReferenceTopic topic, List<Receipt> receipts, long leaseMillis) {
    return check(
        topic,
        receipts,
        format >= Formats.LIKE_SQS && acceptsExpired(topic),
        entry -> {
          entry.leasedUntil = Optional.of(now + leaseMillis).filter(until -> until > now);
          entry.requestKey = 0;
        });
  }

  private Result change(ReferenceTopic topic, TopicSettings expected, TopicSettings settings) {
    if (!topic.settings.equals(expected)) {
      return refused(Refusal.SETTINGS_CHANGED);
    }
    if (settings.ordered() != expected.ordered() && !topic.entries.isEmpty()) {
      return refused(Refusal.TOPIC_NOT_EMPTY);
    }
    if (expected.timeToLiveMillis() == 0) {
      topic.lifetimeSetMillis = now;
    }
    if (settings.deduplication() == Deduplication.OFF) {
      topic.recent.clear();
    }
    for (Entry entry : topic.entries) {
      if (entry.followsDelayOfTopic && entry.delayedUntil.isPresent()) {
        entry.delayedUntil = Optional.of(entry.sinceMillis + settings.delayMillis());
      }
    }
    topic.settings = settings;
    return new Result.TopicChanged();
  }

  private Result put(ReferenceTopic topic, List<Message> messages) {
    List<ReferenceTopic> copies =
        topics.stream()
            .filter(one -> one != topic && one.settings.source().equals(Optional.of(topic.name)))
            .toList();
    copies.forEach(copy -> copy.pass(now));
    Accepted accepted = accept(topic, messages, List.of());
    List<Accepted> copied =
        copies.stream()
            .map(copy -> accept(copy, messages, accepted.duplicates().keySet()))
            .toList();
    if (accepted.isTooMuch() || copied.stream().anyMatch(Accepted::isTooMuch)) {
      return refused(Refusal.TOPIC_FULL);
    }
    if (accepted.isTooLarge(format) || copied.stream().anyMatch(it -> it.isTooLarge(format))) {
      return refused(Refusal.TOO_LARGE);
    }
    copied.forEach(it -> it.add(format));
    long first = topic.nextId;
    accepted.add(format);
    return new Result.Appended(first, messages.size(), accepted.duplicates());
  }

  /** What a put would add to a topic. */
  private record Accepted(
      ReferenceTopic topic,
      List<Entry> added,
      List<Recent> recent,
      TreeMap<Integer, Long> duplicates) {

    boolean isTooMuch() {
      long bytes = topic.bytes() + added.stream().mapToLong(Entry::size).sum();
      return !added.isEmpty()
          && !topic.settings.limits().dropsOldest()
          && topic.isOverLimit(topic.entries.size() + added.size(), bytes);
    }

    boolean isTooLarge(int format) {
      return !topic.settings.publishesOnly()
          && added.stream().anyMatch(entry -> topic.isTooSmallFor(entry, format));
    }

    void add(int format) {
      topic.nextId += added.size();
      if (!topic.settings.publishesOnly()) {
        topic.entries.addAll(added);
      }
      topic.recent.clear();
      topic.recent.addAll(recent);
      topic.dropOldest(format);
    }
  }

  private Accepted accept(
      ReferenceTopic topic, List<Message> messages, Collection<Integer> skipped) {
    TreeMap<Integer, Long> duplicates = new TreeMap<>();
    List<Entry> added = new ArrayList<>();
    List<Recent> recent = new ArrayList<>(topic.recent);
    for (int i = 0; i < messages.size(); i++) {
      if (skipped.contains(i)) {
        continue;
      }
      Message message = messages.get(i);
      long id = topic.nextId + added.size();
      Optional<String> key = key(message, topic.settings.deduplication());
      Optional<Recent> earlier =
          recent.stream().filter(one -> key.equals(Optional.of(one.key()))).findFirst();
      if (earlier.isPresent()) {
        duplicates.put(i, earlier.get().id());
        continue;
      }
      key.ifPresent(text -> recent.add(new Recent(text, id, now + 300_000)));
      Optional<String> group = topic.settings.ordered() ? message.group() : Optional.empty();
      Entry entry = new Entry(id, new StoredMessage(message, now), group, now, Optional.empty());
      long delayMillis = message.delayMillis().orElse(topic.settings.delayMillis());
      entry.delayedUntil = Optional.of(now + delayMillis).filter(until -> until > now);
      entry.followsDelayOfTopic =
          format >= Formats.MESSAGE_TIMES
              && topic.settings.ordered()
              && message.delayMillis().isEmpty();
      added.add(entry);
    }
    return new Accepted(topic, added, recent, duplicates);
  }

  private static Optional<String> key(Message message, Deduplication rule) {
    return switch (rule) {
      case OFF -> Optional.empty();
      case BY_ID -> message.deduplicationId().map(id -> "id " + id);
      case BY_CONTENT ->
          Optional.of(
              message.deduplicationId().map(id -> "id " + id).orElse(message.body().text()));
    };
  }

  private static boolean acceptsExpired(ReferenceTopic topic) {
    return topic.settings.acceptsExpired() && !topic.settings.ordered();
  }

  /** Removes the next messages, and moves those that were delivered too often. */
  private List<Entry> take(ReferenceTopic topic, int max, boolean byGroup) {
    List<Entry> taken = new ArrayList<>();
    long bytes = 0;
    while (!topic.deliverable().isEmpty()) {
      Entry next = next(topic, byGroup ? taken : List.of());
      boolean moves =
          topic
              .settings
              .deadLetters()
              .filter(rule -> next.attempts >= rule.afterDeliveries())
              .filter(rule ->
                  move(
                      topic,
                      next,
                      rule.topic(),
                      Optional.of(new DeadLetter(topic.name, next.id, next.attempts))))
              .isPresent();
      if (moves) {
        continue;
      }
      if (taken.size() == max || (!taken.isEmpty() && bytes + next.size() > MAX_DELIVERED)) {
        break;
      }
      bytes += next.size();
      taken.add(next);
      topic.entries.remove(next);
    }
    return taken;
  }

  /** Returns the oldest message, or the next one of the group that was taken from last. */
  private static Entry next(ReferenceTopic topic, List<Entry> taken) {
    return topic.deliverable().stream()
        .filter(entry -> !taken.isEmpty() && entry.group.equals(taken.getLast().group))
        .findFirst()
        .orElse(topic.deliverable().getFirst());
  }

  private boolean move(
      ReferenceTopic from, Entry entry, String target, Optional<DeadLetter> deadLetter) {
    Optional<ReferenceTopic> to =
        find(target).filter(topic -> topic != from && !topic.isTooSmallFor(entry, format));
    to.ifPresent(topic -> {
      topic.pass(now);
      topic.entries.add(new Entry(topic.nextId, entry.stored, entry.group, now, deadLetter));
      topic.nextId++;
      topic.dropOldest(format);
      from.entries.remove(entry);
    });
    return to.isPresent();
  }

  private static List<Entry> groupByGroup(ReferenceTopic topic) {
    if (!topic.settings.ordered()) {
      return topic.deliverable();
    }
    Map<Optional<String>, List<Entry>> groups = new LinkedHashMap<>();
    for (Entry entry : topic.deliverable()) {
      groups.computeIfAbsent(entry.group, _ -> new ArrayList<>()).add(entry);
    }
    return groups.values().stream().flatMap(List::stream).toList();
  }

  private interface Action {
    void on(Entry entry);
  }

  private static Result check(
      ReferenceTopic topic, List<Receipt> receipts, boolean acceptsExpired, Action action) {
    List<Receipt> honoured = new ArrayList<>();
    List<Receipt> stale = new ArrayList<>();
    for (Receipt receipt : receipts) {
      Optional<Entry> found =
          topic.entries.stream()
              .filter(entry -> entry.attempts > 0)
              .filter(entry -> acceptsExpired || entry.leasedUntil.isPresent())
              .filter(entry -> new Receipt(entry.id, entry.attempts).equals(receipt))
              .findFirst();
      found.ifPresent(action::on);
      (found.isPresent() ? honoured : stale).add(receipt);
    }
    return new Result.ReceiptsChecked(honoured, stale);
  }

  private Result info(ReferenceTopic topic) {
    long ready = topic.entries.stream().filter(entry -> entry.isReadyAt(now)).count();
    long delayed =
        topic.entries.stream()
            .filter(entry -> entry.delayedUntil.filter(until -> until > now).isPresent())
            .count();
    return new Result.TopicInfo(
        topic.name,
        ready,
        topic.entries.size() - ready - delayed,
        delayed,
        topic.nextId,
        topic.bytes(),
        topic.settings,
        0);
  }

  private Optional<ReferenceTopic> find(String name) {
    return topics.stream().filter(topic -> topic.name.equals(name)).findFirst();
  }

  private static Result messagesOrEmpty(List<Delivered> messages) {
    return messages.isEmpty() ? refused(Refusal.QUEUE_EMPTY) : new Result.Messages(messages);
  }

  private static Result refused(Refusal reason) {
    return new Result.Refused(reason);
  }
}
