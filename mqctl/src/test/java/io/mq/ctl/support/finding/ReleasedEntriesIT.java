package io.mq.ctl.support.finding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.point.StableText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The entry that a release has printed for a failure still accepts it.
 *
 * <p>Each line of the recording has a failure, and what {@code StableText.ofFailure} made of it in
 * 0.8.0 and in 0.9.0. The failures come from the runs in {@code src/test/runs}, and from usual
 * messages that were filled with numbers of all kinds. A release that masks differently adds a
 * column.
 */
class ReleasedEntriesIT {

  private static boolean accepts(String place, String written, String label, String failure) {
    return new AcceptedEntry(1, "search", place, List.of(written), "known")
        .covers("db:kill", label + ": " + StableText.ofFailure(failure));
  }

  @ParameterizedTest
  @CsvSource({
    "db:kill, NOT BACK, NOT BACK",
    "db:kill, TEST FAILS, doubt",
    "any trial, doubt, TEST FAILS"
  })
  void each_recorded_entry_accepts_its_failure(String place, String then, String now)
      throws IOException {
    List<String> lines;
    try (InputStream in =
        new GZIPInputStream(Files.newInputStream(Path.of("src/test/releases/failures.tsv.gz")))) {
      lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
    List<String> refused = new ArrayList<>();
    for (String line : lines) {
      String[] forms = line.split("\t");
      Stream.of(forms)
          .skip(1)
          .filter(words -> !accepts(place, then + ": " + words, now, forms[0]))
          .forEach(words -> refused.add(words + " <- " + forms[0]));
    }

    assertTrue(lines.size() > 2_000);
    assertEquals("", String.join("\n", refused));
  }

  @ParameterizedTest
  @CsvSource({
    "got 5, got 6",
    "got 5, got 3.14159",
    "order # 2 != 1, order 3fa94c07 3 != 1",
    "id == 7: got 0, id == 7: got 2"
  })
  void an_old_entry_accepts_no_other_value(String words, String failure) {
    assertFalse(accepts("db:kill", "TEST FAILS: " + words, "TEST FAILS", failure));
  }
}
