package io.mq.ctl.cluster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.config.ConfigException;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class LogPatternTest {

  private static List<String> read(String value) throws ConfigException {
    return new ClusterFileReader(_ -> {})
        .parse("nodes: 1\ncommand: server\nfail_on_log: " + value, false)
        .description()
        .get(Fields.FAIL_ON_LOG);
  }

  private static void assertRefused(String value, String advice) {
    String message = assertThrows(ConfigException.class, () -> read(value)).getMessage();
    assertTrue(message.contains("fail_on_log") && message.contains(advice), message);
  }

  @Test
  void a_file_names_one_pattern_or_several() throws ConfigException {
    assertEquals(List.of("^panic: "), read("'^panic: '"));
    assertEquals(List.of("a\\d", "b"), read("['a\\d', b]"));
  }

  @Test
  void a_wrong_pattern_is_refused_with_the_reason() {
    assertRefused("'assert('", "Unclosed group");
    assertRefused("'panic|'", "nor every line");
    assertRefused("'.'", "nor every line");
    assertRefused("[{panic: x}]", "in quotes");
    assertRefused("\"a\\nb\"", "without a line break");
    assertRefused("x".repeat(501), "at most 500 characters");
    assertRefused("[" + "x,".repeat(20) + "x]", "at most 20 patterns");
  }

  @Test
  void a_pattern_that_backtracks_without_end_gives_up() {
    String line = "a".repeat(3_000);

    assertThrows(LogPattern.TooSlowException.class, () -> new LogPattern("(.*a){20}b").find(line));
    assertEquals(OptionalInt.empty(), new LogPattern(".*panic.*").find(line.repeat(100)));
  }

  @Test
  void the_cut_of_a_long_line_is_not_its_end() {
    String start = "x".repeat(LogPattern.MAX_LINE_CHARS - 3) + "bug";

    assertTrue(new LogPattern("bug$").find(start).isPresent());
    assertTrue(new LogPattern("bug$").find(start + "fix").isEmpty());
    assertTrue(new LogPattern("bug\\b").find(start + "fix").isEmpty());
  }
}
