package io.mq.shared.client;

import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Sends asynchronous puts that follow each other to the same topic as one command. Used by one
 * thread at a time.
 */
final class PutSender {

  /** The most that a node accepts in one command. */
  private static final int MAX_GROUP = 1000;

  private static final int MAX_GROUP_CHARS = 256 << 10;

  /** Refusals that may be due to one message, or to the number of them. */
  private static final Set<ErrorCode> WORTH_SPLITTING =
      Set.of(
          ErrorCode.BAD_REQUEST,
          ErrorCode.TOO_LARGE,
          ErrorCode.TOPIC_FULL,
          ErrorCode.QUEUES_FULL,
          ErrorCode.NOT_UPGRADED,
          ErrorCode.NOT_FOUND);

  /** Why the last command ran out of time. */
  private record Obstacle(String topic, ErrorCode code, String detail) {}

  private final MqSession session;

  /** Starts at one, until it is known that the nodes accept more. */
  private int groupLimit = 1;

  private volatile Obstacle obstacle;

  PutSender(MqSession session) {
    this.session = session;
  }

  /** Returns the first puts that can be one command, all before the call with this number. */
  List<BufferedPut> group(Iterable<BufferedPut> puts, long before) {
    List<BufferedPut> group = new ArrayList<>();
    long size = 0;
    for (BufferedPut put : puts) {
      size += put.json().length();
      if (put.call().number() > before
          || (!group.isEmpty()
              && (group.size() == groupLimit
                  || size > MAX_GROUP_CHARS
                  || !put.canJoin(group.getFirst())))) {
        break;
      }
      group.add(put);
    }
    return group;
  }

  /** Returns the outcome of all these puts, or null if they are to be sent in smaller groups. */
  Outcome<Boolean> send(List<BufferedPut> group) {
    long now = System.nanoTime();
    SessionCall newest = group.getLast().call();
    if (newest.expires() - now < 0) {
      return timedOut(newest);
    }
    boolean asObjects = group.stream().anyMatch(BufferedPut::hasOptions);
    List<String> messages = new ArrayList<>(group.size());
    for (BufferedPut put : group) {
      messages.add(
          asObjects && !put.hasOptions() ? "{\"message\":" + put.json() + "}" : put.json());
    }
    obstacle = null;
    long millis = TimeUnit.NANOSECONDS.toMillis(newest.deadline() - now);
    Outcome<Boolean> outcome = session.putBuffered(newest.topic(), messages, millis);
    if (outcome instanceof Outcome.Refused<Boolean> refused) {
      if (refused.code().retryRule() == ErrorCode.RetryRule.ALWAYS) {
        obstacle = new Obstacle(newest.topic(), refused.code(), refused.detail());
      }
      if (group.size() > 1 && WORTH_SPLITTING.contains(refused.code())) {
        groupLimit = group.size() / 2;
        return null;
      }
    }
    if (session.isNumbered()) {
      groupLimit = Math.min(MAX_GROUP, 2 * groupLimit);
    }
    return outcome;
  }

  /**
   * Returns the refusal of a call that was never sent. It has the code of the last command only if
   * that applies to this call too. Any thread may call this.
   */
  <T> Outcome<T> timedOut(SessionCall call) {
    String detail = "timed out behind earlier calls of the session";
    Obstacle last = obstacle;
    boolean applies =
        last != null
            && switch (last.code()) {
              case TOPIC_FULL -> last.topic().equals(call.topic());
              case QUEUES_FULL, DISK_FULL -> call.topic() != null;
              default -> true;
            };
    return applies
        ? new Outcome.Refused<>(last.code(), detail + "; last error: " + last.detail())
        : new Outcome.Refused<>(ErrorCode.BUSY, detail);
  }
}
