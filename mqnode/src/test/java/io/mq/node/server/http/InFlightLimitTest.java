package io.mq.node.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.wire.ErrorCode;
import org.junit.jupiter.api.Test;

final class InFlightLimitTest {

  @Test
  void requests_above_the_limit_are_rejected() throws Exception {
    InFlightLimit limit = new InFlightLimit(2);
    limit.acquire();
    limit.acquire();
    assertEquals(ErrorCode.BUSY, refusal(limit));

    limit.release();

    limit.acquire();
  }

  @Test
  void a_stopping_node_rejects_new_requests_and_waits_for_the_others() throws Exception {
    InFlightLimit limit = new InFlightLimit(2);
    limit.acquire();

    assertFalse(limit.drain(1));
    assertEquals(ErrorCode.STOPPING, refusal(limit));
    limit.release();

    assertTrue(limit.drain(1));
    assertEquals(ErrorCode.STOPPING, refusal(limit));
  }

  private static ErrorCode refusal(InFlightLimit limit) {
    return assertThrows(ApiException.class, limit::acquire).code();
  }
}
