package io.mq.ctl.os.point;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What the runs teach about the names of files. */
class FileKindsTest {

  private final Points points = new Points();
  private final FileKinds kinds = points.kinds();

  @Test
  void hexadecimal_letters_are_a_number_where_a_number_has_been() {
    assertEquals("snap/db", kinds.of("snap/db"));
    assertEquals("log.#", kinds.of("log.a9"));
    assertEquals("snap/#", kinds.of("snap/17"));

    assertEquals("log.#", kinds.of("log.ab"));
    assertEquals("log.tmp", kinds.of("log.tmp"));
    assertEquals("other/log.ab", kinds.of("other/log.ab"));
    assertEquals("snap/db", kinds.of("snap/db"));
  }

  @Test
  void names_that_come_once_and_go_are_random_and_their_first_counts_are_corrected() {
    points.count();
    for (String name : List.of("tmpqwhzkd", "tmpmbvxra", "tmpzjeuoi")) {
      var _ =
          points.reach(
              "n1", Point.named("sync " + kinds.of("spool/" + name + ".part") + " after write"));
      kinds.removed("spool/" + name + ".part");
    }

    assertEquals("spool/tmp#.part", kinds.of("spool/tmplyncts.part"));
    assertEquals(
        List.of("sync spool/tmp#.part after write"),
        points.report().counts().stream().map(it -> it.point().name()).distinct().toList());
  }

  @Test
  void names_that_come_again_or_stay_keep_their_letters() {
    for (String name : List.of("users.tmp", "users.tmp", "items.tmp", "items.tmp", "carts.tmp")) {
      assertEquals(name, kinds.of(name));
      kinds.removed(name);
    }

    assertEquals("sales.tmp", kinds.of("sales.tmp"));
    assertEquals(".", kinds.of(""));
  }
}
