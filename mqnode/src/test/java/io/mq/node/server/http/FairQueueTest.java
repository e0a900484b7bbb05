package io.mq.node.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FairQueueTest {

  private final List<String> served = new ArrayList<>();
  private final ArrayDeque<FairQueue.Ticket> holders = new ArrayDeque<>();
  private FairQueue queue = new FairQueue(4, 100, Duration.ofDays(1));

  private FairQueue.Ticket enter(String client, String kind, long amount) {
    FairQueue.Ticket ticket = queue.enter(client, kind, amount);
    var _ =
        ticket
            .admitted()
            .thenRun(() -> {
              served.add(client + " " + kind);
              holders.add(ticket);
            });
    return ticket;
  }

  private void flood(String client, String kind, int count) {
    IntStream.range(0, count).forEach(_ -> enter(client, kind, 1));
  }

  private void finishAll() {
    while (!holders.isEmpty()) {
      holders.remove().release();
    }
  }

  @Test
  void a_flood_gets_half_and_the_next_flow_starts_at_once() {
    flood("a", "send", 30);
    enter("a", "receive", 1);
    assertEquals(List.of("a send", "a send", "a receive"), served);
    finishAll();
    assertEquals(31, served.size());
  }

  @Test
  void a_client_with_many_flows_gets_no_more_turns_than_another() {
    IntStream.range(0, 40).forEach(number -> enter("a", "queue " + number, 1));
    enter("b", "send", 1);
    finishAll();
    assertEquals(5, served.indexOf("b send"));
  }

  @Test
  void a_full_line_refuses_the_flood_and_still_takes_others() {
    enter("c", "huge", 9);
    flood("a", "send", 50);
    assertTrue(assertThrows(ApiException.class, () -> enter("a", "send", 1)).isThrottled());
    enter("a", "receive", 1);
    flood("b", "send", 10);
    finishAll();
    assertEquals(62, served.size());
  }

  @Test
  void the_line_is_bounded_however_many_flows_there_are() {
    IntStream.range(0, 104).forEach(number -> enter("client " + number, "send", 1));
    assertThrows(ApiException.class, () -> enter("one more", "send", 1));
  }

  @Test
  void a_request_that_has_waited_too_long_is_throttled_and_holds_nothing() {
    queue = new FairQueue(4, 100, Duration.ZERO);
    FairQueue.Ticket first = enter("a", "huge", 4);
    FairQueue.Ticket late = enter("a", "huge", 4);
    first.release();
    first.release();
    late.release();
    assertTrue(late.admitted().isCompletedExceptionally());
    flood("b", "send", 9);
    assertEquals(List.of("a huge", "b send", "b send"), served);
  }
}
