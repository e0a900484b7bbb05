package io.mq.ctl.crash.drive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.drive.Habits.Drawn;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.words.CrashText;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The laws of a verdict, on programs whose right verdict is known. */
class SimulatedProgramsIT {

  private static final int PROGRAMS = Integer.getInteger("programs", 2_000);

  @Test
  void no_planted_bug_passes_no_sound_program_is_convicted_and_few_are_doubted() throws Exception {
    Map<String, Integer> table = new TreeMap<>();
    Map<String, Integer> undecided = new TreeMap<>();
    List<String> wrong = new ArrayList<>();
    for (int seed = 1; seed <= PROGRAMS; seed++) {
      Drawn drawn = Habits.draw(seed, 0);
      CrashResult result = SimulatedWorker.test(drawn.script(), drawn.jobs());
      table.merge((drawn.isSound() ? "sound " : "buggy ") + result.verdict(), 1, Integer::sum);
      if (result.verdict() == (drawn.isSound() ? Status.VIOLATION : Status.OK)) {
        wrong.add(
            "seed %d, %s: %s %s"
                .formatted(seed, drawn, result.verdict(), CrashText.reason(result)));
      } else if (result.verdict() == Status.UNDECIDED) {
        undecided.merge((drawn.habit() + " " + drawn.bug()).strip(), 1, Integer::sum);
      }
    }
    String counts = table + ", and undecided are " + undecided;
    System.out.println(counts);

    assertEquals("", String.join("\n", wrong.subList(0, Math.min(wrong.size(), 10))), counts);
    assertTrue(table.get("sound OK") >= 9 * table.getOrDefault("sound UNDECIDED", 0), counts);
    assertTrue(
        table.get("buggy VIOLATION") >= 4 * table.getOrDefault("buggy UNDECIDED", 0), counts);
  }

  @Test
  void names_other_files_and_jobs_change_no_verdict() throws Exception {
    for (int seed = 1; seed <= PROGRAMS / 10; seed++) {
      Drawn one = Habits.draw(seed, 1);
      Drawn other = Habits.draw(seed, 2);

      assertEquals(
          SimulatedWorker.test(one.script(), one.jobs()).verdict(),
          SimulatedWorker.test(other.script(), other.jobs()).verdict(),
          "seed " + seed + ":\n" + one + "\n" + other);
    }
  }

  @Test
  void the_entries_that_a_result_offers_accept_it_and_each_failure_needs_its_own()
      throws Exception {
    for (int seed = 1; seed <= PROGRAMS / 20; seed++) {
      Drawn drawn = Habits.draw(seed, 0);
      List<AcceptedEntry> entries = new ArrayList<>();
      for (FindingKey key : SimulatedWorker.test(drawn.script(), 1).review().open()) {
        key.failures()
            .forEach(it ->
                entries.add(new AcceptedEntry(1, "crash", key.place(), List.of(it), "known")));
      }
      if (!entries.isEmpty()) {
        CrashResult result = accepting(drawn, entries);
        assertEquals(Status.OK, result.verdict(), drawn + ": " + CrashText.reason(result));
        assertEquals(List.of(), result.review().stale(), drawn::toString);

        entries.remove(seed % entries.size());
        assertNotEquals(Status.OK, accepting(drawn, entries).verdict(), drawn::toString);
      }
    }
  }

  private static CrashResult accepting(Drawn drawn, List<AcceptedEntry> entries) throws Exception {
    return SimulatedWorker.test(
        drawn.script(), 1, new AcceptedFindings(Path.of("accepted"), "crash", entries));
  }
}
