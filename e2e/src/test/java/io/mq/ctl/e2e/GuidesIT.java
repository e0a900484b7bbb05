package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.ManualReader.blocks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Types the commands of the guides on HTTP, users, faults, your own Raft, and courses. */
class GuidesIT {

  /** A command, and what the guide shows below it. */
  private record Step(String command, String shown) {}

  @Test
  void each_command_of_the_http_guide_prints_what_the_guide_shows() throws Exception {
    RequiredProgram.find("curl");
    RequiredProgram.find("python3");
    List<Step> steps = steps("docs/queue/http.md");
    assertTrue(steps.size() > 10, steps.toString());

    try (ManualReader reader = new ManualReader()) {
      for (Step step : steps) {
        String printed = reader.type(step.command());
        assertEquals(withShortReceipts(step.shown()), withShortReceipts(printed), step.command());
      }
      reader.assertNothingChanged();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "docs/operating/security.md, lacks the right manage",
    "docs/reference/faults.md, Blocked n1 <-> n2"
  })
  void the_first_example_of_a_guide_leaves_the_readers_clusters_alone(String page, String expected)
      throws Exception {
    RequiredProgram.find("curl");
    try (ManualReader reader = new ManualReader()) {
      String printed = reader.paste(blocks(page, "sh").getFirst());

      assertTrue(printed.contains(expected), printed);
      reader.assertNothingChanged();
    }
  }

  @Test
  void the_raft_guide_finds_both_bugs_and_does_not_find_them_after_their_fixes() throws Exception {
    String page = "docs/testing/raft.md";
    List<Step> searches = steps(page);
    List<String> diffs = blocks(page, "diff");
    assertEquals(3, searches.size());

    try (Tool mqctl = new Tool()) {
      Files.createSymbolicLink(mqctl.state().resolve("examples"), Tool.root().resolve("examples"));
      String copy = blocks(page, "sh").getFirst();
      Path folder = Path.of(mqctl.shell(mqctl.state(), copy + "pwd").done());

      Ended before = mqctl.shell(folder, searches.getFirst().command());

      assertEquals(4, before.status(), before.toString());
      String logs = before.out().replaceFirst("(?s).*\n  logs: (\\S+).*", "$1");
      String merged = Files.readString(folder.resolve(logs));
      // These two lines come in either order, because a new leader can answer the stale read
      // before mqctl has polled its log again. StoryTest checks the order with its own clock.
      assertTrue(hasLine(merged, "n\\d +\\| term \\d+: became leader"), merged);
      assertTrue(hasLine(merged, "mqctl \\| read .*<- the violation"), merged);

      apply(diffs.getFirst(), folder.resolve("raft.py"));
      // What had failed comes first, so a shorter search shows the same.
      Ended after = mqctl.shell(folder, searches.get(1).command().replace(" 2m", " 30s"));

      assertEquals(5, after.status(), after.toString());
      assertTrue(after.toString().contains("raft.py has changed"), after.toString());
      assertTrue(after.out().endsWith("Verdict: UNDECIDED (unfinished)\n"), after.toString());

      apply(diffs.get(1), folder.resolve("raft.py"));
      Ended forgetful = mqctl.shell(folder, searches.getLast().command());

      assertEquals(4, forgetful.status(), forgetful.toString());
      assertTrue(forgetful.out().contains("(One Vote per Term, "), forgetful.toString());

      apply(diffs.getLast(), folder.resolve("raft.py"));
      Ended sound = mqctl.shell(folder, searches.getLast().command() + " --time 15s");

      assertTrue(List.of(0, 5).contains(sound.status()), sound.toString());
    }
  }

  @Test
  void the_fixed_raft_is_not_accused_if_its_user_wipes_a_node_during_a_run() throws Exception {
    try (Tool mqctl = new Tool()) {
      Files.createSymbolicLink(mqctl.state().resolve("examples"), Tool.root().resolve("examples"));
      String copy = blocks("docs/testing/raft.md", "sh").getFirst();
      Path folder = Path.of(mqctl.shell(mqctl.state(), copy + "pwd").done());
      for (String diff : blocks("docs/testing/raft.md", "diff")) {
        apply(diff, folder.resolve("raft.py"));
      }

      Ended run =
          mqctl.shell(
              folder,
              """
              awaits() { until cat runs/2*/raft-states.jsonl | tail -n 20 | grep -q "$1"; do sleep 0.1; done; }
              mqctl cluster up -f cluster.yaml
              mqctl chaos run --faults none --duration 10m &
              awaits '"n3".*"commit":[1-9][0-9]'
              mqctl wipe n3 --yes && mqctl start n3
              until grep -q data-loss runs/2*/raft-states.jsonl; do sleep 0.1; done
              awaits '"n3".*"commit":[1-9][0-9]'
              kill $! && wait
              mqctl chaos check runs/latest
              """);

      assertTrue(
          Files.readString(folder.resolve("runs/latest/raft-states.jsonl")).contains("data-loss"));
      assertEquals(5, run.status(), run.toString());
    }
  }

  @Test
  void the_file_for_a_course_starts_a_program_whose_search_finds_its_bug() throws Exception {
    String page = "docs/testing/courses.md";
    List<Step> steps = steps(page);

    try (Tool mqctl = new Tool()) {
      Path folder = Files.createDirectory(mqctl.state().resolve("course"));
      Files.writeString(folder.resolve("cluster.yaml"), blocks(page, "yaml").getLast());
      Files.copy(Tool.naiveProgram().resolveSibling("naive.py"), folder.resolve("node.py"));

      mqctl.shell(folder, steps.getFirst().command()).done();
      Ended search = mqctl.shell(folder, steps.getLast().command());

      assertEquals(4, search.status(), search.toString());
    }
  }

  private static boolean hasLine(String log, String afterItsTime) {
    return log.lines().anyMatch(line -> line.matches("[0-9:.]+ " + afterItsTime));
  }

  private static void apply(String diff, Path file) throws IOException {
    String old = diff.replaceAll("(?m)^\\+.*\n|^[ -]", "");
    String text = Files.readString(file);
    assertTrue(text.contains(old), old);
    Files.writeString(file, text.replace(old, diff.replaceAll("(?m)^-.*\n|^[ +]", "")));
  }

  private static String withShortReceipts(String text) {
    return text.replaceAll("(\"\\d+-\\d+)-[0-9a-f]+\"", "$1\"").strip();
  }

  private static List<Step> steps(String page) throws IOException {
    List<Step> steps = new ArrayList<>();
    for (String block : blocks(page, "console")) {
      Pattern.compile("(?ms)^\\$ (.*?)\n(.*?)(?=^\\$ |\\z)")
          .matcher(block)
          .results()
          .forEach(step -> steps.add(new Step(step.group(1), step.group(2))));
    }
    return steps;
  }
}
