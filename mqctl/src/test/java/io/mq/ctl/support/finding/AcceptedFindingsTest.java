package io.mq.ctl.support.finding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.point.StableText;
import io.mq.shared.config.ConfigException;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AcceptedFindingsTest {

  private static final String FILE =
      """
      # Reviewed by the team.
      - search: redis:failover
        finding: "NOT BACK: timed out after # ms"
        reason: Redis keeps its address.
      - crash: cache.json
        finding: ["kill: is empty", "kill: is missing"]
        reason: >
          The cache
          is rebuilt.
      """;

  private static final FindingKey TIMEOUT = key("redis:failover", "NOT BACK: timed out after # ms");

  @TempDir Path folder;

  private static FindingKey key(String place, String... failures) {
    return new FindingKey(place, List.of(failures));
  }

  private AcceptedFindings read(String text, String command) throws IOException, ConfigException {
    return AcceptedFindings.read(Files.writeString(folder.resolve("a.yaml"), text), command);
  }

  private void assertRefused(String message, String text) {
    assertEquals(
        folder.resolve("a.yaml") + ", " + message,
        assertThrows(ConfigException.class, () -> read(text, "crash")).getMessage());
  }

  @Test
  void an_entry_accepts_one_failure_at_one_place_for_one_command() throws Exception {
    AcceptedFindings search = read(FILE, "search");

    assertEquals(Optional.of("Redis keeps its address."), search.reason(TIMEOUT));
    assertEquals(
        Optional.empty(), search.reason(new FindingKey("db:failover", TIMEOUT.failures())));
    assertEquals(Optional.empty(), search.reason(key("redis:failover", "app EXITS")));
    assertEquals(Optional.empty(), search.reason(key("cache.json", "kill: is empty")));
    assertEquals(
        Optional.of("The cache is rebuilt."),
        read(FILE, "crash").reason(key("cache.json", "kill: is empty")));
  }

  @Test
  void an_accepted_stale_read_covers_a_lost_write_but_not_the_other_way_round() throws Exception {
    String entry = "[{search: n1, finding: %s, reason: Known.}]";

    assertEquals(
        Optional.of("Known."),
        read(entry.formatted("STALE READ"), "search").reason(key("n1", "LOST WRITE")));
    assertEquals(
        Optional.empty(),
        read(entry.formatted("LOST WRITE"), "search").reason(key("n1", "STALE READ")));
  }

  @Test
  void a_further_failure_at_the_same_place_is_not_accepted_and_gets_its_own_entry()
      throws Exception {
    FindingKey both = key("redis:failover", TIMEOUT.failures().getFirst(), "charged twice");
    AcceptReview review = read(FILE, "search").review(List.of(List.of(both)), _ -> true);

    assertEquals(List.of(), review.accepted());
    assertEquals(List.of(), review.stale());
    assertEquals(
        List.of("- search: redis:failover", "  finding: charged twice", "  reason: \"\""),
        review.offer(Path.of("out"), true).stream().skip(1).toList());
  }

  @Test
  void a_wildcard_stands_for_one_number_or_one_word() throws Exception {
    AcceptedFindings file =
        read("- {crash: f, finding: 'got # for user-*.', reason: known}", "crash");

    assertTrue(file.reason(key("f", "got 17 for user-kxq.")).isPresent());
    assertEquals(Optional.empty(), file.reason(key("f", "got nothing for user-kxq.")));
    assertEquals(Optional.empty(), file.reason(key("f", "got 17 for user-kxq and lost it.")));
  }

  @Test
  void whatever_a_finding_says_its_printed_entry_accepts_it_once_it_has_a_reason()
      throws Exception {
    List<String> parts =
        List.of(
            "a", "1", "1.10", "null", "~", "no", " ", ": ", " #", "#", "*", "'", "\"", "\\", "\\E",
            "- ", "[", "{", "&", "!", "%", "|", "\n", "\t", "é", "😀", "\u00a0", "\u001b", ".",
            "?");
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      List<String> texts =
          IntStream.range(0, 2 + i % 3)
              .mapToObj(_ ->
                  random
                      .ints(random.nextInt(1, 5), 0, parts.size())
                      .mapToObj(parts::get)
                      .collect(Collectors.joining()))
              .map(text -> FindingKey.oneLine(text).isEmpty() ? "x" : text)
              .toList();
      FindingKey key = new FindingKey(texts.getFirst(), texts.subList(1, texts.size()));
      List<String> offer =
          AcceptedFindings.none("crash")
              .review(List.of(List.of(key)), _ -> true)
              .offer(Path.of("out"), true);
      String pasted = FILE + String.join("\n", offer.subList(1, offer.size()));

      assertThrows(ConfigException.class, () -> read(pasted, "crash"), pasted);
      assertEquals(
          Optional.of("known"),
          read(pasted.replace("reason: \"\"", "reason: known"), "crash").reason(key),
          pasted);
    }
  }

  @Test
  void an_entry_is_stale_only_if_its_place_was_tried() throws Exception {
    AcceptedFindings file = read(FILE, "search");
    String start = "Stale entry: " + file.file() + ", line 2, matches nothing at redis:failover";

    assertEquals(List.of(), file.review(List.of(), _ -> false).notes());
    assertEquals(List.of(), file.review(List.of(List.of(TIMEOUT)), _ -> true).notes());
    assertEquals(
        List.of(start + "; remove it if that is fixed."),
        file.review(List.of(), _ -> true).notes());
    assertEquals(
        List.of(start + ", which now fails in another way."),
        file.review(List.of(List.of(key("redis:failover", "app EXITS"))), _ -> true).notes());
  }

  @Test
  void the_json_lists_what_is_accepted_stale_and_open() throws Exception {
    AcceptedFindings file = read(FILE + "- {search: 'a:kill', finding: x, reason: y}", "search");

    assertEquals(
        """
        {"accepted":[{"place":"redis:failover","finding":["NOT BACK: timed out after # ms"],\
        "reason":"Redis keeps its address."}],\
        "stale_entries":[{"place":"a:kill","finding":["x"],"line":10}],\
        "to_accept":[{"place":"b:kill","finding":["z"],\
        "entry":"- search: b:kill\\n  finding: z\\n  reason: \\"\\"\\n"}]}\
        """,
        Json.write(file.review(List.of(List.of(TIMEOUT, key("b:kill", "z"))), _ -> true).asMap()));
  }

  @Test
  void a_file_may_be_empty_or_come_from_windows() throws Exception {
    for (String empty : List.of("", "# all fixed\n", "---\n", "[]\n")) {
      assertEquals(List.of(), read(empty, "search").entries());
    }
    Path file = folder.resolve("windows.yaml");
    Files.writeString(file, FILE.replace("\n", "\r\n"), StandardCharsets.UTF_16);

    assertTrue(AcceptedFindings.read(file, "search").reason(TIMEOUT).isPresent());
  }

  @Test
  void a_mistake_is_named_with_its_line() {
    assertRefused(
        "line 2: the field reason is missing or empty; say why the finding is acceptable",
        FILE.replace("Redis keeps its address.", "\" \""));
    assertRefused(
        "line 4: unknown field \"reasn\"; did you mean reason?",
        FILE.replace("reason: R", "reasn: R"));
    assertRefused(
        "line 1: an entry needs either the field search or the field crash",
        "- {finding: x, reason: y}");
    assertRefused(
        "line 1: the entry has no finding; copy it from the result",
        "- {crash: f, finding: [], reason: y}");
    assertRefused(
        "line 3: expected a text for finding; put it in quotes",
        "- crash: f\n  finding:\n  - kill: is empty\n  reason: y");
    assertRefused(
        "line 1: the finding has more than 3 stars; name one failure",
        "- {crash: f, finding: '* * * *', reason: y}");
    assertRefused(
        "line 1: expected an entry with the fields search or crash, finding and reason",
        "- redis:failover");
    assertRefused(
        "line 1: expected a list, in which each entry begins with \"- \"; got an object",
        "crash: f\nfinding: x\nreason: y");
    assertRefused(
        "line 12: the file has a second document; move its content into the first",
        FILE + "---\n" + FILE);
    assertRefused(
        "line 4: invalid YAML: found character '\\t(TAB)' that cannot start any token. (Do not use"
            + " \\t(TAB) for indentation)",
        FILE.replace("  reason: R", "\treason: R"));
  }

  @Test
  void a_missing_file_is_a_mistake() {
    Path file = folder.resolve("typo.yaml");

    assertEquals(
        "the file of accepted findings " + file + " does not exist",
        assertThrows(ConfigException.class, () -> AcceptedFindings.read(file, "crash"))
            .getMessage());
  }

  @Test
  void the_words_of_a_failure_keep_statuses_and_compared_values_but_no_ids_or_times() {
    for (String same :
        List.of(
            "expected 1 charge, got 2",
            "assert 500 == 200",
            "expected: <201> but was: <503>",
            "The requested URL returned error: 502",
            "503 Service Unavailable")) {
      assertEquals(same, StableText.ofFailure(same));
    }
    assertEquals(
        "order 17 at http://#/x got # ms, after # ms with # bytes",
        StableText.ofFailure(
            "order 17 at http://10.0.0.2:80/x got 12 ms, after 5001 ms with 0 bytes"));
  }

  private AcceptedFindings accepting(String command, FindingKey... finding) throws Exception {
    return read(
        AcceptedFindings.none(command)
            .review(List.of(List.of(finding)), _ -> true)
            .drafts()
            .replace("\"\"", "known"),
        command);
  }

  @Test
  void one_entry_names_all_places_and_masks_only_what_has_varied() throws Exception {
    AcceptedFindings file =
        accepting(
            "search",
            key("db:kill", "order 17 leaves 1000 cents"),
            key("db:pause", "order 23 leaves 1000 cents"));

    assertEquals(List.of(1, 1), file.entries().stream().map(AcceptedEntry::line).toList());
    assertTrue(file.reason(key("db:pause", "order 99 leaves 1000 cents")).isPresent());
    assertEquals(Optional.empty(), file.reason(key("db:pause", "order 23 leaves 800 cents")));
    assertEquals(Optional.empty(), file.reason(key("db:slow", "order 23 leaves 1000 cents")));
  }

  @Test
  void an_entry_for_a_file_with_a_date_outlasts_midnight() throws Exception {
    AcceptedFindings file = accepting("crash", key("report-2026-12-31.csv", "kill: is empty"));

    assertTrue(file.reason(key("report-2027-01-01.csv", "kill: is empty")).isPresent());
    assertEquals(Optional.empty(), file.reason(key("report-all.csv", "kill: is empty")));
  }

  @Test
  void a_star_stays_in_its_folder_and_two_stars_do_not() throws Exception {
    AcceptedFindings file =
        read("- {crash: ['*.txt', 'src/**/*.py'], finding: x, reason: y}", "crash");

    assertEquals(
        List.of("a.txt", "src/a.py", "src/b/c/a.py"),
        Stream.of("a.txt", "b/a.txt", "a.py", "src/a.py", "src/b/c/a.py")
            .filter(name -> file.reason(key(name, "x")).isPresent())
            .toList());
  }

  @Test
  void a_doubt_in_any_trial_accepts_the_same_words_until_the_test_keeps_failing() throws Exception {
    AcceptedFindings file =
        read("- {search: any trial, finding: 'doubt: expected #, got 0', reason: known}", "search");

    assertTrue(file.reason(key("db:kill", "doubt: expected 1999, got 0")).isPresent());
    assertTrue(file.reason(key("db:kill", "TEST FAILS: expected 1999, got 0")).isPresent());
    assertEquals(Optional.empty(), file.reason(key("db:kill", "TEST FAILS: expected 1999, got 2")));
    assertEquals(Optional.empty(), file.reason(key("db:kill", "NOT BACK: expected 1999, got 0")));
  }

  @ParameterizedTest
  @CsvSource({"db:pause, doubt: got 0", "db:kill, NOT BACK: got 0", "db:kill, doubt: got 2"})
  void a_failure_with_another_place_label_or_number_stays_open(String place, String failure)
      throws Exception {
    AcceptedFindings file =
        read("- {search: 'db:kill', finding: 'doubt: got 0', reason: known}", "search");

    assertEquals(
        List.of(key(place, failure)),
        file.review(List.of(List.of(key(place, failure))), _ -> false).open());
  }

  @Test
  void a_doubt_in_any_trial_accepts_a_proven_failure_only_with_its_exact_values() throws Exception {
    AcceptedFindings file =
        read(
            "- {search: any trial, finding: ['doubt: got #', 'doubt: got 0'], reason: known}",
            "search");

    assertTrue(file.reason(key("db:kill", "doubt: got 2")).isPresent());
    assertTrue(file.reason(key("db:kill", "TEST FAILS: got 0")).isPresent());
    assertEquals(Optional.empty(), file.reason(key("db:kill", "TEST FAILS: got 2")));
  }

  private AcceptedFindings accepting(String finding) throws IOException, ConfigException {
    return read(
        "- {search: 'db:kill', finding: '" + finding.replace("'", "''") + "', reason: Known.}",
        "search");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "org.junit.jupiter.api.Assertions.assertEquals(Assertions.java:#)",
        "at shop.Check.main(Check.java:#)",
        "./smoke.go:# +#",
        "test_pay: /shop/pay_test.go:# +#",
        "--check: Node.js v#",
        "--check: 1 failed in #s",
        "--check: === 2 failed, 1 passed in #s ===",
        "--check: FAILED (failures=1)",
        "--check: exit status 2",
        "--check: Aborted",
        "--read: --read exited with code 1: Node.js v#",
        "--check: note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace",
        "[ 1 tests failed ]",
        "Ran all test suites.",
        "+ expected - actual",
        "name: 'TypeError'",
        "AssertionError"
      })
  void an_entry_that_names_no_cause_is_refused_with_its_replacement(String words) throws Exception {
    AcceptedFindings file = accepting("TEST FAILS: " + words);
    String failure = "TEST FAILS: AssertionError [in check.py:main, assert orders]";
    FindingKey wrong = key("db:kill", failure);

    List<String> notes = file.review(List.of(List.of(wrong)), _ -> true).notes();

    assertEquals(Optional.empty(), file.reason(wrong));
    assertEquals(1, notes.size(), notes.toString());
    assertTrue(notes.getFirst().endsWith("replace it with \"" + failure + "\"."), notes.toString());
  }

  @Test
  void an_entry_with_the_earlier_words_for_an_exit_accepts_only_that_code() throws Exception {
    AcceptedFindings file =
        accepting("kill: --read: --read exited with code 1: loader exited with code 3");

    assertTrue(
        file.reason(key("db:kill", "kill: --read: --read exited with code 1: loader exited with 3"))
            .isPresent());
    assertTrue(
        file.reason(key("db:kill", "kill: --read: --read exited with code 1: loader exited with 4"))
            .isEmpty());
    assertTrue(
        accepting("kill: --check: loader exited with code code 3")
            .reason(key("db:kill", "kill: --check: loader exited with code 3"))
            .isPresent());
  }

  @Test
  void an_entry_with_a_place_accepts_its_message_only_there() throws Exception {
    AcceptedFindings file = accepting("NOT BACK: KeyError: 7 [in shop.py:pay]");

    assertTrue(file.reason(key("db:kill", "NOT BACK: KeyError: 7 [in shop.py:pay]")).isPresent());
    assertTrue(file.reason(key("db:kill", "NOT BACK: KeyError: 7 [in shop.py:ship]")).isEmpty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          KeyError: 7 | KeyError: 7 [in shop.py:pay]
          E assert 150 == 7 | assert 150 == 7 [in test_pay.py]
          [ERROR] PayTest.pays:# expected: <7> | org.opentest4j.AssertionFailedError: expected: <7>
          Expected: 7 | expect(received).toBe(expected) Expected: 7 Received: 150 [in pay.js]
          assertion `left == right` failed: 7 | assertion `left == right` failed: 7 left: 1 right: 2
          """)
  void an_old_entry_that_names_a_cause_accepts_that_and_no_other(String old, String now)
      throws Exception {
    AcceptedFindings file = accepting("NOT BACK: " + old);

    assertTrue(file.reason(key("db:kill", "NOT BACK: " + now)).isPresent());
    assertTrue(file.reason(key("db:kill", "NOT BACK: " + now.replace("7", "75"))).isEmpty());
  }
}
