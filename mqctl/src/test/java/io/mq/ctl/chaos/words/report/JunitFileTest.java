package io.mq.ctl.chaos.words.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.chaos.words.report.JunitFile.Outcome;
import io.mq.ctl.support.ClusterException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JunitFileTest {

  @TempDir Path folder;

  @Test
  void only_ok_is_a_pass() throws Exception {
    Path path = folder.resolve("new/folder/junit.xml");
    JunitFile file = JunitFile.create(path, "suite");
    for (Outcome outcome : Outcome.values()) {
      file.add(verdict(outcome, "why"));
    }
    file.finish();

    assertEquals(
        List.of(
            "pass",
            "failure VIOLATION",
            "error UNDECIDED",
            "skipped SKIPPED",
            "skipped ACCEPTED",
            "error ERROR"),
        JunitXml.results(path));
    try (Stream<Path> files = Files.list(path.getParent())) {
      assertEquals(List.of(path), files.toList());
    }
  }

  @Test
  void a_command_that_is_killed_leaves_neither_a_pass_nor_the_results_of_an_earlier_one()
      throws Exception {
    Path path = folder.resolve("junit.xml");
    JunitFile earlier = JunitFile.create(path, "suite");
    earlier.add(verdict(Outcome.OK, "fine"));
    earlier.finish();

    JunitFile killed = JunitFile.create(path, "suite");
    assertEquals(List.of("error ERROR"), JunitXml.results(path));

    killed.add(verdict(Outcome.OK, "fine"));
    assertEquals(List.of("pass", "error ERROR"), JunitXml.results(path));
  }

  @Test
  void any_text_stays_text() throws Exception {
    Path path = folder.resolve("junit.xml");
    String markup = "</failure>]]><!-- &amp; \"é' \ud83d\ude00";
    String illegal = "\u0000\u001b\ud800 \uffff";
    JunitFile file = JunitFile.create(path, markup + illegal);
    file.add(
        new Case(
            markup + illegal, Outcome.VIOLATION, markup + illegal, List.of(markup), Duration.ZERO));
    file.finish();

    String shown = markup + "\\u0000\\u001b\\ud800 \\uffff";
    assertEquals(
        List.of(new JunitXml(shown, "failure VIOLATION", shown, shown + "\n" + markup)),
        JunitXml.read(path));
  }

  @Test
  void long_texts_lose_their_middle_and_many_passes_leave_room_for_a_failure() throws Exception {
    Path path = folder.resolve("junit.xml");
    String flood = "first " + "\ud83d\ude00\u0007".repeat(20_000) + " last";
    JunitFile file = JunitFile.create(path, "suite");
    for (int i = 0; i < 100; i++) {
      file.add(verdict(Outcome.OK, "fine"));
    }
    for (int i = 0; i < 100; i++) {
      file.add(verdict(Outcome.OK, "x".repeat(JunitFile.MAX_DETAILS)));
    }
    file.add(verdict(Outcome.VIOLATION, flood));
    file.finish();

    JunitXml failure = JunitXml.read(path).getLast();
    assertTrue(failure.message().matches("first .* \\[...] .* last"), failure.message());
    assertTrue(failure.message().length() <= JunitFile.MAX_MESSAGE);
    assertTrue(failure.text().endsWith(" last\nreport: here"));
    assertTrue(failure.text().length() <= JunitFile.MAX_DETAILS);
    assertTrue(Files.size(path) < JunitFile.MAX_ALL_DETAILS * 1.1);
  }

  @Test
  void other_files_folders_and_links_are_not_replaced() throws Exception {
    Path history = Files.writeString(folder.resolve("history.jsonl"), "{\"a\":\"<testsuite\"}");
    Path empty = Files.createFile(folder.resolve("empty"));
    Path link = Files.createSymbolicLink(folder.resolve("link.xml"), empty);

    for (Path path : List.of(history, link, folder, history.resolve("junit.xml"))) {
      assertThrows(ClusterException.class, () -> JunitFile.create(path, "suite"), path.toString());
    }
    assertEquals("{\"a\":\"<testsuite\"}", Files.readString(history));
    assertTrue(Files.isSymbolicLink(link));
  }

  private static Case verdict(Outcome outcome, String message) {
    return new Case("name", outcome, message, List.of("report: here"), Duration.ofSeconds(1));
  }
}
