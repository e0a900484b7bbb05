package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Receipt;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A subscriber may hold two messages, each for a second. */
final class SubscriberLeasesTest {

  private static final long SECOND = 1_000_000_000;
  private static final long HOUR = 3_600 * SECOND;

  private final SubscriberLeases leases = new SubscriberLeases(2, 1_000);

  private static List<Receipt> receipt(long message, int attempt) {
    return List.of(new Receipt(message, attempt));
  }

  private void deliverTwiceWithoutAnswer() {
    leases.delivered(List.of(new Receipt(1, 1, 0xcafe)), 0);
    assertEquals(2, leases.room(SECOND));
    leases.delivered(List.of(new Receipt(1, 2, 0xcafe)), SECOND);
  }

  @Test
  void a_silent_subscriber_gets_one_more_batch_and_is_given_up_a_minute_later() {
    deliverTwiceWithoutAnswer();

    assertEquals(0, leases.room(SECOND));
    assertEquals(0, leases.room(60 * SECOND));
    assertFalse(leases.isGone(60 * SECOND));
    assertTrue(leases.isGone(61 * SECOND));
  }

  @Test
  void a_message_that_comes_again_shows_that_its_lease_has_expired() {
    leases.delivered(receipt(1, 1), 0);
    leases.delivered(receipt(1, 2), SECOND - 1);

    assertEquals(0, leases.room(SECOND - 1));
  }

  @Test
  void a_slow_subscriber_goes_on_when_it_sends_a_stale_receipt() {
    deliverTwiceWithoutAnswer();
    assertEquals(0, leases.room(50 * SECOND));

    leases.ended(receipt(1, 1));

    assertEquals(2, leases.room(50 * SECOND));
    assertFalse(leases.isGone(HOUR));
  }

  @Test
  void the_receipt_of_another_consumer_is_no_sign_of_life() {
    deliverTwiceWithoutAnswer();

    leases.ended(receipt(1, 3));
    leases.extended(receipt(2, 1));

    assertEquals(0, leases.room(5 * SECOND));
  }

  @Test
  void a_subscriber_of_an_empty_topic_stays_even_if_a_lease_has_once_expired() {
    assertFalse(leases.isGone(HOUR));
    leases.delivered(receipt(1, 1), HOUR);

    assertEquals(2, leases.room(2 * HOUR));
    assertFalse(leases.isGone(2 * HOUR));
  }

  @Test
  void a_message_that_is_put_aside_with_an_extension_frees_its_place_and_raises_no_suspicion() {
    leases.delivered(receipt(1, 1), 0);

    leases.extended(receipt(1, 1));

    assertEquals(1, leases.room(SECOND - 1));
    assertEquals(2, leases.room(SECOND));
    leases.delivered(receipt(2, 1), SECOND);
    assertEquals(1, leases.room(SECOND));
  }

  @Test
  void a_paused_subscriber_is_not_given_up_while_it_holds_a_lease() {
    SubscriberLeases lasting = new SubscriberLeases(1, 3_600_000);
    lasting.delivered(receipt(1, 1), 0);
    lasting.delivered(receipt(1, 2), HOUR);

    assertFalse(lasting.isGone(2 * HOUR - 1));
    assertTrue(lasting.isGone(2 * HOUR));
  }
}
