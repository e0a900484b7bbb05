package io.mq.node.queue;

import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Hashes;
import io.mq.node.queue.command.MessageOption;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.DeadLetters;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import io.mq.shared.wire.Formats;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * One topic: {@link TopicMessages its messages}, and what its settings do to them.
 *
 * <p>With a time to live, messages are stamped with the log time of their put. Without one, this
 * clock stands still, so that they take less memory.
 */
final class TopicQueue {

  /** Longer leases and delays are cut to 24 hours, so that every lease ends (lesson 30). */
  static final long MAX_WAIT_MILLIS = 24L * 3600 * 1000;

  /**
   * Times that a time to live needs.
   *
   * @param nowMillis stamp of new messages
   * @param setMillis when the time to live was set; older messages count from then
   */
  record Clock(long nowMillis, long setMillis) {}

  /** An immutable snapshot of the topic, safe to read from other threads. */
  record Snapshot(
      String name,
      long createdIndex,
      TopicSettings settings,
      long firstId,
      long nextId,
      long nextPurgeMillis,
      int formerOptions,
      Clock clock,
      TopicMessages.Snapshot messages,
      RecentIds.Snapshot recent) {}

  private final String name;
  private final long createdIndex;
  private final long seed;
  private TopicSettings settings;
  private long settingsHash;
  private long emptyBytes;

  /** More than 1 if the topic continues the ids of a {@linkplain DeletedTopics deleted one}. */
  private long firstId = 1;

  private long nextId;

  /** Log time before which a faithful topic refuses another purge. */
  private long nextPurgeMillis;

  /** The {@linkplain MessageOption#bit bits} of the options that subscribers have honoured. */
  private int formerOptions;

  private Clock clock;
  private TopicMessages messages;
  private RecentIds recent = new RecentIds();

  /**
   * Creates an empty topic.
   *
   * @param nextId 1 for a new topic
   */
  TopicQueue(String name, long createdIndex, TopicSettings settings, long nextId, Clock clock) {
    this.name = name;
    this.createdIndex = createdIndex;
    this.seed = Hashes.of(Hashes.of(name), createdIndex);
    this.settings = settings;
    this.settingsHash = Hashes.of(settings.toTexts());
    this.emptyBytes = HeapSizes.topic(name, settings);
    this.nextId = nextId;
    this.clock = clock;
    this.messages = new TopicMessages(seed, settings.ordered());
  }

  /** Takes over from a snapshot or a deleted topic. Call it before the topic is used. */
  void resume(long firstId, long nextPurgeMillis) {
    this.firstId = firstId;
    this.nextPurgeMillis = nextPurgeMillis;
  }

  /** Notes options that producers may go on using, whatever becomes of the subscribers. */
  void rememberOptions(int bits) {
    formerOptions |= bits;
  }

  boolean remembers(MessageOption option) {
    return (formerOptions & option.bit) != 0;
  }

  long nextId() {
    return nextId;
  }

  String name() {
    return name;
  }

  long createdIndex() {
    return createdIndex;
  }

  TopicSettings settings() {
    return settings;
  }

  /** Returns a hash of everything that can affect a later command. */
  long hash() {
    return messages.hash() + recent.hash() + ownHash();
  }

  private long ownHash() {
    long hash = Hashes.of(seed, settingsHash, nextId, clock.nowMillis(), clock.setMillis());
    hash = formerOptions == 0 ? hash : Hashes.of(hash, formerOptions);
    return firstId == 1 && nextPurgeMillis == 0 ? hash : Hashes.of(hash, firstId, nextPurgeMillis);
  }

  /** Computes {@link #hash} from the messages, for checks. */
  long recomputeHash() {
    return messages.recomputeHash() + recent.recomputeHash() + ownHash();
  }

  /** Returns the total size of all messages, leased ones included. */
  long bytes() {
    return messages.bytes();
  }

  /** Returns the approximate heap size. */
  long memoryBytes() {
    long advance = settings.deadLetters().isPresent() ? futureDeadLetterBytes() : 0;
    return emptyBytes + messages.memoryBytes() + recent.memoryBytes() + advance;
  }

  /** Returns what a rule for dead letters adds to {@link #memoryBytes}. */
  long futureDeadLetterBytes() {
    return messages.futureDeadLetterBytes(name);
  }

  /** Returns an upper bound for the bytes of {@code max} messages; it may differ between nodes. */
  long maxDeliveredBytes(int max, int maxBytes) {
    int largest = messages.largestBytes();
    return Math.min((long) max * largest, Math.max(maxBytes, largest));
  }

  /** Returns the number of messages, leased ones included. */
  long size() {
    return messages.size();
  }

  /** Returns the number of messages ever put into the topic. */
  long putCount() {
    return nextId - firstId;
  }

  /** See {@link QueueState#nextReadyMillis}. */
  OptionalLong nextReadyMillis(Content accepted) {
    long next = messages.offers(accepted) ? 0 : messages.nextMillis();
    return next == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(next);
  }

  /** Counts expired messages until {@link #pass} removes them. */
  Result.TopicInfo info(long timeMillis) {
    long leased = messages.leasedAt(timeMillis);
    long delayed = messages.delayedAt(timeMillis);
    return new Result.TopicInfo(
        name,
        size() - leased - delayed,
        leased,
        delayed,
        nextId,
        bytes(),
        settings,
        messages.binary());
  }

  /** See {@link Command.ChangeSettings}. */
  Result change(TopicSettings expected, TopicSettings changed, long timeMillis, Slice slice) {
    if (!settings.equals(expected)) {
      return new Result.Refused(Refusal.SETTINGS_CHANGED);
    }
    if (changed.ordered() != settings.ordered()) {
      if (size() > 0) {
        return new Result.Refused(Refusal.TOPIC_NOT_EMPTY);
      }
      messages = new TopicMessages(seed, changed.ordered());
    }
    if (settings.timeToLiveMillis() == 0 && changed.timeToLiveMillis() > 0) {
      clock = new Clock(timeMillis, timeMillis);
    }
    if (changed.deduplication() == Deduplication.OFF) {
      recent = new RecentIds();
    }
    if (changed.ordered() && changed.delayMillis() != settings.delayMillis()) {
      // Or a shorter delay would let new messages overtake the others of their group.
      messages.changeDelayFrom(0);
      messages.changeDelay(changed.delayMillis(), slice);
    }
    settings = changed;
    settingsHash = Hashes.of(changed.toTexts());
    emptyBytes = HeapSizes.topic(name, changed);
    return new Result.TopicChanged();
  }

  /**
   * Appends the messages of a put.
   *
   * @param duplicates positions of messages to leave out
   * @param remembersIds false if later puts need not be compared with this one
   * @param index index of its log entry
   */
  Result.Appended put(
      PreparedPut put,
      SortedMap<Integer, Long> duplicates,
      boolean remembersIds,
      long index,
      long timeMillis) {
    long first = nextId;
    Deduplication rule = remembersIds ? settings.deduplication() : Deduplication.OFF;
    for (int i = 0; i < put.count(); i++) {
      if (!duplicates.containsKey(i)) {
        put.key(i, rule).ifPresent(key -> recent.add(key, nextId, timeMillis));
        if (!settings.publishesOnly()) {
          store(put, new BodyRef(index, i, put.size(i)), timeMillis);
        }
        nextId++;
      }
    }
    dropOldest(put.format());
    return new Result.Appended(first, put.count(), duplicates);
  }

  private void store(PreparedPut put, BodyRef body, long timeMillis) {
    Fingerprint group = settings.ordered() ? put.group(body.position()) : Fingerprint.NONE;
    QueuedMessage queued =
        new QueuedMessage(nextId, body, clock.nowMillis(), group)
            .with(put.content(body.position()));
    long delayMillis = put.delayMillis(body.position(), settings);
    if (delayMillis > 0) {
      if (settings.ordered() && put.followsDelayOfTopic(body.position())) {
        queued = queued.with(MessageTimes.NONE.enqueuedAt(timeMillis));
      }
      messages.delay(new Timed(queued, timeMillis + Math.min(delayMillis, MAX_WAIT_MILLIS)));
    } else {
      messages.append(queued);
    }
  }

  /**
   * Returns the positions of duplicates in a put, and the ids of the messages that they repeat.
   *
   * @param inSource the duplicates in the topic that this one copies
   */
  SortedMap<Integer, Long> duplicates(PreparedPut put, SortedMap<Integer, Long> inSource) {
    if (settings.deduplication() == Deduplication.OFF) {
      return inSource;
    }
    SortedMap<Integer, Long> duplicates = put.duplicates(recent, settings.deduplication(), nextId);
    duplicates.putAll(inSource);
    return duplicates;
  }

  /** See {@link QueueState#servable}. A lease holds back the other messages of its group. */
  long servable(boolean leases, long timeMillis) {
    return leases && settings.ordered() ? messages.readyGroups() : info(timeMillis).ready();
  }

  /** See {@link QueueState#topicsFilledBy}. */
  long servableAfter(PreparedPut put) {
    IntStream ready =
        IntStream.range(0, settings.publishesOnly() ? 0 : put.count())
            .filter(position -> put.delayMillis(position, settings) == 0);
    return settings.ordered()
        ? ready.mapToObj(put::group).distinct().filter(messages::isNewGroup).count()
        : ready.count();
  }

  /** Returns the other topic whose puts this one copies. */
  Optional<String> source() {
    return settings.source().filter(source -> !source.equals(name));
  }

  /** Returns true if a put at a log time would find no room, and {@link #pass} makes none. */
  boolean staysFullFor(PreparedPut put, SortedMap<Integer, Long> duplicates, long timeMillis) {
    return messages.nextMillis() > timeMillis
        && !hasExpired(timeMillis)
        && isFullFor(put, duplicates);
  }

  /** Returns true if the topic refuses puts when it is full. */
  boolean mayRefuse() {
    return settings.limits().mayRefuse();
  }

  /** Returns true if the limits do not allow a put. */
  boolean isFullFor(PreparedPut put, SortedMap<Integer, Long> duplicates) {
    if (!mayRefuse() || duplicates.size() == put.count()) {
      return false;
    }
    long bytes = bytes();
    for (int i = 0; i < put.count(); i++) {
      bytes += duplicates.containsKey(i) ? 0 : put.size(i);
    }
    return settings.limits().areExceededBy(size() + put.count() - duplicates.size(), bytes);
  }

  /** Returns true if the topic would drop all its messages for a new one, and still lack room. */
  boolean isTooSmallFor(int messageBytes, int format) {
    return format >= Formats.KEEPS_NEWEST
        && settings.limits().dropsOldest()
        && settings.limits().areExceededBy(1, messageBytes);
  }

  /**
   * Returns true if that holds for a message that a put would store here.
   *
   * @param inSource the duplicates in the topic that the put names
   */
  boolean isTooSmallFor(PreparedPut put, SortedMap<Integer, Long> inSource) {
    for (int i = 0; i < put.count() && !settings.publishesOnly(); i++) {
      if (isTooSmallFor(put.size(i), put.format()) && !duplicates(put, inSource).containsKey(i)) {
        return true;
      }
    }
    return false;
  }

  private void dropOldest(int format) {
    while (mustDrop(format)) {
      messages.dropOldest();
    }
  }

  /** Drops what a lower limit has left, before more arrives. Earlier formats do that afterwards. */
  void makeRoom(Slice slice, int format) {
    while (slice.isLimited && mustDrop(format) && slice.step()) {
      messages.dropOldest();
    }
  }

  /** If leased messages leave no room for the newest one, it stays beyond the limits. */
  private boolean mustDrop(int format) {
    return settings.limits().dropsOldest()
        && settings.limits().areExceededBy(size(), bytes())
        && messages.nextToDrop() < (format >= Formats.KEEPS_NEWEST ? nextId - 1 : IdMap.NONE);
  }

  Faithful faithful() {
    return new Faithful(settings.faithfulSeed(), firstId);
  }

  /** Returns true if a message has had all deliveries that the rule for dead letters allows. */
  boolean isSpent(QueuedMessage message) {
    Optional<DeadLetters> rule = settings.deadLetters();
    return rule.isPresent() && message.deliveries() >= rule.get().afterDeliveries();
  }

  /** Adds a message from another topic. */
  void receive(
      TopicQueue source,
      QueuedMessage message,
      Optional<DeadLetter> deadLetter,
      long timeMillis,
      int format) {
    boolean keepsAge = deadLetter.isPresent() && settings.deadLettersKeepAge();
    // Without a time to live, the stamps of the source stand still.
    long sinceMillis =
        keepsAge && source.settings.timeToLiveMillis() > 0 && settings.timeToLiveMillis() > 0
            ? Math.max(message.sinceMillis(), source.clock.setMillis())
            : clock.nowMillis();
    MessageTimes times = deadLetter.isPresent() ? message.times() : MessageTimes.NONE;
    if (format >= Formats.MESSAGE_TIMES && (deadLetter.isEmpty() || settings.ordered())) {
      times = times.enqueuedAt(timeMillis);
    }
    messages.add(
        new QueuedMessage(
                nextId, message.body(), 0, sinceMillis, message.group(), deadLetter, times)
            .with(message.content()));
    nextId++;
    dropOldest(format);
  }

  Result purge(long timeMillis, int format) {
    if (settings.faithfulSeed() != 0) {
      if (timeMillis < nextPurgeMillis) {
        return new Result.Refused(Refusal.TOO_SOON);
      }
      nextPurgeMillis = timeMillis + Faithful.WAIT_MILLIS;
    }
    long count = size();
    if (format >= Formats.LIKE_SQS) {
      recent = new RecentIds();
    }
    messages = new TopicMessages(seed, settings.ordered());
    return new Result.Counted(count);
  }

  /**
   * Returns true if an acknowledged message is delivered once more. A duplicate must not become a
   * dead letter: its consumer has done nothing wrong.
   */
  boolean comesBack(QueuedMessage acknowledged) {
    return Faithful.appliesTo(settings)
        && faithful().repeats(acknowledged)
        && !isSpent(acknowledged);
  }

  /** Returns the first messages ready at a log time, with the attempts made so far. */
  Result peek(Query.Peek peek, long timeMillis) {
    int max = peek.max();
    // An ordered topic tests the first message of each group twice.
    int[] skipsLeft = {2 * Query.Peek.MAX_SKIPPED};
    TreeMap<Long, QueuedMessage> first = new TreeMap<>();
    messages.forEachReady(
        max,
        timeMillis,
        // Once too many were skipped, all pass, which ends the scan.
        message ->
            !isExpired(message, timeMillis) && (message.id() > peek.after() || --skipsLeft[0] < 0),
        message -> {
          if (first.size() < max || message.id() < first.lastKey()) {
            first.put(message.id(), message);
          }
          if (first.size() > max) {
            first.pollLastEntry();
          }
        });
    if (skipsLeft[0] < 0) {
      return new Result.Refused(Result.Refusal.TOO_FAR);
    }
    Delivery delivery = new Delivery(max);
    for (QueuedMessage message : first.values()) {
      if (!delivery.hasRoomFor(message)) {
        break;
      }
      delivery.add(message, message.attempts());
    }
    return delivery.result();
  }

  /** Lets time pass: ends leases and delays, and removes what has expired. */
  void pass(long timeMillis, Slice slice) {
    messages.changeDelay(settings.delayMillis(), slice);
    messages.pass(timeMillis, slice);
    if (settings.timeToLiveMillis() > 0) {
      clock = new Clock(timeMillis, clock.setMillis());
      while (messages.first() != null && isExpired(messages.first(), timeMillis) && slice.step()) {
        messages.take();
      }
    }
    recent.expire(timeMillis);
  }

  /** Returns true if {@link #pass} may free memory, or has much to do. */
  boolean hasExpired(long timeMillis) {
    QueuedMessage first = messages.first();
    // Messages whose lease or delay is over may have expired, too. Only pass() finds them all.
    boolean mayExpire = settings.timeToLiveMillis() > 0 && messages.nextMillis() <= timeMillis;
    return mayExpire
        || messages.isBehind(timeMillis)
        || recent.hasExpired(timeMillis)
        || (first != null && isExpired(first, timeMillis));
  }

  boolean isExpired(QueuedMessage message) {
    return isExpired(message, clock.nowMillis());
  }

  private boolean isExpired(QueuedMessage message, long timeMillis) {
    long sinceMillis = Math.max(message.sinceMillis(), clock.setMillis());
    return settings.timeToLiveMillis() > 0
        && sinceMillis + settings.timeToLiveMillis() <= timeMillis;
  }

  /** Takes a snapshot, which shares the chunks. */
  Snapshot snapshot() {
    return new Snapshot(
        name,
        createdIndex,
        settings,
        firstId,
        nextId,
        nextPurgeMillis,
        formerOptions,
        clock,
        messages.snapshot(),
        recent.snapshot());
  }

  /** Returns the messages, to query or restore them. */
  TopicMessages messages() {
    return messages;
  }

  /** Returns the recent ids, for those that restore the topic. */
  RecentIds recent() {
    return recent;
  }
}
