package io.mq.shared.client;

import io.mq.shared.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The asynchronous puts of one session. A background thread sends those that follow each other to
 * the same topic as one command, and the next command only when that one has ended. With several in
 * flight, a node could refuse one and accept the next, which would break their order. A command
 * whose outcome stayed unknown cannot overtake either: the next one confirms it, and the session
 * then refuses it.
 *
 * <p>While that thread runs, it alone uses the session; see {@link #flush}. Thread-safe.
 */
final class PutBuffer {

  private static final int MAX_PUTS = 16 << 10;
  private static final long MAX_CHARS = 16 << 20;

  /**
   * A put that cannot join the one before it costs a round trip. Thousands of them would time out
   * in the buffer, where the caller should rather be slowed down.
   */
  private static final int MAX_RUNS = 128;

  /** The most that a node accepts in one command. */
  private static final int MAX_GROUP = 1000;

  private static final int MAX_GROUP_CHARS = 256 << 10;

  /** Puts share a command, and so a deadline, only if theirs are this close. */
  private static final long DEADLINE_SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A put with less time left is refused, because an attempt would only leave it unknown. */
  private static final long MIN_ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Refusals that may be due to one message, or to the number of them. */
  private static final Set<ErrorCode> WORTH_SPLITTING =
      Set.of(
          ErrorCode.BAD_REQUEST,
          ErrorCode.TOO_LARGE,
          ErrorCode.TOPIC_FULL,
          ErrorCode.QUEUES_FULL,
          ErrorCode.NOT_UPGRADED,
          ErrorCode.NOT_FOUND);

  /**
   * One call.
   *
   * @param json the message as a text, or as an object with its options
   * @param expires the last moment to send it
   * @param startsRun whether it cannot share a command with the put before it
   */
  private record Put(
      String topic,
      String json,
      long deadline,
      long expires,
      boolean startsRun,
      CompletableFuture<Outcome<Boolean>> future) {

    boolean hasOptions() {
      return json.charAt(0) == '{';
    }
  }

  private final MqClient client;
  private final MqSession session;

  /** The puts without an outcome, including those on their way. */
  private final ArrayDeque<Put> puts = new ArrayDeque<>();

  private long chars;
  private int runs;
  private boolean isSending;
  private Thread sender;

  /** Starts at one, until it is known that the nodes accept more. Used by the sender only. */
  private int groupLimit = 1;

  /** The outcome of the last command. Used by the sender only. */
  private Outcome<Boolean> last;

  PutBuffer(MqClient client, MqSession session) {
    this.client = client;
    this.session = session;
  }

  /** Adds a put. Blocks while the buffer is full, until the put's deadline. */
  synchronized CompletableFuture<Outcome<Boolean>> add(
      String topic, String json, int timeoutMillis) {
    long timeout = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    long deadline = System.nanoTime() + timeout;
    while (puts.size() >= MAX_PUTS || chars >= MAX_CHARS || runs >= MAX_RUNS) {
      long left = deadline - System.nanoTime();
      // A callback would wait for its own thread.
      if (left <= 0 || Thread.currentThread().equals(sender)) {
        return refused(ErrorCode.BUSY, "the buffer of asynchronous puts is full");
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return refused(ErrorCode.BUSY, "interrupted while the buffer of puts was full");
      }
    }
    if (!isSending) {
      // Before the check: either close() finds this buffer, or this put finds the client closed.
      client.sendingBuffers().add(this);
    }
    if (client.isClosed()) {
      return refused(ErrorCode.STOPPING, "the client is closed");
    }
    long expires = deadline - Math.min(MIN_ATTEMPT_NANOS, timeout / 2);
    boolean startsRun =
        puts.isEmpty() || !puts.getLast().topic().equals(topic) || !session.isNumbered();
    Put put = new Put(topic, json, deadline, expires, startsRun, new CompletableFuture<>());
    if (!isSending) {
      client.inBackground(this::sendAll);
      isSending = true;
    }
    puts.add(put);
    chars += json.length();
    runs += startsRun ? 1 : 0;
    return put.future();
  }

  private static CompletableFuture<Outcome<Boolean>> refused(ErrorCode code, String detail) {
    return CompletableFuture.completedFuture(new Outcome.Refused<>(code, detail));
  }

  /**
   * Waits until the sender has ended, after which the caller may use the session. Returns at once
   * in a callback, which runs between two commands.
   */
  synchronized void flush() {
    boolean interrupted = false;
    while (isSending && !Thread.currentThread().equals(sender)) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void sendAll() {
    for (List<Put> group = nextGroup(); !group.isEmpty(); group = nextGroup()) {
      try {
        Outcome<Boolean> outcome = send(group);
        if (outcome != null) {
          remove(group.size());
          group.forEach(put -> put.future().complete(outcome));
        }
      } catch (RuntimeException | Error e) {
        // Such as an invalid URL, which a blocking put throws to its caller.
        remove(group.size());
        group.forEach(put -> put.future().completeExceptionally(e));
      }
      var _ = Thread.interrupted(); // A callback must not end the attempts at the next puts.
    }
  }

  /** Returns the first puts, which stay in the buffer. If there are none, the sender has ended. */
  private synchronized List<Put> nextGroup() {
    sender = Thread.currentThread();
    while (!puts.isEmpty() && puts.getFirst().future().isDone()) {
      remove(1);
    }
    List<Put> group = new ArrayList<>();
    long size = 0;
    for (Put put : puts) {
      size += put.json().length();
      if (!group.isEmpty()
          && (group.size() == groupLimit
              || size > MAX_GROUP_CHARS
              || !canJoin(put, group.getFirst()))) {
        break;
      }
      group.add(put);
    }
    if (group.isEmpty()) {
      sender = null;
      isSending = false;
      client.sendingBuffers().remove(this);
      notifyAll();
    }
    return group;
  }

  private static boolean canJoin(Put put, Put first) {
    return put.topic().equals(first.topic())
        && Math.abs(put.deadline() - first.deadline()) <= DEADLINE_SLACK_NANOS
        && !put.future().isDone();
  }

  private synchronized void remove(int count) {
    for (int i = 0; i < count; i++) {
      Put put = puts.remove();
      chars -= put.json().length();
      runs -= put.startsRun() ? 1 : 0;
    }
    notifyAll();
  }

  /** Returns the outcome of all these puts, or null if they are to be sent in smaller groups. */
  private Outcome<Boolean> send(List<Put> group) {
    long now = System.nanoTime();
    Put newest = group.getLast();
    if (newest.expires() - now < 0) {
      String detail = "timed out behind earlier puts";
      return last instanceof Outcome.Refused<Boolean>(ErrorCode code, String why)
          ? new Outcome.Refused<>(code, detail + "; last error: " + why)
          : new Outcome.Refused<>(ErrorCode.BUSY, detail);
    }
    boolean asObjects = group.stream().anyMatch(Put::hasOptions);
    List<String> messages = new ArrayList<>(group.size());
    for (Put put : group) {
      messages.add(
          asObjects && !put.hasOptions() ? "{\"message\":" + put.json() + "}" : put.json());
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(newest.deadline() - now);
    last = session.putBuffered(newest.topic(), messages, millis);
    if (group.size() > 1
        && last instanceof Outcome.Refused<Boolean>(ErrorCode code, String _)
        && WORTH_SPLITTING.contains(code)) {
      groupLimit = group.size() / 2;
      return null;
    }
    if (session.isNumbered()) {
      groupLimit = Math.min(MAX_GROUP, 2 * groupLimit);
    }
    return last;
  }
}
