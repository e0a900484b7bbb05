package io.mq.node.tools.convert;

import io.mq.node.queue.BackupLoader;
import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.tools.convert.OldTopic.Delivered;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The sessions as release 0.1 kept them. Unlike later ones, it closed sessions to make room, and
 * then refused their commands, so its log gives the right queues only by these rules.
 */
final class OldSessions {

  private static final int WINDOW = 16;
  private static final int MAX_SESSIONS = 10_000;
  private static final long MAX_REMEMBERED_BYTES = 64 << 20;
  private static final long MAX_IDLE_MILLIS = 86_400_000;

  /** The answer to a command: messages, or any other result. */
  sealed interface Answer {}

  record Messages(List<Delivered> messages) implements Answer {}

  record Other(Result result) implements Answer {}

  private static final class Session {
    final long id;
    final long idleMillis;
    final TreeMap<Long, Answer> answers = new TreeMap<>();
    long expiresMillis;
    long highest;

    Session(long id, long idleMillis, long expiresMillis, long highest) {
      this.id = id;
      this.idleMillis = idleMillis;
      this.expiresMillis = expiresMillis;
      this.highest = highest;
    }
  }

  private final TreeMap<Long, Session> byId = new TreeMap<>();
  private final TreeSet<Session> byExpiry =
      new TreeSet<>(
          Comparator.<Session>comparingLong(session -> session.expiresMillis)
              .thenComparingLong(session -> session.id));
  private long rememberedBytes;

  /** Reads the sessions of a snapshot. */
  void read(DataInputStream in) throws IOException {
    for (int sessions = in.readInt(); sessions > 0; sessions--) {
      Session session = new Session(in.readLong(), in.readLong(), in.readLong(), in.readLong());
      add(session);
      for (int left = in.readInt(); left > 0; left--) {
        remember(session, in.readLong(), readAnswer(in));
      }
    }
  }

  private static Answer readAnswer(DataInputStream in) throws IOException {
    int tag = in.readByte();
    return switch (tag) {
      case 1 -> new Other(new Result.TopicChanged());
      case 2 -> new Other(new Result.Appended(in.readLong(), in.readInt()));
      case 3 -> {
        List<Delivered> messages = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
          messages.add(new Delivered(in.readLong(), in.readInt(), 0, OldTopic.readBytes(in)));
        }
        yield new Messages(messages);
      }
      case 4 -> new Other(new Result.ReceiptsChecked(readReceipts(in), readReceipts(in)));
      case 5 -> {
        String reason = new String(OldTopic.readBytes(in), StandardCharsets.UTF_8);
        yield new Other(new Result.Refused(Result.Refusal.valueOf(reason)));
      }
      default -> throw new IOException("the snapshot has an answer of the unknown kind " + tag);
    };
  }

  private static List<Receipt> readReceipts(DataInputStream in) throws IOException {
    List<Receipt> receipts = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      receipts.add(new Receipt(in.readLong(), in.readInt()));
    }
    return receipts;
  }

  int size() {
    return byId.size();
  }

  void open(long id, long idleMillis, long timeMillis) {
    if (byId.size() >= MAX_SESSIONS) {
      close(byExpiry.first().id);
    }
    long idle = Math.clamp(idleMillis, 1, MAX_IDLE_MILLIS);
    add(new Session(id, idle, timeMillis + idle, 0));
  }

  private void add(Session session) {
    byId.put(session.id, session);
    byExpiry.add(session);
  }

  void close(long id) {
    Session session = byId.remove(id);
    if (session != null) {
      byExpiry.remove(session);
      forget(session.answers);
    }
  }

  void expire(long timeMillis) {
    while (!byExpiry.isEmpty() && byExpiry.first().expiresMillis <= timeMillis) {
      close(byExpiry.first().id);
    }
  }

  /** Runs a command unless its session has ended or has seen its sequence number. */
  void once(long id, long sequence, long timeMillis, Supplier<Answer> command) {
    Session session = byId.get(id);
    if (session == null) {
      return;
    }
    byExpiry.remove(session);
    session.expiresMillis = timeMillis + session.idleMillis;
    byExpiry.add(session);
    if (session.answers.containsKey(sequence) || sequence <= session.highest - WINDOW) {
      return;
    }
    session.highest = Math.max(session.highest, sequence);
    forget(session.answers.headMap(session.highest - WINDOW, true));
    remember(session, sequence, command.get());
    while (rememberedBytes > MAX_REMEMBERED_BYTES && byId.size() > 1) {
      Session first = byExpiry.first();
      close(first.id == id ? byExpiry.higher(first).id : first.id);
    }
  }

  private void remember(Session session, long sequence, Answer answer) {
    session.answers.put(sequence, answer);
    rememberedBytes += bytes(answer);
  }

  private void forget(Map<Long, Answer> answers) {
    answers.values().forEach(answer -> rememberedBytes -= bytes(answer));
    answers.clear();
  }

  private static long bytes(Answer answer) {
    return answer instanceof Messages(List<Delivered> messages)
        ? messages.stream().mapToLong(message -> message.body().length).sum()
        : 0;
  }

  /** Adds all sessions to a loader. */
  void copyTo(BackupLoader<IOException> loader) throws IOException {
    for (Session session : byId.values()) {
      Map<Long, Result> answers = new TreeMap<>();
      for (Map.Entry<Long, Answer> answer : session.answers.entrySet()) {
        answers.put(answer.getKey(), result(answer.getValue(), loader));
      }
      loader.session(
          session.id, session.idleMillis, session.expiresMillis, session.highest, answers);
    }
  }

  private static Result result(Answer answer, BackupLoader<IOException> loader) throws IOException {
    return switch (answer) {
      case Other(Result result) -> result;
      case Messages(List<Delivered> messages) -> {
        List<Result.Reference> references = new ArrayList<>();
        for (Delivered message : messages) {
          references.add(
              new Result.Reference(
                  message.receipt(),
                  loader.store(message.body()),
                  Optional.empty(),
                  MessageTimes.NONE,
                  AheadLeases.NONE));
        }
        yield new Result.References(references);
      }
    };
  }
}
