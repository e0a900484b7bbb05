package io.mq.node.queue;

import static io.mq.node.queue.Queues.inGroup;
import static io.mq.node.queue.Queues.plain;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.queue.QueueState.DamagedException;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Handling;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which leases count as deliveries, in a topic that allows two. */
class LeasesAheadTest {

  private static final long LEASE_MILLIS = 1_000;

  private final Queues queues = new Queues(Formats.LEASES_AHEAD);

  @BeforeEach
  void putOneMessage() {
    TopicSettings usual = TopicSettings.DEFAULT;
    queues.create("dead");
    queues.apply(
        new Command.CreateTopic(
            "t",
            new TopicSettings(
                0,
                0,
                LEASE_MILLIS,
                Optional.of(new TopicSettings.DeadLetters("dead", 2)),
                usual.limits(),
                false,
                usual.deduplication(),
                false,
                Optional.empty(),
                false,
                false,
                0,
                usual.attributes())));
    queues.put("t", plain("m"));
  }

  private static Command.Lease ahead(String topic, int max, int bytes, int perGroup) {
    return new Command.Lease(topic, max, LEASE_MILLIS).with(new Command.Ahead(bytes, perGroup));
  }

  private List<Receipt> leaseAhead() {
    Result.Messages leased = (Result.Messages) queues.apply(ahead("t", 1, 100, 1));
    return List.of(leased.messages().getFirst().receipt());
  }

  private List<String> deadAfterNextLease() {
    queues.apply(ahead("t", 1, 100, 1));
    return queues.texts(new Command.Get("dead", 10));
  }

  @Test
  void leases_that_are_returned_or_expire_make_no_dead_letter() throws DamagedException {
    for (int i = 0; i < 5; i++) {
      queues.apply(new Command.Return("t", leaseAhead()));
      leaseAhead();
      queues.restart();
      queues.pass(LEASE_MILLIS);
    }

    assertEquals(List.of(), deadAfterNextLease());
  }

  @Test
  void an_ordinary_lease_after_returned_ones_is_the_first_attempt() {
    List<Receipt> returned = leaseAhead();
    queues.apply(new Command.Return("t", returned));

    Result.Messages leased =
        (Result.Messages) queues.apply(new Command.Lease("t", 1, LEASE_MILLIS));

    assertEquals(1, leased.messages().getFirst().attempt());
    assertEquals(
        new Result.ReceiptsChecked(List.of(), returned),
        queues.apply(new Command.Acknowledge("t", returned)));
  }

  @Test
  void each_failure_counts_once_however_often_it_is_reported() {
    Command failed = new Command.Extend("t", leaseAhead(), 10, Handling.FAILED);
    queues.apply(failed);
    queues.apply(failed);
    queues.pass(10);
    queues.apply(new Command.Extend("t", leaseAhead(), 0, Handling.FAILED));

    assertEquals(List.of("m"), deadAfterNextLease());
  }

  @Test
  void the_expiry_of_a_started_lease_counts_with_those_before_it() throws DamagedException {
    leaseAhead();
    queues.pass(LEASE_MILLIS);
    queues.apply(new Command.Extend("t", leaseAhead(), LEASE_MILLIS, Handling.STARTED));
    queues.restart();
    queues.pass(LEASE_MILLIS);

    assertEquals(List.of("m"), deadAfterNextLease());
  }

  @Test
  void a_lease_keeps_to_its_limits_for_groups_and_bytes() {
    queues.create("fifo", "ordered=true");
    for (String text : List.of("a1", "b1", "a2", "b2", "a3", "b3", "c1", "c2")) {
      queues.put("fifo", inGroup(text.substring(0, 1), text));
    }

    assertEquals(List.of("a1", "a2", "b1", "b2"), queues.texts(ahead("fifo", 4, 100, 2)));
    assertEquals(List.of("c1"), queues.texts(ahead("fifo", 4, 1, 2)));
  }
}
