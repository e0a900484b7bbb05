package io.mq.ctl.chaos.drive.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.tests.Template.Command;
import io.mq.ctl.support.ClusterException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TemplateTest {

  private static Template choose(long seed, String... executables) {
    return Template.choose("t", "x" + String.join("\0x", executables) + "\0", seed);
  }

  private static String names(Template template) {
    return Stream.of(
            template.first().stream(),
            template.drivers().stream(),
            template.anytime().stream(),
            template.last().stream())
        .flatMap(commands -> commands.map(Command::name))
        .collect(Collectors.joining(" "));
  }

  @Test
  void consecutive_seeds_go_through_all_timelines() {
    String[] files =
        "first_a anytime_b parallel_driver_c serial_driver_d singleton_driver_e eventually_f finally_g"
            .split(" ");

    assertEquals(
        Set.of(
            "first_a parallel_driver_c serial_driver_d anytime_b eventually_f",
            "first_a parallel_driver_c serial_driver_d anytime_b finally_g",
            "first_a singleton_driver_e anytime_b eventually_f",
            "first_a singleton_driver_e anytime_b finally_g"),
        LongStream.range(-2, 2)
            .mapToObj(seed -> names(choose(seed, files)))
            .collect(Collectors.toSet()));
    assertEquals(List.of("finally_g", "singleton_driver_e"), choose(1, files).skipped());
  }

  @Test
  void a_run_stays_within_one_of_several_templates() {
    String[] files = {"a/anytime_x", "b/first_y", "b/serial_driver_z", "helper_lib/anytime_no"};

    assertEquals("a/anytime_x", names(choose(1, files)));
    assertEquals("b/first_y b/serial_driver_z", names(choose(2, files)));
    assertEquals("a/anytime_x", names(choose(3, files)));
    assertEquals("anytime_x", names(choose(2, "anytime_x", "lib/anytime_no")));
  }

  @Test
  void a_template_that_cannot_run_as_written_is_refused() {
    String withoutDriver =
        assertThrows(ClusterException.class, () -> choose(1, "first_a", "finally_b")).getMessage();
    String withoutPermission =
        assertThrows(
                ClusterException.class, () -> Template.choose("t", "xanytime_a\0 finally_b\0", 1))
            .getMessage();

    assertTrue(withoutDriver.contains("has no executable"), withoutDriver);
    assertTrue(withoutPermission.contains("finally_b in t is not executable"), withoutPermission);
  }
}
