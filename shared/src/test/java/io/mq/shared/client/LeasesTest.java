package io.mq.shared.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.client.Leases.Step;
import io.mq.shared.client.Leases.Update;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LeasesTest {

  private static final long SECOND = 1_000_000_000L;

  private final Leases leases = new Leases(ConsumerSettings.DEFAULT.withMaxUnacknowledged(4));

  private void receive(String... receipts) throws IOException {
    List<MqMessage> messages = new ArrayList<>();
    for (String receipt : receipts) {
      messages.add(
          new MqMessage(
              Json.parse(
                  Json.write(
                      Map.of("receipt", receipt, "id", 1, "attempt", 1, "message", receipt)))));
    }
    leases.fetched(messages, 0);
  }

  @Test
  void one_request_acknowledges_messages_and_asks_for_as_many() throws IOException {
    receive("a", "b", "c", "d");
    leases.handled(leases.start(0), true, 0);
    assertFalse(leases.wantsMore());
    leases.handled(leases.start(0), true, 0);
    assertTrue(leases.wantsMore());
    assertEquals(
        new Leases.Fetch(2, new Update(Step.ACKNOWLEDGE, List.of("a", "b"))), leases.fetch());
  }

  @Test
  void an_acknowledgement_without_an_answer_is_sent_again() throws IOException {
    receive("a");
    leases.handled(leases.start(0), true, 0);
    Update acknowledgement = leases.fetch().finished();
    leases.failed(acknowledgement);
    assertEquals(Leases.LINGER_NANOS, leases.nanosUntilUpdate(0));
    assertEquals(acknowledgement, leases.update(SECOND));
    leases.updated(acknowledgement, Set.of(), SECOND);
    assertTrue(leases.isEmpty());
  }

  @Test
  void a_message_whose_lease_may_have_ended_starts_only_if_it_was_renewed() throws IOException {
    receive("lost", "kept");
    assertEquals(10 * SECOND, leases.nanosUntilUpdate(0));
    assertNull(leases.start(30 * SECOND));
    assertEquals(1, leases.updated(leases.update(30 * SECOND), Set.of("lost"), 30 * SECOND));
    assertEquals("kept", leases.start(31 * SECOND).text());
    assertNull(leases.start(31 * SECOND));
  }

  @Test
  void a_failure_in_an_ordered_topic_returns_the_rest_of_its_group() throws IOException {
    leases.setOrdered(true);
    receive("a", "b");
    MqMessage first = leases.start(0);
    assertNull(leases.start(0));
    leases.handled(first, false, 0);
    assertNull(leases.start(0));
    assertEquals(new Update(Step.RETRY, List.of("a")), leases.update(SECOND));
    assertEquals(new Update(Step.RETURN, List.of("b")), leases.update(SECOND));
  }

  @Test
  void messages_that_arrive_after_the_stop_are_returned() throws IOException {
    leases.stop(0);
    receive("late");
    assertNull(leases.start(0));
    assertEquals(new Update(Step.RETURN, List.of("late")), leases.update(0));
  }
}
