package io.mq.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState.DamagedException;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares {@link QueueState}, restored from snapshots now and then, with {@link ReferenceQueues}.
 */
class ReferenceQueuesTest {

  private record Step(Command command, long index, long timeMillis) {}

  private final PutBodies bodies = new PutBodies();

  static List<Long> seeds() {
    return List.of(21L, 22L, 23L, 24L, 25L, 26L);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void every_answer_matches_the_reference_across_snapshots(long seed) throws DamagedException {
    SplittableRandom random = new SplittableRandom(seed);
    RandomCommands commands = RandomCommands.forReference(random.split());
    ReferenceQueues reference = new ReferenceQueues();
    QueueState state = new QueueState();
    List<Step> sinceFreeze = new ArrayList<>();
    FrozenState frozen = state.freeze();
    int restores = 0;
    long now = 0;
    for (int index = 1; index <= 6_000; index++) {
      now = Math.max(0, now + random.nextInt(-5, 20));
      Step step = new Step(commands.next(), index, now);

      Result expected = reference.apply(step.command(), index, now);
      assertEquals(
          expected, bodies.apply(state, step.command(), index, now), "seed " + seed + " " + step);

      commands.saw(expected);
      sinceFreeze.add(step);
      compareQueries(reference, state, now, "seed " + seed + " after " + step);
      if (random.nextInt(60) == 0) {
        QueueState restored = QueueState.restore(cut(written(frozen), random), Formats.NEWEST);
        assertEquals(frozen.stateHash(), restored.stateHash());
        sinceFreeze.forEach(
            missed -> restored.apply(missed.command(), missed.index(), missed.timeMillis()));
        assertEquals(state.stateHash(), restored.stateHash(), "seed " + seed + " at " + index);
        assertEquals(state.messageCount(), restored.messageCount());
        assertEquals(state.putCount(), restored.putCount());
        state = restored;
        frozen = state.freeze();
        sinceFreeze.clear();
        restores++;
      }
    }
    assertEquals(state.recomputeStateHash(), state.stateHash());
    assertTrue(restores > 50, "too few snapshots to mean anything: " + restores);
  }

  private void compareQueries(
      ReferenceQueues reference, QueueState state, long now, String context) {
    Result.Topics topics = (Result.Topics) state.query(new Query.ListTopics(), now + 3);
    assertEquals(
        reference.query(new Query.ListTopics(), now), state.query(new Query.ListTopics(), now));
    for (Result.TopicInfo topic : topics.topics()) {
      Query show = new Query.ShowTopic(topic.topic());
      Query peek = new Query.Peek(topic.topic(), 5);
      assertEquals(reference.query(show, now), state.query(show, now), context);
      assertEquals(reference.query(peek, now), bodies.in(state.query(peek, now)), context);
      Query page = new Query.Peek(topic.topic(), 2, Math.max(0, topic.nextMessageId() - 5));
      assertEquals(reference.query(page, now), bodies.in(state.query(page, now)), context);
    }
  }

  static List<ByteBuffer> written(FrozenState frozen) {
    List<ByteBuffer> pieces = new ArrayList<>();
    frozen.<RuntimeException>writeTo(pieces::add);
    return pieces;
  }

  /** The same bytes, cut up elsewhere. */
  private static Pieces cut(List<ByteBuffer> pieces, SplittableRandom random) {
    List<ByteBuffer> smaller = new ArrayList<>();
    for (ByteBuffer piece : pieces) {
      int at = 0;
      while (at < piece.limit()) {
        int length = Math.min(piece.limit() - at, random.nextInt(40));
        smaller.add(piece.slice(at, length));
        at += length;
      }
    }
    return new Pieces(smaller);
  }
}
