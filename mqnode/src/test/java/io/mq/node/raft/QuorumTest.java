package io.mq.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.shared.id.NodeId;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class QuorumTest {

  @Test
  void clever_arithmetic_agrees_with_a_slow_twin_on_random_inputs() {
    SplittableRandom random = new SplittableRandom(1);
    for (int run = 0; run < 50_000; run++) {
      Quorum quorum = new Quorum(voters(random, 1), voters(random, 0));
      SortedMap<NodeId, Long> reached = new TreeMap<>();
      SortedSet<NodeId> yes = new TreeSet<>();
      for (int number = 1; number <= 8; number++) {
        NodeId node = new NodeId(number);
        reached.put(node, random.nextLong(6));
        if (random.nextBoolean()) {
          yes.add(node);
        }
      }
      String input = quorum + " " + reached + " yes " + yes;
      assertEquals(slowAgreed(quorum, reached), quorum.agreed(reached::get), input);
      assertEquals(isQuorum(quorum, yes), quorum.has(yes::contains), input);
    }
  }

  @Test
  void nobody_agrees_on_anything_without_voters() {
    Quorum nobody = new Quorum(new TreeSet<>(), new TreeSet<>());
    assertEquals(Long.MIN_VALUE, nobody.agreed(node -> 7));
    assertFalse(nobody.has(node -> true));
  }

  private static SortedSet<NodeId> voters(SplittableRandom random, int min) {
    SortedSet<NodeId> voters = new TreeSet<>();
    int size = random.nextInt(min, 8);
    while (voters.size() < size) {
      voters.add(new NodeId(random.nextInt(1, 9)));
    }
    return voters;
  }

  /** Tries every number from the top and counts heads in both sets. */
  private static long slowAgreed(Quorum quorum, SortedMap<NodeId, Long> reached) {
    for (long number = 5; ; number--) {
      SortedSet<NodeId> there = new TreeSet<>();
      for (var entry : reached.entrySet()) {
        if (entry.getValue() >= number) {
          there.add(entry.getKey());
        }
      }
      if (isQuorum(quorum, there)) {
        return number;
      }
    }
  }

  private static boolean isQuorum(Quorum quorum, SortedSet<NodeId> some) {
    return isMajority(quorum.incoming(), some)
        && (quorum.outgoing().isEmpty() || isMajority(quorum.outgoing(), some));
  }

  private static boolean isMajority(SortedSet<NodeId> voters, SortedSet<NodeId> some) {
    long there = voters.stream().filter(some::contains).count();
    return 2 * there > voters.size();
  }
}
