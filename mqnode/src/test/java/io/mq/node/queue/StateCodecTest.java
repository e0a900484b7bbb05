package io.mq.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState.DamagedException;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StateCodecTest {

  @Test
  void any_changed_byte_is_noticed() {
    ByteBuffer bytes = someState();
    SplittableRandom random = new SplittableRandom(9);
    for (int i = 0; i < 3_000; i++) {
      ByteBuffer damaged = copy(bytes, bytes.limit());
      int at = random.nextInt(bytes.limit());
      damaged.put(at, (byte) (bytes.get(at) ^ (1 << random.nextInt(8))));

      DamagedException refused =
          assertThrows(DamagedException.class, () -> restore(damaged), "byte " + at);
      assertTrue(refused.getMessage().length() > 10, refused.getMessage());
    }
  }

  @Test
  void a_state_that_ends_too_early_is_refused_wherever_it_ends() {
    ByteBuffer bytes = someState();
    for (int length = 0; length < bytes.limit(); length += 7) {
      ByteBuffer shorter = copy(bytes, length);
      assertThrows(DamagedException.class, () -> restore(shorter));
    }
  }

  @Test
  void bytes_behind_the_end_are_refused() {
    ByteBuffer bytes = someState();
    ByteBuffer longer = ByteBuffer.allocate(bytes.limit() + 1).put(bytes.slice()).rewind();

    DamagedException refused = assertThrows(DamagedException.class, () -> restore(longer));

    assertEquals("unexpected bytes after the end of the state", refused.getMessage());
  }

  @Test
  void a_restored_session_still_answers_repeats() throws DamagedException {
    QueueState state = new QueueState();
    state.apply(new Command.CreateTopic("t"), 1, 0);
    state.apply(new Command.OpenSession(1_000), 2, 0);
    state.apply(Command.Put.of("t", List.of(Body.of("a"), Body.of("b"))), 3, 0);
    Command take = new Command.InSession(2, 1, 0, Long.MAX_VALUE, new Command.Get("t", 1));
    Result first = state.apply(take, 4, 0);

    QueueState restored =
        QueueState.restore(new Pieces(ReferenceQueuesTest.written(state.freeze())), Formats.NEWEST);

    assertEquals(first, restored.apply(take, 5, 999));
    assertEquals(new Result.Refused(Refusal.SESSION_UNKNOWN), restored.apply(take, 6, 999 + 1_000));
  }

  private static ByteBuffer someState() {
    SplittableRandom random = new SplittableRandom(8);
    RandomCommands commands = new RandomCommands(random.split());
    QueueState state = new QueueState();
    PutBodies bodies = new PutBodies();
    for (int index = 1; index <= 400; index++) {
      commands.saw(bodies.apply(state, commands.next(), index, index * 5L));
    }
    assertTrue(state.messageCount() > 5, "too little in it to mean anything");
    return ReferenceQueuesTest.written(state.freeze()).getFirst();
  }

  private static QueueState restore(ByteBuffer bytes) throws DamagedException {
    return QueueState.restore(new Pieces(new ArrayList<>(List.of(bytes))), Integer.MAX_VALUE);
  }

  private static ByteBuffer copy(ByteBuffer bytes, int length) {
    return ByteBuffer.allocate(length).put(bytes.slice(0, length)).rewind();
  }
}
