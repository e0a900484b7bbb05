package io.mq.node.main;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeapLimiterTest {

  private final List<Long> collectedAtMebibytes = new ArrayList<>();
  private long liveMebibytes = 10;
  private long usedMebibytes;
  private long nowNanos;
  private final HeapLimiter limiter = new HeapLimiter(() -> usedMebibytes << 20, this::collect, 0);

  private void collect() {
    collectedAtMebibytes.add(usedMebibytes);
    usedMebibytes = liveMebibytes;
  }

  private void allocateOneMebibytePerSecond(int seconds) {
    for (int i = 0; i < seconds; i++) {
      usedMebibytes++;
      nowNanos += SECONDS.toNanos(1);
      limiter.check(nowNanos);
    }
  }

  @Test
  void given_no_snapshots_then_garbage_is_still_collected_again_and_again() {
    allocateOneMebibytePerSecond(100);

    assertEquals(List.of(17L, 43L, 43L), collectedAtMebibytes);
  }

  @Test
  void given_many_live_objects_then_the_heap_doubles_between_collections() {
    liveMebibytes = 100;
    usedMebibytes = 100;

    allocateOneMebibytePerSecond(150);

    assertEquals(List.of(101L, 201L), collectedAtMebibytes);
  }

  @Test
  void given_a_recent_snapshot_then_a_collection_waits_for_the_next_one() {
    limiter.snapshotTaken(nowNanos);
    usedMebibytes = 50;
    allocateOneMebibytePerSecond(5);

    limiter.snapshotTaken(nowNanos);

    assertEquals(List.of(55L), collectedAtMebibytes);
  }

  @Test
  void given_a_collection_that_found_a_long_log_then_the_next_snapshot_still_frees_it() {
    liveMebibytes = 60;
    usedMebibytes = 60;
    allocateOneMebibytePerSecond(5);

    limiter.snapshotTaken(nowNanos);

    assertEquals(List.of(61L, 64L), collectedAtMebibytes);
  }

  @Test
  void given_that_snapshots_have_ended_then_a_collection_waits_for_ten_seconds() {
    limiter.snapshotTaken(nowNanos);
    usedMebibytes = 50;

    allocateOneMebibytePerSecond(20);

    assertEquals(List.of(60L), collectedAtMebibytes);
  }
}
