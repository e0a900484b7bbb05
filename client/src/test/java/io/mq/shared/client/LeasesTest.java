package io.mq.shared.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.mq.shared.client.Lease.Step;
import io.mq.shared.client.Leases.Update;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** What seeds seldom reach: leases that expire, and several consumers in one process. */
class LeasesTest {

  private static final long LEASE = 900;

  private final Semaphore turn = new Semaphore(1);

  private Leases holding(int count, int lostLeases) throws IOException {
    List<MqMessage> messages = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      String json =
          "{'id':%d,'attempt':%d,'receipt':'r%d','message':'m','lostLeases':%d}"
              .formatted(id, lostLeases + 1, id, lostLeases);
      messages.add(new MqMessage(Json.parse(json.replace('\'', '"'))));
    }
    Leases leases = new Leases(2, LEASE, turn);
    leases.add(messages, true, 3, LEASE, 0);
    return leases;
  }

  private static void confirm(Leases leases, Update update, long now) {
    assertEquals(0, leases.updated(update, Set.of(), now, now));
  }

  @Test
  void a_message_whose_lease_may_have_ended_starts_only_if_it_was_renewed() throws IOException {
    Leases leases = holding(2, 0);

    assertNull(leases.start(LEASE));
    assertEquals(1, leases.updated(leases.renewal(LEASE), Set.of("r1"), LEASE, LEASE));

    assertEquals(2, leases.start(LEASE).message.id());
  }

  @Test
  void a_process_tries_one_suspect_at_a_time_however_long_it_takes() throws IOException {
    Leases one = holding(2, 2);
    Leases other = holding(1, 2);
    assertNull(one.start(0));
    confirm(one, one.report(), 0);
    Lease suspect = one.start(0);
    assertNotNull(suspect);

    long later = 5 * LEASE;
    for (Leases each : List.of(one, other)) {
      confirm(each, each.renewal(later), later);
      assertNull(each.start(later));
      assertNull(each.report());
    }
    one.succeeded(suspect, later);
    confirm(one, one.acknowledgement(), later);

    assertNull(other.start(later));
    assertEquals(Step.ANNOUNCE, other.report().step());
  }
}
