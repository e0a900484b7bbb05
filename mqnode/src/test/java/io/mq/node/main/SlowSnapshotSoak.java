package io.mq.node.main;

import io.mq.shared.config.NodeTiming;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses election timeouts that only an idle machine keeps. */
final class SlowSnapshotSoak extends SlowSnapshotFixture {

  @ParameterizedTest(name = "a bandwidth for {0}")
  @ValueSource(strings = {"'append','append-reply','snapshot','snapshot-reply'", "'snapshot'"})
  void a_slow_snapshot_does_not_delay_heartbeats(String types) throws Exception {
    sendSlowly(types, new NodeTiming(5, 50, 1_000, 2_000));
  }
}
