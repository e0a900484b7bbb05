package io.mq.ctl.chaos.drive.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.LogEvents;
import io.mq.ctl.chaos.store.EvidenceFile;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BugWatchTest {

  private static final NodeId N1 = new NodeId(1);

  @TempDir Path folder;

  private Evidence watch(String earlier, String text, String... patterns) throws IOException {
    RunFolder run = new RunFolder(Files.createTempDirectory(folder, "run"));
    NodeLog log = new NodeLog(Files.writeString(folder.resolve("log"), earlier + text));
    Map<NodeId, Long> starts = Map.of(N1, (long) earlier.length());
    try (EvidenceLog evidence = new EvidenceLog(run)) {
      new BugWatch(List.of(patterns), () -> Map.of(N1, log), starts, RunClock.startNow(), evidence)
          .close();
    }
    return EvidenceFile.read(run);
  }

  private static List<String> words(Evidence evidence) {
    return evidence.all(LogEvents.BugLine.class).stream().map(LogEvents.BugLine::words).toList();
  }

  @Test
  void one_line_in_a_flood_is_found_in_spite_of_its_colours() throws IOException {
    String flood = "served a request\n".repeat(40_000);
    String bug = "12:00 \u001b[31mpanic\u001b[0m: index 7\n";

    assertEquals(List.of("panic: index 7"), words(watch("", flood + bug + flood + bug, "panic: ")));
  }

  @Test
  void lines_from_before_the_run_and_those_of_mqctl_do_not_count() throws IOException {
    assertEquals(List.of(), words(watch("panic: old\n", "mqctl: panic: a note\n", "panic: ")));
  }

  @Test
  void the_rest_of_an_overlong_line_is_not_taken_for_a_line_of_its_own() throws IOException {
    String text = "x".repeat(256 * 1024) + "panic: quoted\npanic: real\n";

    assertEquals(List.of("panic: real"), words(watch("", text, "^panic: ")));
  }

  @Test
  void a_pattern_that_is_too_slow_is_recorded_and_the_others_go_on() throws IOException {
    Evidence evidence =
        watch("", ("a".repeat(200) + "\n").repeat(9) + "bug\n", "(.*a){20}b", "bug");

    assertEquals(List.of("bug"), words(evidence));
    assertEquals(
        List.of(Optional.of("(.*a){20}b")),
        evidence.all(LogEvents.UnmatchedLines.class).stream()
            .map(LogEvents.UnmatchedLines::pattern)
            .toList());
  }
}
