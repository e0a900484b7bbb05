package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Eligibility;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Input;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ElectionLogTest {

  @Test
  void a_node_that_is_cut_off_repeats_its_lines_once_a_minute() {
    List<NodeId> ids = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    Restored disk =
        new Restored(
            new HardState(Term.ZERO, Optional.empty()),
            SnapshotPoint.initial(Configuration.of(ids)),
            List.of());
    RaftCore core =
        new RaftCore(
            ids.getFirst(),
            RaftSettings.DEFAULT,
            disk,
            new Random(1),
            Rules.SOUND,
            Eligibility.ALL);
    List<String> lines = new ArrayList<>();
    int tickMillis = RaftSettings.DEFAULT.tickMillis();
    ElectionLog log = new ElectionLog(core, event -> lines.add(event.describe()), tickMillis);

    for (int tick = 0; tick < 90_000 / tickMillis; tick++) {
      log.stepped(core.step(new Input.Tick()).notes(), tick);
    }

    String asks = "asks for pre-votes for t1";
    String waits = "has no majority for t1 yet: no pre-votes from others";
    assertEquals(List.of(asks, waits, waits, asks), lines);
  }
}
