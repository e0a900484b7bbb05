package io.mq.node.queue.command;

import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Optional;

/** A change to the replicated queues, sent through the log. */
public sealed interface Command {

  /** Returns the newest feature that the command uses. */
  default Feature feature() {
    return Feature.BASE;
  }

  /** Returns the command without the {@link InSession}, {@link Once} or {@link RetriablePut}. */
  default Command bare() {
    if (this instanceof Once once) {
      return once.command();
    }
    if (this instanceof InSession in) {
      return in.command();
    }
    return this instanceof RetriablePut retriable ? retriable.put() : this;
  }

  /** Returns the content that a get or a lease accepts. It passes over other messages. */
  default Content accepts() {
    return Content.BINARY;
  }

  /** A command for one topic; may be wrapped in an {@link InSession}. */
  sealed interface TopicCommand extends Command {
    /** Returns the name of the topic. */
    String topic();
  }

  /** A command that ends or extends leases. */
  sealed interface ReceiptCommand extends TopicCommand {
    /** Returns the receipts of the leases. */
    List<Receipt> receipts();

    /** Returns true if any receipt has a tag. */
    default boolean hasTags() {
      return receipts().stream().anyMatch(receipt -> receipt.tag() != Receipt.NO_TAG);
    }

    @Override
    default Feature feature() {
      return hasTags() ? new Feature("receipts with a tag", Formats.IDENTITY) : Feature.BASE;
    }
  }

  /** Creates an empty topic. */
  record CreateTopic(String topic, TopicSettings settings) implements TopicCommand {
    /** Uses the default settings. */
    public CreateTopic(String topic) {
      this(topic, TopicSettings.DEFAULT);
    }

    @Override
    public Feature feature() {
      return settings.feature();
    }
  }

  /**
   * Changes the settings of a topic. Messages keep their leases, and their delays unless the topic
   * is ordered. A new time to live counts from now if there was none.
   *
   * @param expected the current settings. If others were set meanwhile, the command is refused
   */
  record ChangeSettings(String topic, TopicSettings expected, TopicSettings settings)
      implements TopicCommand {
    @Override
    public Feature feature() {
      return settings.feature();
    }
  }

  /** Deletes a topic with all its messages, leased ones included. */
  record DeleteTopic(String topic) implements TopicCommand {}

  /** Appends messages to a topic, all or none. */
  record Put(String topic, List<Message> messages) implements TopicCommand {
    /** Copies the list. */
    public Put {
      messages = List.copyOf(messages);
    }

    /** Returns a put of messages that have nothing but a body. */
    public static Put of(String topic, List<Body> bodies) {
      return new Put(topic, bodies.stream().map(Message::of).toList());
    }
  }

  /**
   * A put whose deduplication ids only identify the attempts at one request. No topic remembers
   * them. Instead, the request as a whole is remembered for five minutes, in a table that all
   * topics share. If that table is full, the oldest request is forgotten early: no put is refused.
   *
   * @param maxBytes heap limit for the table. The leader sets it, so that all replicas forget alike
   */
  record RetriablePut(long maxBytes, Put put) implements Command {

    private static final Feature FEATURE = new Feature("retriable puts", Formats.STRONG_HASHES);

    /** Creates a command without a heap limit. */
    public RetriablePut(Put put) {
      this(Long.MAX_VALUE, put);
    }

    @Override
    public Feature feature() {
      return FEATURE;
    }
  }

  /**
   * A deletion, purge or extension whose retries succeed without another effect. It is remembered
   * in the table of {@link RetriablePut retriable puts}.
   *
   * @param maxBytes heap limit for that table
   * @param requestKey the same in all attempts at one request
   */
  record Once(long maxBytes, Fingerprint requestKey, TopicCommand command) implements Command {
    private static final Feature FEATURE = new Feature("retriable commands", Formats.MESSAGE_TIMES);

    /** Rejects commands whose answer is more than a number. */
    public Once {
      if (!(command instanceof DeleteTopic
          || command instanceof Purge
          || command instanceof Extend)) {
        throw new IllegalArgumentException("cannot remember the answer to " + command.describe());
      }
    }

    /** Creates a command without a heap limit. */
    public Once(String requestId, TopicCommand command) {
      this(
          Long.MAX_VALUE,
          Fingerprint.of(requestId + " " + command.describe(), Formats.NEWEST),
          command);
    }

    @Override
    public Feature feature() {
      return command.feature().format() > FEATURE.format() ? command.feature() : FEATURE;
    }
  }

  /** Removes up to {@code max} messages from the head. */
  record Get(String topic, int max, boolean onlyText) implements TopicCommand {
    /** Creates a command that takes messages of any kind. */
    public Get(String topic, int max) {
      this(topic, max, false);
    }

    @Override
    public Content accepts() {
      return onlyText ? Content.TEXT : Content.BINARY;
    }

    /** Returns the command as a format of the cluster can store it. */
    public Get inFormat(int format) {
      return format >= Formats.BINARY_MESSAGES ? this : new Get(topic, max);
    }
  }

  /**
   * Leases up to {@code max} messages from the head for {@code leaseMillis} of log time. A message
   * that is not acknowledged in time returns to its old place (lessons 30 and 34).
   *
   * @param leaseMillis {@value #OF_TOPIC} for the duration in the topic's settings
   * @param requestKey the same in all attempts at one request, or {@link Fingerprint#NONE}. For
   *     five minutes, a retry renews and returns the leases of the first attempt, except those that
   *     have ended or were extended
   * @param ahead present if the messages may wait for a handler
   */
  record Lease(
      String topic,
      int max,
      long leaseMillis,
      Fingerprint requestKey,
      Optional<Ahead> ahead,
      Content accepts)
      implements TopicCommand {

    /** Selects the duration in the topic's settings. */
    public static final long OF_TOPIC = 0;

    private static final Feature RETRIES = new Feature("retried leases", Formats.RETRIED_LEASES);

    /** Rejects a combination that the log cannot store. */
    public Lease {
      if (ahead.isPresent() && !requestKey.equals(Fingerprint.NONE)) {
        throw new IllegalArgumentException("a lease ahead has no request key");
      }
    }

    /** Creates an ordinary lease, which counts as a delivery. */
    public Lease(String topic, int max, long leaseMillis, Fingerprint requestKey) {
      this(topic, max, leaseMillis, requestKey, Optional.empty(), Content.BINARY);
    }

    /** Creates a command that takes other messages each time. */
    public Lease(String topic, int max, long leaseMillis) {
      this(topic, max, leaseMillis, Fingerprint.NONE);
    }

    /** Returns a copy whose retries are recognized by an id. */
    public Lease withRequestId(String id) {
      return new Lease(topic, max, leaseMillis, Fingerprint.of(id, Formats.NEWEST), ahead, accepts);
    }

    /** Returns a copy that leases ahead. */
    public Lease with(Ahead how) {
      return new Lease(topic, max, leaseMillis, requestKey, Optional.of(how), accepts);
    }

    /** Returns a copy that passes over the messages that {@code content} does not include. */
    public Lease accepting(Content content) {
      return new Lease(topic, max, leaseMillis, requestKey, ahead, content);
    }

    /** Returns a copy for another number of messages. */
    public Lease upTo(int messages) {
      return new Lease(topic, messages, leaseMillis, requestKey, ahead, accepts);
    }

    /** Returns the command as a format of the cluster can store it. */
    public Lease inFormat(int format) {
      if (format >= Formats.BINARY_MESSAGES) {
        boolean isTooNew = accepts == Content.XML_TEXT && format < Formats.CONTENT_MARKS;
        return isTooNew ? accepting(Content.TEXT) : this;
      }
      Fingerprint key =
          format >= Formats.STRONG_HASHES ? requestKey : Fingerprint.ofWeak(requestKey.weak());
      return new Lease(topic, max, leaseMillis, key, ahead, Content.BINARY);
    }

    @Override
    public Feature feature() {
      if (ahead.isPresent()) {
        return Ahead.FEATURE;
      }
      return requestKey.equals(Fingerprint.NONE) ? Feature.BASE : RETRIES;
    }
  }

  /**
   * How a consumer leases messages ahead of its handlers; see {@link AheadLeases}.
   *
   * @param maxBytes limit for the messages together, which the first one may exceed
   * @param perGroup the most messages of one group of an ordered topic
   */
  record Ahead(int maxBytes, int perGroup) {
    private static final Feature FEATURE = new Feature("leases ahead", Formats.LEASES_AHEAD);
  }

  /** What a consumer reports about messages that it has leased ahead, or a node about any. */
  enum Handling {
    UNREPORTED,
    STARTED,
    FAILED,
    /** The node has not sent the message to the consumer, so its lease is no delivery. */
    UNSENT,
    /** Like {@link #UNSENT}. Before {@link Formats#CONTENT_MARKS}, it also marks a binary one. */
    BINARY;

    /** The log and hashes contain the positions in this list. */
    public static final List<Handling> STORED =
        List.of(UNREPORTED, STARTED, FAILED, UNSENT, BINARY);
  }

  /** Removes leased messages. Stale receipts are rejected individually (lesson 35). */
  record Acknowledge(String topic, List<Receipt> receipts) implements ReceiptCommand {
    /** Copies the list. */
    public Acknowledge {
      receipts = List.copyOf(receipts);
    }
  }

  /** Returns leased messages to the queue at once. */
  record Return(String topic, List<Receipt> receipts) implements ReceiptCommand {
    /** Copies the list. */
    public Return {
      receipts = List.copyOf(receipts);
    }
  }

  /** Lets leases end {@code leaseMillis} from now; 0 returns the messages at once. */
  record Extend(String topic, List<Receipt> receipts, long leaseMillis, Handling handling)
      implements ReceiptCommand {
    /** Copies the list. */
    public Extend {
      receipts = List.copyOf(receipts);
    }

    /** Creates a command that reports nothing. */
    public Extend(String topic, List<Receipt> receipts, long leaseMillis) {
      this(topic, receipts, leaseMillis, Handling.UNREPORTED);
    }

    @Override
    public Feature feature() {
      return switch (handling) {
        case UNREPORTED -> ReceiptCommand.super.feature();
        case STARTED, FAILED -> Ahead.FEATURE;
        case UNSENT, BINARY -> new Feature("unsent messages", Formats.BINARY_MESSAGES);
      };
    }
  }

  /**
   * Records what the next {@linkplain Content#UNCHECKED unchecked} messages contain. Only the log
   * has their bodies, so the leader reads them and sends this command. It ends at the first such
   * message that it does not list.
   */
  record Mark(String topic, List<Checked> messages) implements TopicCommand {
    private static final Feature FEATURE = new Feature("marks of content", Formats.CONTENT_MARKS);

    /** Copies the list. */
    public Mark {
      messages = List.copyOf(messages);
    }

    @Override
    public Feature feature() {
      return FEATURE;
    }
  }

  /** A message that the leader has read. */
  record Checked(BodyRef body, Content content) {}

  /** Removes all messages, leased ones included. */
  record Purge(String topic) implements TopicCommand {}

  /**
   * Moves up to {@code max} dead letters out of a topic. Those on lease stay.
   *
   * @param target empty for the topics where they were put; those that no longer exist are skipped
   * @param takesAll whether a target also gets the messages that are no dead letters
   */
  record Redrive(String topic, Optional<String> target, int max, boolean takesAll)
      implements TopicCommand {
    private static final Feature ALL = new Feature("moving all messages", Formats.MESSAGE_TIMES);

    /** Creates a command that moves only dead letters. */
    public Redrive(String topic, Optional<String> target, int max) {
      this(topic, target, max, false);
    }

    @Override
    public Feature feature() {
      return takesAll ? ALL : Feature.BASE;
    }
  }

  /**
   * Opens a session, whose id is in the result.
   *
   * @param idleMillis log time without a command after which the session expires
   */
  record OpenSession(long idleMillis) implements Command {}

  /**
   * Removes messages whose time to live is over from all topics, and recent deduplication ids. The
   * leader sends it, which also frees the memory of unused topics.
   */
  record RemoveExpired() implements Command {}

  /**
   * Changes the format of the cluster to a newer one. The leader sends it when all members support
   * that format.
   *
   * @param identity for a cluster that has none yet, from {@link Formats#IDENTITY} on
   */
  record ChangeFormat(int format, ClusterIdentity identity) implements Command {
    /** Creates a change that gives the cluster no identity. */
    public ChangeFormat(int format) {
      this(format, ClusterIdentity.NONE);
    }

    @Override
    public Feature feature() {
      return new Feature("format " + format, format);
    }
  }

  /** Closes a session and forgets its answers. */
  record CloseSession(long session) implements Command {}

  /**
   * A command that takes effect only once: a repeat gets the first answer (lesson 33).
   *
   * @param sequence chosen by the client, a new one for each new request; 1 or more
   * @param confirmed answers up to this sequence number may be forgotten; at least {@code sequence
   *     - }{@value #WINDOW}
   * @param maxAnswerBytes heap limit for the remembered answers of all sessions. The leader sets
   *     it, so that all replicas decide alike whatever their heap size
   * @param waits true if the client keeps waiting while the topic is empty: this is not an answer,
   *     so it is not remembered, and the same request can take messages later
   * @param after the sequence number of a request that must have succeeded first, or 0. The leader
   *     checks that before it proposes the command, so the log does not have this field
   */
  record InSession(
      long session,
      long sequence,
      long confirmed,
      long maxAnswerBytes,
      boolean waits,
      long after,
      TopicCommand command)
      implements Command {

    /** Number of answers that a session remembers if the client confirms none. */
    public static final int WINDOW = 16;

    /** Confirms answers older than the window. */
    public InSession {
      confirmed = Math.max(confirmed, sequence - WINDOW);
    }

    /** A command whose client does not wait for messages. */
    public InSession(
        long session, long sequence, long confirmed, long maxAnswerBytes, TopicCommand command) {
      this(session, sequence, confirmed, maxAnswerBytes, false, 0, command);
    }

    @Override
    public Feature feature() {
      return command.feature();
    }

    /** Returns a copy with another command. */
    public InSession with(TopicCommand other) {
      return new InSession(session, sequence, confirmed, maxAnswerBytes, waits, after, other);
    }

    /** Returns a copy with another limit on remembered answers. */
    public InSession withMaxAnswerBytes(long bytes) {
      return new InSession(session, sequence, confirmed, bytes, waits, after, command);
    }

    /** Returns a copy whose client keeps waiting while the topic is empty. */
    public InSession waiting() {
      return new InSession(session, sequence, confirmed, maxAnswerBytes, true, after, command);
    }

    /** Returns a copy that follows another request, or none for 0. */
    public InSession following(long earlier) {
      return new InSession(session, sequence, confirmed, maxAnswerBytes, waits, earlier, command);
    }
  }

  /** Returns the short form for logs and traces. */
  default String describe() {
    return switch (this) {
      case CreateTopic(String topic, _) -> "create " + topic;
      case ChangeSettings(String topic, _, _) -> "change " + topic;
      case DeleteTopic(String topic) -> "delete " + topic;
      case Put(String topic, List<Message> messages) -> "put " + topic + " " + messages;
      case RetriablePut(_, Put put) -> put.describe() + " (retriable)";
      case Get(String topic, int max, _) -> "get " + topic + " up to " + max;
      case Lease(String topic, int max, long leaseMillis, _, Optional<Ahead> ahead, _) ->
          (ahead.isPresent() ? "lease ahead " : "lease ")
              + topic
              + " up to "
              + max
              + " for "
              + leaseMillis
              + " ms";
      case Acknowledge(String topic, List<Receipt> receipts) -> "ack " + topic + " " + receipts;
      case Return(String topic, List<Receipt> receipts) -> "return " + topic + " " + receipts;
      case Extend(String topic, List<Receipt> receipts, long leaseMillis, Handling handling) ->
          "extend "
              + topic
              + " "
              + receipts
              + " to "
              + leaseMillis
              + " ms"
              + (handling == Handling.UNREPORTED ? "" : " as " + handling);
      case Mark(String topic, List<Checked> all) -> "mark " + all.size() + " of " + topic;
      case Purge(String topic) -> "purge " + topic;
      case Once once -> once.command().describe() + " (once)";
      case Redrive(String topic, Optional<String> target, int max, _) ->
          "redrive " + topic + target.map(to -> " to " + to).orElse("") + " up to " + max;
      case OpenSession(long idleMillis) -> "open session of " + idleMillis + " ms";
      case CloseSession(long session) -> "close session " + session;
      case RemoveExpired() -> "remove expired messages";
      case ChangeFormat(int format, _) -> "change to format " + format;
      case InSession in ->
          in.command().describe() + " (session " + in.session() + " #" + in.sequence() + ")";
    };
  }

  /** Returns true if the command adds topics or messages. */
  default boolean addsContent() {
    return switch (this) {
      case Put _, RetriablePut _, CreateTopic _ -> true;
      case InSession wrapped -> wrapped.command().addsContent();
      case ChangeSettings _,
          DeleteTopic _,
          Once _,
          Get _,
          Lease _,
          Acknowledge _,
          Return _,
          Extend _,
          Mark _,
          Purge _,
          Redrive _,
          RemoveExpired _,
          ChangeFormat _,
          OpenSession _,
          CloseSession _ ->
          false;
    };
  }

  /** Returns the topic that the command acts on, if any. */
  default Optional<String> affectedTopic() {
    return bare() instanceof TopicCommand command ? Optional.of(command.topic()) : Optional.empty();
  }
}
