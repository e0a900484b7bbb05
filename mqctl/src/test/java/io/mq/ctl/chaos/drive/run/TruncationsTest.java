package io.mq.ctl.chaos.drive.run;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.check.raft.RaftState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A result claims only what was observed. */
class TruncationsTest {

  private static RaftState state(int node, List<Long> log) {
    return new RaftState(
        "n" + node,
        "p",
        0,
        0,
        "follower",
        0,
        0,
        0,
        log.size(),
        log.isEmpty() ? 0 : log.getLast(),
        Optional.empty(),
        Optional.empty(),
        true);
  }

  /** A log is the list of the terms of its entries. Nodes lead, append and copy at random. */
  @Test
  void a_log_is_said_to_be_truncated_only_if_it_has_lost_an_entry_that_it_had_reported() {
    int seen = 0;
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      List<List<Long>> logs = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
      List<List<Long>> reported = new ArrayList<>(Collections.nCopies(3, List.of()));
      Truncations truncations = new Truncations();
      int leader = 0;
      long term = 1;
      for (int step = 0; step < 100; step++) {
        int node = random.nextInt(3);
        List<Long> log = logs.get(node);
        switch (random.nextInt(8)) {
          case 0 -> {
            leader = node;
            term++;
          }
          case 1, 2, 3 -> logs.get(leader).add(term);
          case 4 -> {
            List<Long> copy = List.copyOf(logs.get(leader));
            log.clear();
            log.addAll(copy);
          }
          default -> {
            List<Long> before = reported.set(node, List.copyOf(log));
            boolean hasLost =
                log.size() < before.size() || !log.subList(0, before.size()).equals(before);
            // An empty log tells nothing, so the one before it still counts.
            if (log.isEmpty()) {
              reported.set(node, before);
            } else if (truncations.isShownBy(state(node, log))) {
              assertTrue(hasLost, "seed " + seed + ": " + before + " became " + log);
              seen++;
            }
          }
        }
      }
    }
    assertTrue(seen > 100, "only " + seen + " were seen");
  }
}
