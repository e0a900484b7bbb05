package io.mq.node.main;

import org.junit.jupiter.api.Test;

/** So many clients are told in time only on an idle machine. */
final class LongPollingSoak extends LongPollingFixture {

  @Test
  void given_thousands_of_waiting_clients_then_a_node_tells_all_in_the_time_it_has_to_stop()
      throws Exception {
    stopWithWaitingClients(2_000);
  }
}
