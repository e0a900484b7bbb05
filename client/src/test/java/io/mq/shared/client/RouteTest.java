package io.mq.shared.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class RouteTest {

  @Test
  void calls_that_fail_at_one_node_together_all_go_on_to_the_next() {
    Route route = new Route(List.of("dead", "second", "third"), ClientSettings.DEFAULT);

    for (int call = 0; call < 3; call++) {
      route.leave("dead");
    }

    assertEquals("second", route.target());
  }
}
