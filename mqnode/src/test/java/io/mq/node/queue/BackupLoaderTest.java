package io.mq.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues that went through a backup beside the originals. */
class BackupLoaderTest {

  private static final long AFTER_ALL_LEASES = 1L << 40;

  private final PutBodies before = new PutBodies();
  private final PutBodies after = new PutBodies();

  @ParameterizedTest
  @ValueSource(longs = {31, 32, 33, 34, 35, 36, 37, 38})
  void restored_topics_give_out_what_the_originals_do_once_their_leases_have_ended(long seed) {
    RandomCommands commands = new RandomCommands(new SplittableRandom(seed));
    QueueState original = new QueueState();
    for (int index = 1; index <= 3_000 || !hasLastingMessages(original); index++) {
      commands.saw(before.apply(original, commands.next(), index, index));
    }

    BackupLoader<RuntimeException> loader = new BackupLoader<>(after::store);
    original.freeze().writeTo(loader, before);
    QueueState restored = loader.finish();

    assertEquals(restored.recomputeStateHash(), restored.stateHash());
    Query topics = new Query.ListTopics();
    Result expected = original.query(topics, AFTER_ALL_LEASES);
    assertEquals(expected, restored.query(topics, AFTER_ALL_LEASES));
    int compared = 0;
    for (Result.TopicInfo topic : ((Result.Topics) expected).topics()) {
      Result next;
      do {
        Command get = new Command.Get(topic.topic(), 7);
        next = before.apply(original, get, 9_999, AFTER_ALL_LEASES);
        assertEquals(next, after.apply(restored, get, 9_999, AFTER_ALL_LEASES), "seed " + seed);
        compared++;
      } while (next instanceof Result.Messages);
    }
    assertTrue(compared > 3, "too few messages to mean anything: " + compared);
  }

  private static boolean hasLastingMessages(QueueState state) {
    return ((Result.Topics) state.query(new Query.ListTopics(), 0))
        .topics().stream()
            .anyMatch(it -> it.settings().timeToLiveMillis() == 0 && it.messages() > 14);
  }
}
