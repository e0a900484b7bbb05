package io.mq.ctl.cluster.change;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.change.PodMembership.Occupant;
import io.mq.shared.id.NodeId;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which volumes a change of members may delete. The members are n1 and n4. */
class PodMembershipTest {

  private static boolean mayDelete(Occupant occupant, boolean wasVacated) {
    return PodMembership.isDisposable(
        occupant, wasVacated, "ours", new TreeMap<>(Map.of(0, new NodeId(1), 1, new NodeId(4))));
  }

  @Test
  void an_empty_volume_and_that_of_a_former_member_may_go() {
    assertTrue(mayDelete(new Occupant.Empty("v"), false));
    assertTrue(mayDelete(new Occupant.Node("ours", new NodeId(2)), false));
  }

  @Test
  void the_data_of_a_member_or_of_another_cluster_stays_in_whichever_pod_it_is() {
    assertFalse(mayDelete(new Occupant.Node("ours", new NodeId(4)), true));
    assertFalse(mayDelete(new Occupant.Node("theirs", new NodeId(2)), true));
  }

  @Test
  void a_silent_pod_loses_its_volume_only_if_its_member_has_just_been_removed() {
    assertFalse(mayDelete(new Occupant.Unknown("is starting"), false));
    assertTrue(mayDelete(new Occupant.Unknown("is starting"), true));
  }
}
