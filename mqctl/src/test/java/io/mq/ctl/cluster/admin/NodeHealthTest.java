package io.mq.ctl.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeHealthTest {

  private static NodeHealth view(String json) throws IOException {
    NodeRecord node = new NodeRecord(new NodeId(1), "127.0.0.1", 1, 2, Optional.empty());
    return new NodeHealth(
        node, Condition.UP, Optional.of(Json.parse(json).as(AdminState.class)), "");
  }

  @Test
  void a_node_that_lost_data_is_repairing() throws IOException {
    NodeHealth node =
        view(
            "{\"node\":\"n1\",\"role\":\"FOLLOWER\",\"term\":5,"
                + "\"damage\":\"the log is damaged in segment-0000000001.log at byte 7\"}");

    assertTrue(node.isRepairing());
    assertEquals("repairing", node.role());
  }

  @Test
  void the_role_is_in_lower_case() throws IOException {
    NodeHealth node = view("{\"node\":\"n1\",\"role\":\"PRE_CANDIDATE\",\"term\":5}");

    assertFalse(node.isRepairing());
    assertEquals("pre-candidate", node.role());
  }
}
