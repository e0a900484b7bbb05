package io.mq.node.main;

import io.mq.node.replica.identity.Bootstrap;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tries every order in which the nodes can start after their disks were lost. */
final class LostDisksSoak extends LostDisksFixture {

  @ParameterizedTest(name = "{0} emptied, started in the order {1}")
  @MethodSource("matrix")
  void no_order_of_starts_loses_a_message(List<Role> emptied, List<Role> order) throws Exception {
    lose(Bootstrap.ALL, emptied, order);
  }

  /** An order without the leader leaves it running. */
  static Stream<Arguments> matrix() {
    List<List<Role>> orders = new ArrayList<>();
    for (List<Role> two :
        List.of(List.of(Role.HOLDER, Role.LAGGARD), List.of(Role.LAGGARD, Role.HOLDER))) {
      orders.add(two);
      for (int place = 0; place <= two.size(); place++) {
        List<Role> three = new ArrayList<>(two);
        three.add(place, Role.LEADER);
        orders.add(three);
      }
    }
    return Stream.of(List.of(Role.HOLDER), List.of(Role.HOLDER, Role.LAGGARD))
        .flatMap(emptied -> orders.stream().map(order -> Arguments.of(emptied, order)));
  }
}
