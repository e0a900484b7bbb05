package io.mq.ctl.chaos.drive.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.tests.CommandJudge;
import io.mq.ctl.chaos.judge.tests.TestResult;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A command that prints TAP has passed only if it has reported each test of its plan. */
class TapPlanTest {

  private static TestResult judge(int code, List<String> output) {
    CommandRun run =
        new CommandRun(code, output, TapReport.read(output), Traffic.UNKNOWN, List.of(), 1, 2);
    return new CommandJudge(Map.of(), new HashMap<>(), true)
        .judge("test", Phase.AFTER, run, false, true);
  }

  /** Returns the lines of some tests that pass, with their plan at either end. */
  private static List<String> stream(Random dice, String indent) {
    List<String> lines = new ArrayList<>();
    int count = dice.nextInt(1, 5);
    for (int i = 1; i <= count; i++) {
      if (indent.length() < 8 && dice.nextInt(4) == 0) {
        lines.addAll(stream(dice, indent + "    "));
      }
      lines.add(indent + "ok " + i + " - order " + i);
    }
    lines.add(dice.nextBoolean() ? 0 : lines.size(), indent + "1.." + count);
    return lines;
  }

  @Test
  void a_stream_passes_whole_and_fails_without_any_result_or_without_its_end() {
    for (long seed = 0; seed < 200; seed++) {
      Random dice = new Random(seed);
      List<String> whole = new ArrayList<>();
      int lastHeader = 0;
      for (int files = dice.nextInt(1, 3); files > 0; files--) {
        lastHeader = whole.size();
        whole.add("TAP version 14");
        whole.addAll(stream(dice, ""));
      }
      List<String> gap = new ArrayList<>(whole);
      List<String> results = whole.stream().filter(it -> it.contains("ok ")).toList();
      gap.remove(results.get(dice.nextInt(results.size())));
      List<String> start = whole.subList(0, dice.nextInt(lastHeader + 1, whole.size()));

      assertEquals(TestEnd.PASSED, judge(0, whole).end(), whole.toString());
      assertEquals(TestEnd.FAILED, judge(0, gap).end(), gap.toString());
      assertEquals(TestEnd.FAILED, judge(0, start).end(), start.toString());
    }
  }

  @Test
  void the_failure_says_how_many_results_are_missing() {
    assertEquals(
        "the TAP plan announced 3 tests, but 1 reported a result",
        judge(0, List.of("1..3", "ok 1 - order")).quote().message());
  }

  @Test
  void a_command_that_ends_with_an_error_is_quoted_in_its_own_words() {
    assertEquals(
        "error: no such order",
        judge(1, List.of("1..3", "ok 1 - order", "error: no such order")).quote().message());
  }

  @Test
  void results_that_mqctl_has_dropped_from_a_long_output_are_not_missing() {
    String text = "ok 1\n" + "#\n".repeat(OutputTail.MAX_BYTES) + "ok 2\n1..2";
    OutputTail tail = new OutputTail();
    tail.drain(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));

    assertEquals(TestEnd.PASSED, judge(0, tail.lines()).end());
  }
}
