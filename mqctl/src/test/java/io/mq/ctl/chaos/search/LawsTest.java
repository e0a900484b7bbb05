package io.mq.ctl.chaos.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Cases;
import io.mq.ctl.chaos.shops.Shop.Bug;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks the laws of docs/reference/verdicts.md on generated shops, whose right verdict is known,
 * and prints the figures. {@code -Dshops.seeds=N} sets the number of seeds.
 */
class LawsTest {

  private static final int SEEDS = Integer.getInteger("shops.seeds", Cases.of(2_000));

  /** What is true of a shop. */
  private enum Truth {
    SOUND,
    BUG_SEEN,
    BUG_SEEN_BY_A_HASTY_TEST,
    BUG_NOT_SEEN,
    TESTS_CACHED;

    static Truth of(JudgedShop judged) {
      if (judged.shop.suite().isCached()) {
        return TESTS_CACHED;
      }
      return switch (judged.sighting) {
        case CLEAR -> BUG_SEEN;
        case HASTY -> BUG_SEEN_BY_A_HASTY_TEST;
        case NONE -> judged.shop.bug() == Bug.NONE ? SOUND : BUG_NOT_SEEN;
      };
    }

    boolean forbids(Status status) {
      return switch (this) {
        case SOUND -> status == Status.VIOLATION;
        case BUG_SEEN -> status == Status.OK;
        case TESTS_CACHED -> status != Status.UNDECIDED;
        case BUG_SEEN_BY_A_HASTY_TEST, BUG_NOT_SEEN -> false;
      };
    }
  }

  @Test
  void no_bug_that_a_test_has_seen_is_ok_and_sound_shops_are_never_convicted_and_seldom_doubted() {
    Map<Truth, Map<Status, Integer>> table = new EnumMap<>(Truth.class);
    List<JudgedShop> wrong = new ArrayList<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      JudgedShop judged = new JudgedShop(seed, 0);
      Truth truth = Truth.of(judged);
      table
          .computeIfAbsent(truth, _ -> new EnumMap<>(Status.class))
          .merge(judged.status, 1, Integer::sum);
      if (truth.forbids(judged.status) && wrong.size() < 5) {
        wrong.add(judged);
      }
    }
    table.forEach((truth, verdicts) -> System.out.println(truth + " " + verdicts));

    assertEquals(List.of(), wrong);
    Map<Status, Integer> sound = table.get(Truth.SOUND);
    assertTrue(sound.get(Status.OK) >= 9 * sound.getOrDefault(Status.UNDECIDED, 0), "" + sound);
  }
}
