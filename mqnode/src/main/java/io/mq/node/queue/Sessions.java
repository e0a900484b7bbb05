package io.mq.node.queue;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.InSession;
import io.mq.node.queue.command.Hashes;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Client sessions and their remembered answers, which make a repeated command take effect once
 * (Raft thesis §6.3).
 *
 * <p>A session remembers an answer until the client confirms it. Each request confirms at least all
 * answers older than the last {@value InSession#WINDOW}. A request with a confirmed sequence number
 * is refused, since its outcome is forgotten.
 *
 * <p>A session ends when it is closed or idle for too long, never to make room. When memory runs
 * out, new sessions and requests are refused instead: see {@link #hasRoom}.
 */
final class Sessions {

  static final int MAX_SESSIONS = 10_000;
  static final long MAX_IDLE_MILLIS = 24L * 3600 * 1000;

  /** Approximate heap size of a session without its answers. */
  static final int SESSION_BYTES = 300;

  /** Approximate heap size of an answer without its messages and receipts. */
  private static final int ANSWER_BYTES = 100;

  /** Approximate heap size of a message in an answer. */
  private static final int MESSAGE_BYTES = 100;

  private static final int RECEIPT_BYTES = 32;

  /** Heap size of the table of duplicates in the answer to a put, and of each entry. */
  private static final int DUPLICATE_BYTES = 100;

  /** Stands for the request of an answer that an older format has remembered. */
  static final long ANY_REQUEST = 0;

  /**
   * A remembered answer.
   *
   * @param request the hash of the command, or {@link #ANY_REQUEST}
   */
  record Remembered(long sequence, long request, Result answer) {}

  /** An immutable snapshot of a session. */
  record Snapshot(
      long id, long idleMillis, long expiresMillis, long windowEnd, List<Remembered> answers) {}

  /** One session. */
  static final class Session {
    private final long id;
    private final long idleMillis;
    private long expiresMillis;

    /** Answers up to {@value InSession#WINDOW} before this sequence number are confirmed. */
    private long windowEnd;

    /** Copied on write, so that snapshots can share it. Unordered. */
    private List<Remembered> answers = List.of();

    private long answerBytes;

    private Session(long id, long idleMillis) {
      this.id = id;
      this.idleMillis = idleMillis;
    }

    /** Returns the remembered answer to a sequence number. */
    Optional<Result> answer(long sequence) {
      for (Remembered remembered : answers) {
        if (remembered.sequence() == sequence) {
          return Optional.of(remembered.answer());
        }
      }
      return Optional.empty();
    }

    /** Returns false if the answer to a sequence number is that to another request. */
    boolean isOf(long sequence, long request) {
      return answers.stream()
          .noneMatch(each ->
              each.sequence() == sequence
                  && each.request() != ANY_REQUEST
                  && each.request() != request);
    }

    boolean isConfirmed(long sequence) {
      return sequence <= windowEnd - InSession.WINDOW;
    }

    /** Returns the approximate heap size of the remembered answers. */
    long answerBytes() {
      return answerBytes;
    }
  }

  private record Expiry(long millis, long id) implements Comparable<Expiry> {
    @Override
    public int compareTo(Expiry other) {
      int byTime = Long.compare(millis, other.millis);
      return byTime != 0 ? byTime : Long.compare(id, other.id);
    }
  }

  private final TreeMap<Long, Session> byId = new TreeMap<>();
  private final TreeSet<Expiry> expiries = new TreeSet<>();
  private long answerBytes;
  private long extraBytes;
  private long keptBytes;
  private long hash;

  long hash() {
    return hash;
  }

  long recomputeHash() {
    long sum = 0;
    for (Session session : byId.values()) {
      sum += sessionHash(session);
      for (Remembered remembered : session.answers) {
        sum += answerHash(session, remembered);
      }
    }
    return sum;
  }

  /** Returns the approximate heap size of all sessions. */
  long memoryBytes() {
    return answerBytes + extraBytes + emptyBytes();
  }

  /** Returns the approximate heap size of all sessions without their answers. */
  long emptyBytes() {
    return byId.size() * (long) SESSION_BYTES;
  }

  /** Returns the size of all answers as {@link #hasRoom} counts it. */
  long answerBytes() {
    return answerBytes;
  }

  /** Returns the disk space of the messages in all answers, which a retry would get again. */
  long keptBytes() {
    return keptBytes;
  }

  /** Returns true if a session that has expired at a log time still keeps messages on disk. */
  boolean hasExpiredMessages(long timeMillis) {
    return keptBytes > 0
        && expiries.headSet(new Expiry(timeMillis, Long.MAX_VALUE), true).stream()
            .flatMap(expiry -> byId.get(expiry.id()).answers.stream())
            .anyMatch(remembered -> keptBytes(remembered.answer()) > 0);
  }

  /** Returns true if no more sessions are allowed at a log time. */
  boolean isFull(long timeMillis) {
    return byId.size() >= MAX_SESSIONS && expiries.first().millis() > timeMillis;
  }

  /**
   * Returns true if a session may store another answer: its own answers must take less than what is
   * left for all. The largest sessions are refused first, and none can use up all memory.
   *
   * @param heldBytes size of the session's answers
   * @param maxBytes limit for the answers of all sessions
   */
  boolean hasRoom(long heldBytes, long maxBytes) {
    return heldBytes < maxBytes - answerBytes;
  }

  void open(long id, long idleMillis, long timeMillis) {
    Session session = new Session(id, Math.clamp(idleMillis, 1, MAX_IDLE_MILLIS));
    session.expiresMillis = timeMillis + session.idleMillis;
    add(session);
  }

  void close(long id) {
    Session session = byId.remove(id);
    if (session != null) {
      expiries.remove(new Expiry(session.expiresMillis, id));
      session.answers.forEach(remembered -> count(session, remembered, -1));
      hash -= sessionHash(session);
    }
  }

  /** Returns a session unless it has expired at a log time. */
  Optional<Session> find(long id, long timeMillis) {
    Session session = byId.get(id);
    return session == null || session.expiresMillis <= timeMillis
        ? Optional.empty()
        : Optional.of(session);
  }

  /** Extends a session and forgets the answers that the client has confirmed. */
  void use(Session session, long confirmed, long timeMillis) {
    hash -= sessionHash(session);
    expiries.remove(new Expiry(session.expiresMillis, session.id));
    session.expiresMillis = timeMillis + session.idleMillis;
    expiries.add(new Expiry(session.expiresMillis, session.id));
    session.windowEnd = Math.max(session.windowEnd, confirmed + InSession.WINDOW);
    hash += sessionHash(session);
    List<Remembered> kept = new ArrayList<>(session.answers.size());
    for (Remembered remembered : session.answers) {
      if (session.isConfirmed(remembered.sequence())) {
        count(session, remembered, -1);
      } else {
        kept.add(remembered);
      }
    }
    session.answers = kept;
  }

  void remember(Session session, Remembered remembered) {
    List<Remembered> more = new ArrayList<>(session.answers.size() + 1);
    more.addAll(session.answers);
    more.add(remembered);
    session.answers = more;
    count(session, remembered, 1);
  }

  void expire(long timeMillis) {
    while (!expiries.isEmpty() && expiries.first().millis() <= timeMillis) {
      close(expiries.first().id());
    }
  }

  /** Takes snapshots of all sessions, in the order of their ids. */
  List<Snapshot> snapshot() {
    return byId.values().stream()
        .map(s -> new Snapshot(s.id, s.idleMillis, s.expiresMillis, s.windowEnd, s.answers))
        .toList();
  }

  /** Adds a session from a snapshot. */
  void restore(Snapshot snapshot) {
    Session session = new Session(snapshot.id(), snapshot.idleMillis());
    session.expiresMillis = snapshot.expiresMillis();
    session.windowEnd = snapshot.windowEnd();
    session.answers = snapshot.answers();
    session.answers.forEach(remembered -> count(session, remembered, 1));
    add(session);
  }

  private void add(Session session) {
    byId.put(session.id, session);
    expiries.add(new Expiry(session.expiresMillis, session.id));
    hash += sessionHash(session);
  }

  /** Adds an answer to the totals, or removes it if {@code sign} is -1. */
  private void count(Session session, Remembered remembered, int sign) {
    hash += sign * answerHash(session, remembered);
    long bytes = sign * bytes(remembered.answer());
    session.answerBytes += bytes;
    answerBytes += bytes;
    extraBytes += sign * extraBytes(remembered.answer());
    keptBytes += sign * keptBytes(remembered.answer());
  }

  private static long keptBytes(Result answer) {
    return answer instanceof Result.References(List<Result.Reference> messages)
        ? answer.deliveredBytes() + (long) messages.size() * BodyRef.OVERHEAD_BYTES
        : 0;
  }

  /**
   * Returns an upper bound for the heap size of the answer to a command, without the origins of
   * dead letters.
   */
  static long maxBytes(Command.TopicCommand command) {
    return ANSWER_BYTES
        + switch (command) {
          case Command.Put put -> (put.messages().size() + 1L) * DUPLICATE_BYTES;
          case Command.Get get -> get.max() * (long) MESSAGE_BYTES;
          case Command.Lease lease -> lease.max() * (long) MESSAGE_BYTES;
          case Command.ReceiptCommand settle -> settle.receipts().size() * (long) RECEIPT_BYTES;
          case Command.CreateTopic _,
              Command.ChangeSettings _,
              Command.DeleteTopic _,
              Command.Mark _,
              Command.Purge _,
              Command.Redrive _ ->
              0;
        };
  }

  /**
   * Returns what {@link #bytes} leaves out. That method decides which requests are refused, so it
   * must count as all released versions do.
   */
  private static long extraBytes(Result answer) {
    long bytes = 0;
    if (answer instanceof Result.Appended put && !put.duplicates().isEmpty()) {
      bytes += (put.duplicates().size() + 1L) * DUPLICATE_BYTES;
    } else if (answer instanceof Result.References(List<Result.Reference> messages)) {
      for (Result.Reference message : messages) {
        bytes += message.deadLetter().map(from -> HeapSizes.deadLetter(from.topic())).orElse(0L);
      }
    }
    return bytes;
  }

  /** Returns the approximate heap size of an answer, the same on every replica. */
  static long bytes(Result answer) {
    return ANSWER_BYTES
        + switch (answer) {
          case Result.References(List<Result.Reference> messages) ->
              messages.size() * (long) MESSAGE_BYTES;
          case Result.ReceiptsChecked(List<Receipt> honoured, List<Receipt> stale) ->
              (honoured.size() + stale.size()) * (long) RECEIPT_BYTES;
          case Result.Messages _,
              Result.TopicChanged _,
              Result.Appended _,
              Result.Counted _,
              Result.SessionOpened _,
              Result.SessionClosed _,
              Result.Topics _,
              Result.TopicInfo _,
              Result.Refused _ ->
              0;
        };
  }

  private static long sessionHash(Session session) {
    return Hashes.of(session.id, session.idleMillis, session.expiresMillis, session.windowEnd);
  }

  private static long answerHash(Session session, Remembered remembered) {
    return Hashes.of(session.id, remembered.sequence(), Hashes.of(remembered.answer()))
        + remembered.request();
  }
}
