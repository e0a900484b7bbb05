package io.mq.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Fingerprint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MessageChunksTest {

  private final SplittableRandom random = new SplittableRandom(3);
  private QueuedMessage last = message(1, new BodyRef(7, 3, 0), 5);

  private static QueuedMessage message(long id, BodyRef body, long sinceMillis) {
    return new QueuedMessage(id, body, sinceMillis, Fingerprint.ofWeak(77));
  }

  /** Returns a message of the same put as the last one, or of a later one. */
  private QueuedMessage next() {
    int size = random.nextInt(10) == 0 ? random.nextInt(8 << 20) : random.nextInt(200);
    long distance = random.nextInt(3) == 0 ? 0 : 1L << random.nextInt(40);
    int jump = random.nextInt(5) == 0 ? random.nextInt(300) : 0;
    int position = (distance == 0 ? last.body().position() + 1 : 0) + jump;
    last =
        message(
            last.id() + 1 + jump,
            new BodyRef(last.body().index() + distance, position, size),
            last.sinceMillis() + (random.nextInt(4) == 0 ? random.nextInt(10_000) : 0));
    return last;
  }

  private static List<QueuedMessage> content(MessageChunks.Snapshot snapshot) {
    List<QueuedMessage> seen = new ArrayList<>();
    snapshot.forEach(cursor -> seen.add(cursor.message()));
    return seen;
  }

  @Test
  void it_behaves_like_a_plain_queue_across_chunk_borders() {
    MessageChunks chunks = new MessageChunks();
    ArrayDeque<QueuedMessage> plain = new ArrayDeque<>();
    for (int i = 0; i < 50_000; i++) {
      boolean growing = i / 5_000 % 2 == 0;
      if (plain.isEmpty() || random.nextInt(10) < (growing ? 7 : 3)) {
        plain.addLast(next());
        chunks.append(plain.getLast());
      } else {
        assertEquals(plain.getFirst(), chunks.first());
        assertEquals(plain.removeFirst(), chunks.take());
      }
      assertEquals(plain.size(), chunks.size());
    }
    assertEquals(new ArrayList<>(plain), content(chunks.snapshot()));
    assertEquals(plain.getFirst(), chunks.snapshot().iterator().next().message());
  }

  @Test
  void a_snapshot_does_not_change_with_the_queue() {
    MessageChunks chunks = new MessageChunks();
    List<QueuedMessage> expected = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      expected.add(next());
      chunks.append(last);
    }
    MessageChunks.Snapshot snapshot = chunks.snapshot();

    for (int i = 0; i < 3_000; i++) {
      chunks.take();
      chunks.append(next());
    }

    assertEquals(expected, content(snapshot));
  }

  @Test
  void a_message_takes_a_few_bytes_until_it_is_taken() {
    MessageChunks chunks = new MessageChunks();
    for (int i = 1; i <= 100_000; i++) {
      chunks.append(message(i, new BodyRef(i, 0, 100), 0));
    }
    assertTrue(chunks.memoryBytes() < 300_000, chunks.memoryBytes() + " bytes for 100,000");
    for (int i = 1; i <= 100_000; i++) {
      chunks.take();
    }
    assertTrue(chunks.memoryBytes() < 5_000, chunks.memoryBytes() + " bytes for none");
  }

  @Test
  void a_message_of_an_earlier_entry_is_refused() {
    MessageChunks chunks = new MessageChunks();
    chunks.append(message(4, new BodyRef(7, 1, 1), 0));

    for (BodyRef earlier : List.of(new BodyRef(6, 0, 1), new BodyRef(7, 0, 1))) {
      QueuedMessage message = message(5, earlier, 0);
      assertThrows(IllegalArgumentException.class, () -> chunks.append(message));
    }
  }
}
