package io.mq.ctl.os.sidecar;

import io.mq.shared.check.raft.RaftState;
import io.mq.shared.json.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The latest answers to {@code status} that had a term or the object {@code raft}, from all
 * callers. They wait here until a run fetches them. Thread-safe.
 */
public final class RaftAnswers {

  /**
   * Some answers.
   *
   * @param next the number of the first answer after them
   * @param states their times are in nanoseconds since the epoch
   * @param problems a sentence about each field that was of no use, by the field's name
   */
  public record Batch(long next, List<RaftState> states, Map<String, String> problems) {

    public static final Batch EMPTY = new Batch(0, List.of(), Map.of());
  }

  private record Answer(long number, RaftState state, Map<String, String> problems) {}

  /** The oldest answers are dropped beyond this. That can hide a violation, but not invent one. */
  private static final int MAX_ANSWERS = 4_096;

  /** An unchanged state still shows that its process lives on, so it is repeated now and then. */
  private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  private final List<String> nodes;
  private final Deque<Answer> answers = new ArrayDeque<>();
  private final Map<String, RaftState> latest = new HashMap<>();

  /** The nodes that have given their latest answer twice, which proves that it was not torn. */
  private final Set<String> confirmed = new HashSet<>();

  private long next;

  RaftAnswers(List<String> nodes) {
    this.nodes = nodes;
  }

  /** Returns the time as answers have it. */
  public static long epochNanos(Instant time) {
    return ChronoUnit.NANOS.between(Instant.EPOCH, time);
  }

  /**
   * Takes an answer that has just come.
   *
   * @return true if it has a new role, term or vote, which counts only if the next answer has it
   *     too
   */
  synchronized boolean add(String node, String process, Instant asked, JsonObject status) {
    RaftFields fields = new RaftFields(status, nodes);
    RaftState state = fields.state(node, process, epochNanos(asked), epochNanos(Instant.now()));
    RaftState before = latest.get(node);
    if (before == null || !state.at(before.askedNanos(), before.nanos()).equals(before)) {
      confirmed.remove(node);
    } else if (!(state.isAfter(before) && confirmed.add(node))
        && Math.abs(state.nanos() - before.nanos()) < REPEAT_NANOS) {
      return false;
    }
    latest.put(node, state);
    if (answers.size() == MAX_ANSWERS) {
      answers.removeFirst();
    }
    answers.addLast(new Answer(next++, state, fields.problems()));
    return before == null || isTurn(before, state);
  }

  private static boolean isTurn(RaftState before, RaftState now) {
    return now.term() != before.term()
        || !now.role().equals(before.role())
        || !now.vote().equals(before.vote());
  }

  /** Returns the answers from a number on that were asked for after some time. */
  synchronized Batch since(long number, long epochNanos) {
    List<Answer> fresh =
        answers.reversed().stream()
            .takeWhile(it -> it.number() >= number)
            .filter(it -> it.state().askedNanos() >= epochNanos)
            .toList()
            .reversed();
    Map<String, String> problems = new TreeMap<>();
    fresh.forEach(it -> it.problems().forEach(problems::putIfAbsent));
    return new Batch(next, fresh.stream().map(Answer::state).toList(), problems);
  }
}
