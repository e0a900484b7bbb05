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

  static final String RAFT = "docs/testing/raft.md";
  static final String COURSES = "docs/testing/courses.md";

  /** Elects a node that then hears from no other, reads from it, and restarts it. */
  private static final String RAFT_PROBE =
      """
      import raft
      raft.COMMIT_SECONDS = 0
      raft.print = lambda *_, **__: None
      node = raft.Raft("n1", ["n2", "n3"])
      with node.lock:
          node.election_time = 0
          node.tick()
          node.on_reply("n2", node.request_for("n2"), {"term": 1, "granted": True})
          assert node.role == "leader"
          read = node.serve({"type": "read", "key": "k"})
      vote = raft.Raft("n1", ["n2", "n3"]).disk.vote
      print("answers alone," if "value" in read else "refuses,", "keeps" if vote else "forgets", "its vote")
      """;

  /** A command, and what the guide shows below it. */
  record Step(String command, String shown) {}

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

  /** Makes the copy of examples/raft in which the guide works, and returns its folder. */
  static Path copyRaft(Tool mqctl) throws IOException, InterruptedException {
    RequiredProgram.find("python3");
    Files.createSymbolicLink(mqctl.state().resolve("examples"), Tool.root().resolve("examples"));
    return Path.of(mqctl.shell(mqctl.state(), blocks(RAFT, "sh").getFirst() + "pwd").done());
  }

  private static Path copyFixedRaft(Tool mqctl) throws IOException, InterruptedException {
    Path folder = copyRaft(mqctl);
    for (String diff : blocks(RAFT, "diff")) {
      apply(diff, folder.resolve("raft.py"));
    }
    return folder;
  }

  @Test
  void the_raft_of_the_guide_has_both_bugs_until_their_fixes_are_applied() throws Exception {
    List<String> diffs = blocks(RAFT, "diff");
    String probe = "rm -f state.json && python3 -B probe.py";
    try (Tool mqctl = new Tool()) {
      Path folder = copyRaft(mqctl);
      Files.writeString(folder.resolve("probe.py"), RAFT_PROBE);

      assertEquals("answers alone, forgets its vote", mqctl.shell(folder, probe).done());
      apply(diffs.getFirst(), folder.resolve("raft.py"));
      assertEquals("refuses, forgets its vote", mqctl.shell(folder, probe).done());
      apply(diffs.getLast(), folder.resolve("raft.py"));
      assertEquals("refuses, keeps its vote", mqctl.shell(folder, probe).done());
    }
  }

  /** {@link GuidesSoak} gives them the time to find the bugs. */
  @Test
  void the_searches_of_the_raft_guide_begin_and_plan_the_storms_that_it_shows() throws Exception {
    List<Step> searches = steps(RAFT);
    try (Tool mqctl = new Tool()) {
      Path folder = copyFixedRaft(mqctl);

      Ended all = mqctl.shell(folder, searches.get(1).command().replace(" 2m", " 100ms"));
      Ended one = mqctl.shell(folder, searches.getLast().command() + " --time 100ms");

      assertTrue(searches.get(1).command().startsWith(searches.getFirst().command()));
      assertEquals(List.of(5, 5), List.of(all.status(), one.status()), all + "\n" + one);
      assertTrue(all.out().matches("(?s).*Left: .*storm cut-leader.*"), all.toString());
      assertTrue(one.out().matches("(?s).*Left: .*storm blackout.*"), one.toString());
    }
  }

  @Test
  void the_fixed_raft_is_not_accused_if_its_user_wipes_a_node_during_a_run() throws Exception {
    try (Tool mqctl = new Tool()) {
      Path folder = copyFixedRaft(mqctl);

      Ended run =
          mqctl.shell(
              folder,
              """
              awaits() { until cat runs/2*/raft-states.jsonl | tail -n 20 | grep -q "$1"; do sleep 0.1; done; }
              mqctl cluster up -f cluster.yaml
              mqctl chaos run --faults none --duration 10m --rate 20 &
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

  /** This bug needs no fault. {@link GuidesSoak} lets the search hunt those of the guide. */
  @Test
  void the_file_for_a_course_starts_a_program_whose_search_finds_its_bug() throws Exception {
    List<Step> steps = steps(COURSES);

    try (Tool mqctl = new Tool()) {
      Path folder = copyCourse(mqctl);
      mqctl.shell(folder, steps.getFirst().command()).done();

      Files.move(folder.resolve("node.py"), folder.resolve("naive.py"));
      Files.copy(
          Tool.root().resolve("e2e/src/test/programs/delivers-twice.py"),
          folder.resolve("node.py"));
      Ended search = mqctl.shell(folder, steps.getLast().command());

      assertEquals(4, search.status(), search.toString());
      assertTrue(search.out().contains("DUPLICATE"), search.toString());
    }
  }

  /** Saves the cluster file and the program of the guide for courses, and returns their folder. */
  static Path copyCourse(Tool mqctl) throws IOException {
    Path folder = Files.createDirectory(mqctl.state().resolve("course"));
    Files.writeString(folder.resolve("cluster.yaml"), blocks(COURSES, "yaml").getLast());
    Files.copy(Tool.naiveProgram().resolveSibling("naive.py"), folder.resolve("node.py"));
    return folder;
  }

  static void apply(String diff, Path file) throws IOException {
    String old = diff.replaceAll("(?m)^\\+.*\n|^[ -]", "");
    String text = Files.readString(file);
    assertTrue(text.contains(old), old);
    Files.writeString(file, text.replace(old, diff.replaceAll("(?m)^-.*\n|^[ +]", "")));
  }

  private static String withShortReceipts(String text) {
    return text.replaceAll("(\"\\d+-\\d+)-[0-9a-f]+\"", "$1\"").strip();
  }

  static List<Step> steps(String page) throws IOException {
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
