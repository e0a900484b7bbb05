package io.mq.shared.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.shared.json.Yaml;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Files mean what they do to readers of YAML 1.1, and a text that mq writes comes back the same.
 */
class YamlValuesTest {

  private static final List<String> PARTS =
      List.of(
          "0 1 9 _ . - e x : ~ yes No null true ' \" # & * \\ ü 😀 \t \n \r \u001b \u007f \ufeff \u0085 \u2028 \u2029"
              .split(" "));

  private static Object read(String yaml) throws ConfigException {
    ConfigValue document = ConfigParser.parse(yaml, false, true).orElseThrow();
    return ((ConfigValue) ((Map<?, ?>) document.value()).get("k")).value();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          yes    | Boolean true
          Off    | Boolean false
          'yes'  | String yes
          n      | String n
          10_000 | Long 10000
          0x1f   | Long 31
          0755   | Long 493
          089    | String 089
          1e3    | Double 1000.0
          1:30   | String 1:30
          ~      | null
          """)
  void an_unquoted_value_has_the_type_of_yaml_1_1(String written, String expected)
      throws Exception {
    Object value = read("k: " + written);

    assertEquals(expected, value == null ? "null" : value.getClass().getSimpleName() + " " + value);
  }

  @ParameterizedTest
  @CsvSource({"1:30", "12:30:45.5", "2027-01-09", "2027-01-09T01:00:00Z", "2027-01-09 01:00:00"})
  void a_text_that_yaml_1_1_takes_for_a_time_is_quoted(String text) {
    assertEquals("k: \"" + text + "\"\n", Yaml.write(Map.of("k", text)));
  }

  @Test
  void a_dash_in_brackets_is_text_and_a_block_gains_no_line_feed() throws Exception {
    assertEquals("-", ((ConfigValue) ((List<?>) read("k: [cat, -]")).getLast()).value());
    assertEquals("hi", read("k: |\n  hi"));
  }

  @Test
  void each_text_is_read_as_it_was_written_and_no_reader_finds_other_lines_in_it()
      throws Exception {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      StringBuilder text = new StringBuilder();
      for (int part = random.nextInt(5); part > 0; part--) {
        text.append(random.nextInt(8) == 0 ? " " : PARTS.get(random.nextInt(PARTS.size())));
      }

      String yaml = Yaml.write(Map.of("k", text.toString()));

      assertEquals(text.toString(), read(yaml), yaml);
      assertFalse(yaml.matches("(?s).*[\\r\\x7f\\ufeff\\x85\\u2028\\u2029].*"), yaml);
    }
  }
}
