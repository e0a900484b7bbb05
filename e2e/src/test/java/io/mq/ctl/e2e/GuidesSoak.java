package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.GuidesIT.apply;
import static io.mq.ctl.e2e.ManualReader.blocks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.GuidesIT.Step;
import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the searches of the guides on Raft and courses unchanged. They find bugs by chance. */
class GuidesSoak {

  @Test
  void the_raft_guide_finds_both_bugs_and_does_not_find_them_after_their_fixes() throws Exception {
    List<Step> searches = GuidesIT.steps(GuidesIT.RAFT);
    List<String> diffs = blocks(GuidesIT.RAFT, "diff");
    assertEquals(3, searches.size());

    try (Tool mqctl = new Tool()) {
      Path folder = GuidesIT.copyRaft(mqctl);

      Ended before = mqctl.shell(folder, searches.getFirst().command());

      assertEquals(4, before.status(), before.toString());
      String logs = before.out().replaceFirst("(?s).*\n  logs: (\\S+).*", "$1");
      String merged = Files.readString(folder.resolve(logs));
      // These two lines come in either order, because a new leader can answer the stale read
      // before mqctl has polled its log again. StoryTest checks the order with its own clock.
      assertTrue(hasLine(merged, "n\\d +\\| term \\d+: became leader"), merged);
      assertTrue(hasLine(merged, "mqctl \\| read .*<- the violation"), merged);

      apply(diffs.getFirst(), folder.resolve("raft.py"));
      Ended after = mqctl.shell(folder, searches.get(1).command());

      assertEquals(5, after.status(), after.toString());
      assertTrue(after.toString().contains("raft.py has changed"), after.toString());
      assertTrue(after.out().contains("An earlier finding did not show again"), after.toString());
      assertTrue(after.out().endsWith("Verdict: UNDECIDED (unfinished)\n"), after.toString());

      apply(diffs.get(1), folder.resolve("raft.py"));
      Ended forgetful = mqctl.shell(folder, searches.getLast().command());

      assertEquals(4, forgetful.status(), forgetful.toString());
      assertTrue(forgetful.out().contains("(One Vote per Term, "), forgetful.toString());

      apply(diffs.getLast(), folder.resolve("raft.py"));
      Ended sound = mqctl.shell(folder, searches.getLast().command());

      assertEquals(0, sound.status(), sound.toString());
    }
  }

  @Test
  void the_search_of_the_guide_for_courses_convicts_the_naive_queue() throws Exception {
    try (Tool mqctl = new Tool()) {
      Path folder = GuidesIT.copyCourse(mqctl);

      Ended search = mqctl.shell(folder, GuidesIT.steps(GuidesIT.COURSES).getLast().command());

      assertEquals(4, search.status(), search.toString());
      LiveRun.recordFinding(folder.resolve("runs"), "naive-queue");
    }
  }

  private static boolean hasLine(String log, String afterItsTime) {
    return log.lines().anyMatch(line -> line.matches("[0-9:.]+ " + afterItsTime));
  }
}
