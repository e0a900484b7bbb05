package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.PointId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The text of an attempt is all that the files of a search have of it, in each release. */
class AttemptIdTest {

  @Test
  void each_attempt_of_any_plan_is_read_back_from_its_text() {
    Set<Class<?>> places = new HashSet<>();
    for (Model model : Models.all()) {
      SimulatedSearch search = Stories.search(model, "", "").call(1);
      search
          .progress()
          .plan()
          .attempts()
          .map(Attempt::key)
          .forEach(key -> {
            assertEquals(key, AttemptId.parse(key.toString()));
            places.add(key.place().getClass());
          });
    }
    assertEquals(Set.of(Place.class.getPermittedSubclasses()), places);
  }

  @Test
  void so_is_an_attempt_at_a_point_whose_name_looks_like_a_part_of_that_text() {
    List<String> parts =
        List.of("a", " ", ":", "|", "|2", "|kill", "|pool", ", ", "long ", "storm random");
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      String name =
          random
              .ints(random.nextInt(5), 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining("", "write ", ""));
      PointId point =
          new PointId(
              random.nextBoolean() ? "" : "db", name, drawn(PointId.Stage.values(), random));
      AttemptId key =
          new AttemptId(
              new Place.AtPoint(point, drawn(Outage.values(), random)),
              random.nextBoolean()
                  ? Optional.empty()
                  : Optional.of(drawn(DiskError.values(), random)),
              random.nextBoolean(),
              random.nextInt(1, 4));

      assertEquals(key, AttemptId.parse(key.toString()));
    }
  }

  private static <T> T drawn(T[] values, Random random) {
    return values[random.nextInt(values.length)];
  }
}
