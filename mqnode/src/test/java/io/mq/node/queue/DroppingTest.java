package io.mq.node.queue;

import static io.mq.node.queue.Queues.plain;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A topic drops its oldest messages only for a new one that it then keeps. */
class DroppingTest {

  private static final Result TOO_LARGE = new Result.Refused(Result.Refusal.TOO_LARGE);

  private Queues queues = new Queues(Formats.NEWEST);

  private void createSmall() {
    queues.create("small", "maxBytes=4", "dropsOldest=true", "source=source");
    queues.put("small", plain("a"), plain("b"));
  }

  private List<String> take(String topic) {
    return queues.texts(new Command.Get(topic, 10));
  }

  @Test
  void a_put_with_a_message_that_can_never_fit_is_refused_as_a_whole() {
    createSmall();

    assertEquals(TOO_LARGE, queues.put("small", plain("c"), plain("large"), plain("d")));
    assertEquals(List.of("a", "b"), take("small"));
  }

  @Test
  void a_message_that_a_subscriber_can_never_hold_reaches_no_topic() {
    queues.create("source");
    createSmall();

    assertEquals(TOO_LARGE, queues.put("source", plain("large")));
    assertEquals(List.of(), take("source"));
    assertEquals(List.of("a", "b"), take("small"));
  }

  @Test
  void a_dead_letter_that_can_never_fit_stays_and_is_delivered_again() {
    createSmall();
    queues.create("t", "deadLetterTopic=small", "maxDeliveries=1");
    queues.put("t", plain("large"));
    queues.apply(new Command.Lease("t", 1, 100));
    queues.pass(100);

    assertEquals(List.of("large"), take("t"));
    assertEquals(List.of("a", "b"), take("small"));
  }

  @Test
  void a_redrive_leaves_a_message_that_can_never_fit() {
    createSmall();
    queues.create("t");
    queues.put("t", plain("large"));

    assertEquals(
        new Result.Counted(0),
        queues.apply(new Command.Redrive("t", Optional.of("small"), 1, true)));
    assertEquals(List.of("large"), take("t"));
    assertEquals(List.of("a", "b"), take("small"));
  }

  @Test
  void the_newest_message_stays_even_if_leased_ones_fill_the_topic() {
    createSmall();
    queues.apply(new Command.Lease("small", 2, 100));

    queues.put("small", plain("new"));
    queues.put("small", plain("last"));

    assertEquals(List.of("last"), take("small"));
  }

  @Test
  void an_older_format_keeps_its_rule() {
    queues = new Queues(Formats.KEEPS_NEWEST - 1);
    createSmall();

    assertEquals(new Result.Appended(3, 1), queues.put("small", plain("large")));
    assertEquals(List.of(), take("small"));
  }
}
