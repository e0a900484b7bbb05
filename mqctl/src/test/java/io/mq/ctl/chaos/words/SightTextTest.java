package io.mq.ctl.chaos.words;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.Situation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SightTextTest {

  private static Cued.Stormed storm(Sight.Count... counts) {
    return new Cued.Stormed(
        0, Situation.RANDOM, 1, 1, 1, Optional.of(List.of(counts)), Optional.empty());
  }

  @Test
  void storms_add_up_and_what_never_came_says_what_it_needs() {
    assertEquals(
        List.of(
            "Situations that the storms reached: an installed snapshot (5).",
            "Not reached, although the random storm can: a torn write.",
            "No key was deleted: let your client answer delete."),
        SightText.lines(
            List.of(
                storm(
                    new Sight.Count(Sight.INSTALLED_SNAPSHOT, 2, true),
                    new Sight.Count(Sight.TORN_WRITE, 0, true)),
                storm(
                    new Sight.Count(Sight.INSTALLED_SNAPSHOT, 3, true),
                    new Sight.Count(Sight.DELETED_KEY, 0, false)))));
  }

  @ParameterizedTest
  @EnumSource
  void a_situation_that_never_came_is_named_and_never_called_reached(Sight sight) {
    for (boolean isPossible : List.of(true, false)) {
      List<String> lines = SightText.lines(List.of(storm(new Sight.Count(sight, 0, isPossible))));

      assertEquals(1, lines.size());
      assertFalse(lines.getFirst().startsWith("Situations"), lines::toString);
    }
  }

  @Test
  void a_named_storm_does_not_list_what_it_never_aims_at() {
    Optional<List<Sight.Count>> none =
        Optional.of(List.of(new Sight.Count(Sight.TORN_WRITE, 0, false)));

    assertEquals(
        List.of(),
        SightText.lines(
            List.of(new Cued.Stormed(0, Situation.CUT_LEADER, 1, 1, 1, none, Optional.empty()))));
  }

  @Test
  void nothing_is_claimed_of_the_storms_of_a_release_that_counted_none() {
    assertEquals(
        List.of(), SightText.lines(List.of(new Cued.Stormed(0, Situation.RANDOM, 1, 1, 1))));
  }
}
