package io.mq.ctl.cli.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cli.output.Style;
import java.time.LocalDate;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogLinesTest {

  private static final Style PIPE = new Style(false, false);
  private static final Style TERMINAL = new Style(false, true, () -> 40);

  private static String shown(String text, Style style) {
    return LogLines.forPeople(
        new MergedLogs.Entry("n1", text, ""), Set.of("n1", "n2"), style, LocalDate.of(2027, 1, 3));
  }

  @Test
  void a_pipe_gets_the_prefix_of_the_node_on_each_line() {
    String line = "2027-01-03T15:01:45.626Z n1 leader t2";
    assertEquals("n1 | " + line, shown(line, PIPE));
    assertEquals("n1 |   at Main.main", shown("  at Main.main", PIPE));
  }

  @Test
  void a_terminal_gets_lines_that_fit_and_a_date_only_if_it_is_not_todays() {
    assertEquals(
        "15:01:45.626Z n1 lost the connection to\n                 leader n2",
        shown("2027-01-03T15:01:45.626Z n1 lost the connection to leader n2", TERMINAL));
    String old = "2027-01-02T15:01:45.626Z n1 leader t2";
    assertEquals(old, shown(old, TERMINAL));
  }
}
