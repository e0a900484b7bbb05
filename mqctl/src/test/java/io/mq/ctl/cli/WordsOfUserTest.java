package io.mq.ctl.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A word that only resembles options is refused by its name, and never ends in the help. */
class WordsOfUserTest extends CommandLineFixture {

  private static final List<String> SHORT_FLAGS = List.of("-h", "-q", "-v", "-y");

  @ParameterizedTest
  @CsvSource({"put t", "put t first", "topic create a", "user add a", "exec n1 ls", "cluster use"})
  void a_word_that_begins_like_flags_is_refused(String command) {
    Random random = new Random(command.hashCode());
    List<String> words = new ArrayList<>(List.of("-hello", "-h is help", "-very", "-qh"));
    for (String flag : SHORT_FLAGS) {
      words.add(flag + (char) ('a' + random.nextInt(5)) + random.nextInt(100));
    }

    for (String word : words) {
      List<String> line = new ArrayList<>(List.of(command.split(" ")));
      line.add(word);
      assertEquals(2, mqctl(line.toArray(String[]::new)), line.toString());
      assertTrue(err.toString().contains("no option " + word), line + ": " + err);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "put t -h",
    "put t first --help",
    "exec n1 df -h",
    "exec n1 grep -v x",
    "chaos crash --data . rm -v x"
  })
  void a_flag_that_may_be_a_message_or_belong_to_a_program_is_refused(String line) {
    assertEquals(2, mqctl(line.split(" ")), out.toString());
    assertTrue(err.toString().contains("put -- before"), err.toString());
  }

  @Test
  void help_and_joined_options_still_work() {
    for (String line :
        List.of("put -h", "topic create a --help", "exec n1 -h", "version -qojson")) {
      assertEquals(0, mqctl(line.split(" ")), line + ": " + err);
    }
  }
}
