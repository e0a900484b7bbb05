package io.mq.ctl.crash.judge.model;

import static io.mq.ctl.crash.judge.model.CrashStatesIT.LINUX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure.Errno;
import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.judge.rule.Rule;
import io.mq.ctl.crash.words.FindingText;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FindingsTest {

  private static final Answer REJECTED = Rule.answerTo(Outcome.failed("wrong"));

  /** Passes if f has a version, and none older than the last that was acknowledged. */
  private static boolean hasVersion(Map<String, String> files, String said) {
    return files.getOrDefault("f", "").matches("v\\d")
        && files.get("f").charAt(1) - '0' >= said.lines().count();
  }

  @Test
  void a_file_that_is_truncated_and_written_needs_atomicity_and_a_sync_after_the_write() {
    Program program = new Program().given("f", "v0").truncate("f", 0).append("f", "v1").print("ok");

    assertEquals(
        """
        a kill
        1 truncate f to 0 bytes: the command is killed after this
        2 write 2 bytes to f at 0: not reached
        No sync helps: calls 1 and 2 must be atomic.
        a power loss on ext4, XFS or btrfs
        1 truncate f to 0 bytes: lost
        2 write 2 bytes to f at 0: lost
        3 print "ok": the power fails after this
        Fix: sync the file `f` between 2 and 3.
        """,
        text(findings(program, FindingsTest::hasVersion)));
  }

  @Test
  void renames_without_any_sync_have_two_causes_however_often_they_happen() {
    assertEquals(
        """
        a power loss on ext4, XFS or btrfs
        2 write 2 bytes to tmp1 at 0: lost
        3 rename tmp1 to f: the power fails after this
        Fix: sync the file that becomes `f` between 2 and 3.
        a power loss on ext4, XFS or btrfs
        11 rename tmp3 to f: lost
        12 print "ok": the power fails after this
        Fix: sync the directory `.` between 11 and 12.
        """,
        text(findings(saves(false, false), FindingsTest::hasVersion)));
  }

  @Test
  void the_proposed_syncs_leave_nothing_to_find() {
    assertEquals(1, findings(saves(true, false), FindingsTest::hasVersion).size());
    assertEquals(List.of(), findings(saves(true, true), FindingsTest::hasVersion));
  }

  @Test
  void a_footer_written_after_the_sync_is_the_only_lost_call() {
    Program program = new Program().given("f", "body;end").given("noise", "");
    program
        .create("tmp")
        .append("tmp", "new;")
        .fsync("tmp")
        .append("noise", "x")
        .append("tmp", "end");
    program.append("noise", "x").rename("tmp", "f").append("noise", "x");

    assertEquals(
        """
        a power loss on ext4, XFS or btrfs
        5 write 3 bytes to tmp at 4: lost
        6 write 1 byte to noise at 1:\s
        7 rename tmp to f: the power fails after this
        Fix: sync the file `tmp` between 5 and 6.
        """,
        text(findings(program, (files, _) -> files.get("f").endsWith("end"))));
  }

  @Test
  void a_fix_names_a_temporary_file_only_if_a_programmer_chose_its_name() {
    Map<String, String> targets =
        Map.of(
            "f.new", "`f.new`", "tmpqwertyui", "that becomes `f`", ".f.a8Xk2Q", "that becomes `f`");

    targets.forEach((name, target) -> {
      Program program =
          new Program().given("f", "v0").create(name).append(name, "v1").rename(name, "f");

      assertEquals(
          "Fix: sync the file " + target + " between 2 and 3.",
          advice(findings(program, FindingsTest::hasVersion)));
    });
  }

  @Test
  void a_sync_is_tried_after_each_lost_call_and_not_only_after_the_last() {
    Program program =
        new Program()
            .given("f", "v0")
            .given("status", "")
            .mkdir("tmp")
            .create("tmp/junk")
            .fsync("tmp")
            .fsync(".");
    program.create("t").append("t", "v1").fsync("t").rename("t", "f").unlink("tmp/junk");
    program.append("status", "done").fsync("status");

    List<Explanation> findings =
        findings(
            program,
            (files, _) ->
                files.get("status").isEmpty()
                    || files.get("status").contains("\0")
                    || files.get("f").equals("v1"));

    assertEquals("Fix: sync the directory `.` between 8 and 9.", advice(findings));
  }

  @Test
  void the_end_of_the_command_is_a_promise_for_which_a_last_sync_helps() {
    CallLog log =
        new Program()
            .given("f", "v0")
            .create("t")
            .append("t", "v1")
            .fsync("t")
            .rename("t", "f")
            .log();
    Findings.Check check =
        state ->
            state.isAtEnd() && !Program.texts(state.folder()).get("f").equals("v1")
                ? REJECTED
                : Answer.PASSED;

    assertEquals(
        "Fix: sync the directory `.` after 4, before the command exits.",
        advice(Findings.of(failed(log, check), check)));
  }

  @Test
  void no_sync_is_proposed_for_an_overwrite_of_live_data() {
    Program program = new Program().given("f", "a".repeat(20_000));
    program.write("f", 0, "b".repeat(20_000)).fsync("f").print("ok");

    assertEquals(
        """
        a kill during a write
        1 write 20000 bytes to f at 0: lost from byte 16384 on; the command is killed during this
        No sync helps: the write at 1 overwrites live data.
        """,
        text(findings(program, (files, _) -> files.get("f").chars().distinct().count() == 1)));
  }

  @Test
  void zeros_in_a_log_are_a_cause_of_their_own_on_ext4() {
    Program program = new Program().given("log", "").append("log", "one").fsync("log").print("ok");

    assertEquals(
        """
        a power loss on ext4
        1 write 3 bytes to log at 0: reads as zeros; the power fails after this
        No sync helps: recovery must detect the zeros that call 1 can leave, as by a checksum.
        """,
        text(findings(program, (files, _) -> !files.get("log").contains("\0"))));
  }

  @Test
  void an_ignored_error_names_the_call_that_failed() {
    Program program = new Program().given("f", "v0").create("tmp").append("tmp", "v");
    program.fail(Errno.ENOSPC, "tmp").rename("tmp", "f").print("ok");

    assertEquals(
        """
        a full disk
        2 write 1 byte to tmp at 0: the last write that fits
        3 write to tmp fails with ENOSPC: fails
        5 print "ok":\s
        Call 3 failed, and the command went on to print "ok".
        """,
        text(findings(program, FindingsTest::hasVersion)));
  }

  @Test
  void a_disk_that_stays_full_shows_each_call_that_failed() {
    Program program = new Program().given("f", "v0").given("hint", "");
    program.fail(Errno.ENOSPC, "hint").truncate("f", 0).fail(Errno.ENOSPC, "f");

    assertEquals(
        """
        a full disk
        1 write to hint fails with ENOSPC: fails
        3 write to f fails with ENOSPC: fails
        Calls 1, 3 failed, and the command left the folder like this.
        """,
        text(findings(program, FindingsTest::hasVersion)));
  }

  @Test
  void what_only_posix_allows_stays_a_note() {
    Program program = new Program().create("f").append("f", "v1").fsync("f").print("ok");

    List<Explanation> findings =
        findings(program, (files, said) -> said.isEmpty() || files.containsKey("f"));

    assertEquals(1, findings.size());
    assertTrue(findings.getFirst().state().isOnlyPosix());
    assertEquals("Fix: sync the directory `.` between 1 and 2.", advice(findings));
  }

  @Test
  void no_fix_is_claimed_once_the_time_is_up() {
    CallLog log = saves(false, false).log();

    List<Explanation> findings =
        Findings.of(failed(log, check(log, FindingsTest::hasVersion)), _ -> Answer.UNKNOWN);

    assertFalse(findings.isEmpty());
    assertTrue(findings.stream().noneMatch(Explanation::isFixTried), text(findings));
  }

  @Test
  void every_failing_state_of_a_random_program_is_explained_by_a_state_that_fails() {
    for (int seed = 0; seed < 25; seed++) {
      CallLog log = Program.random(seed, 30).log();
      Findings.Check check = state -> state.folder().identity() % 7 == 0 ? REJECTED : Answer.PASSED;
      Map<CrashState, Damage> failed = failed(log, check);

      List<Explanation> findings = Findings.of(failed, check);

      assertEquals(failed.size(), findings.stream().mapToInt(it -> it.states().size()).sum());
      assertTrue(findings.stream().allMatch(f -> check.on(f.state()).reason().isPresent()));
      assertTrue(
          failed.keySet().stream().allMatch(CrashState::isOnlyPosix)
              || !findings.getFirst().state().isOnlyPosix(),
          "seed " + seed);
    }
  }

  private static Program saves(boolean syncsFile, boolean syncsDirectory) {
    Program program = new Program().given("f", "v0");
    for (int version = 1; version <= 5; version++) {
      String temporary = "tmp" + version;
      program.create(temporary).append(temporary, "v" + version);
      if (syncsFile) {
        program.fsync(temporary);
      }
      program.rename(temporary, "f");
      if (syncsDirectory) {
        program.fsync(".");
      }
      program.print("ok");
    }
    return program;
  }

  private static List<Explanation> findings(
      Program program, BiPredicate<Map<String, String>, String> passes) {
    CallLog log = program.log();
    return Findings.of(failed(log, check(log, passes)), check(log, passes));
  }

  private static Findings.Check check(
      CallLog log, BiPredicate<Map<String, String>, String> passes) {
    return state -> {
      String said = new String(log.output(), 0, state.said(), StandardCharsets.UTF_8);
      return passes.test(Program.texts(state.folder()), said) ? Answer.PASSED : REJECTED;
    };
  }

  private static Map<CrashState, Damage> failed(CallLog log, Findings.Check check) {
    Map<CrashState, Damage> failed = new LinkedHashMap<>();
    for (CrashState state : CrashStates.of(log, LINUX, true)) {
      check.on(state).reason().ifPresent(reason -> failed.put(state, reason));
    }
    return failed;
  }

  private static List<Call> calls(Explanation finding) {
    Replay replay = finding.state().replay();
    return IntStream.range(0, replay.end()).mapToObj(replay::call).toList();
  }

  private static String advice(List<Explanation> findings) {
    return FindingText.advice(findings.getFirst(), calls(findings.getFirst()));
  }

  private static String text(List<Explanation> findings) {
    StringBuilder text = new StringBuilder();
    for (Explanation finding : findings) {
      text.append(FindingText.event(finding)).append('\n');
      for (Explanation.Line line : finding.lines()) {
        text.append(
            "%d %s: %s\n"
                .formatted(
                    line.call() + 1,
                    calls(finding).get(line.call()).text(),
                    FindingText.remark(finding, line)));
      }
      text.append(advice(List.of(finding))).append('\n');
    }
    return text.toString();
  }
}
