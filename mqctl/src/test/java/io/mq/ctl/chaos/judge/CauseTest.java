package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.store.RunFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When two runs have failed alike. */
class CauseTest {

  private static final List<String> PIECES =
      List.of(
          "NOT BACK|TEST FAILS|HANGS|doubt|web|a node| EXITS| with 7| with 07|: |: | LOGS A BUG"
              .concat("|ASSERTION FAILS| [after |]| |got 2")
              .split("\\|"));

  @TempDir private Path folder;

  private static boolean areAlike(String one, String other) {
    return Cause.parse(one).withoutNumbers().isLike(Cause.parse(other).withoutNumbers());
  }

  @Test
  void any_saved_line_is_read_back_to_the_letter_and_is_like_itself() {
    Random dice = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      String line =
          dice.ints(dice.nextInt(1, 7), 0, PIECES.size())
              .mapToObj(PIECES::get)
              .collect(Collectors.joining());

      assertEquals(line, Cause.parse(line).line());
      assertTrue(areAlike(line, line), line);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TEST FAILS: 3 are gone | TEST FAILS: 17 are gone | true
          TEST FAILS: 3 are gone | doubt: 3 are gone | true
          STALE READ | LOST WRITE | true
          TEST FAILS: 3 are gone | TEST FAILS: KeyError: id | false
          TEST FAILS: check | HANGS: check | false
          NOT BACK: refused | NOT BACK: refused [after KeyError in a.py] | false
          web EXITS with 1: no disk | db EXITS with 1: no disk | false
          STALE READ | DUPLICATE | false
          """)
  void numbers_and_labels_do_not_tell_failures_apart_but_words_do(
      String one, String other, boolean expected) {
    assertEquals(expected, areAlike(one, other));
    assertEquals(expected, areAlike(other, one));
  }

  @Test
  void long_messages_differ_by_the_assertion_at_their_end() {
    String start = "TEST FAILS: " + "word ".repeat(40) + "[in test_shop.py, assert ";

    assertFalse(areAlike(start + "paid]", start + "shipped]"));
  }

  @Test
  void each_recorded_violation_has_something_that_a_smaller_schedule_must_break_again()
      throws IOException {
    for (String name :
        List.of("exit-for-good", "stale-address", "stale-read", "test-hangs-asking")) {
      assertEquals(
          List.of(true, false),
          List.of(
              Cause.overlap(broken(name), broken(name)),
              Cause.overlap(broken(name), broken("unsynced-file"))),
          name);
    }
    assertEquals(List.of(), broken("linearizable"));
  }

  private List<Cause> broken(String name) throws IOException {
    Path run = Files.createTempDirectory(folder, name);
    RecordedRuns.unpack(name, run);
    return Causes.broken(RunResult.judge(new RunFolder(run)).verdict());
  }
}
