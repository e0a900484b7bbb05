package io.mq.ctl.crash.drive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.drive.Script.Seen;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.judge.model.Harm;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.crash.words.CrashText;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.ResultText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the options of a test and the user's check make of simulated programs. */
class RulesTest {

  private static final String NEW = "let x copy new; ";
  private static final String UNSYNCED = NEW + "write t x; rename t f";
  private static final String SAVE = NEW + "write t x; sync t; rename t f";
  private static final String MAY_HAVE_FAILED =
      "^UNDECIDED the command may have failed before it did its work";

  private static Script checked(String steps, Function<Seen, String> check) {
    Script script = Script.of(steps);
    script.check = Optional.of(check);
    return script;
  }

  private static Script passing(String steps, Predicate<Seen> isGood) {
    return checked(steps, seen -> isGood.test(seen) ? "" : "bad");
  }

  private static boolean isAsSaid(Seen seen) {
    return seen.text("f").equals("new\n")
        || (seen.said().isEmpty() && seen.text("f").startsWith("old"));
  }

  private static CrashResult assertSays(String pattern, Script script) throws Exception {
    return assertSays(pattern, SimulatedWorker.test(script, 1));
  }

  private static CrashResult assertSays(String pattern, CrashResult result) {
    List<String> after = new ArrayList<>(ResultText.table(CrashText.table(result)));
    after.addAll(CrashText.furtherDoubts(result));
    after.addAll(CrashText.summary(result));
    ResultText page =
        new ResultText(result.verdict(), List.of(), CrashText.findings(result, "rebuild"), after);
    String text = String.join("\n", page.lines(true));
    assertTrue(Pattern.compile(pattern, Pattern.DOTALL).matcher(text).find(), text);
    return result;
  }

  private static List<Harm> harms(CrashResult result) {
    return result.findings().stream().map(CrashResult.Found::harm).toList();
  }

  @Test
  void undoing_a_finished_command_is_a_note_unless_it_must_be_durable() throws Exception {
    Script undone = Script.of(SAVE);
    Script kept = Script.of(SAVE + "; sync .");
    assertSays("^OK[^\n]*old or new.*Note: [^\n]*f is old.*--durable.*Rule: each file", undone);

    undone.isDurable = true;
    kept.isDurable = true;

    assertSays("^VIOLATION.*Fix: sync the directory `.` after 4", undone);
    assertSays("^OK", kept);
  }

  @Test
  void a_rename_needs_a_sync_before_it_and_a_promise_needs_one_after_it() throws Exception {
    assertSays("^VIOLATION after a power loss.*Fix: sync", passing(UNSYNCED, RulesTest::isAsSaid));
    assertSays(
        "^OK checked \\d+ states that 4 calls can leave, and 4 failed",
        passing(SAVE, RulesTest::isAsSaid));
    assertSays(
        "^VIOLATION.*Fix: sync the directory",
        passing(SAVE + "; print saved", RulesTest::isAsSaid));
    assertSays("^OK", passing(SAVE + "; sync .; print saved", RulesTest::isAsSaid));
  }

  @Test
  void each_event_has_its_verdict_and_can_be_left_out() throws Exception {
    Script unsynced = Script.of(UNSYNCED);
    assertSays("\nkill +OK.*\nfull-disk +OK.*\npower-loss +VIOLATION", unsynced);

    unsynced.skip.add(Event.POWER_LOSS);
    assertSays("^OK.*\npower-loss +skipped", unsynced);

    Script removing = Script.of("unlink f; " + SAVE);
    removing.only.add(Event.POWER_LOSS);
    assertSays("^VIOLATION after a power loss.*\nkill +skipped", removing);
  }

  @Test
  void the_file_system_decides_which_states_count() throws Exception {
    Script append = passing(NEW + "append g x", seen -> !seen.text("g").contains("\0"));
    Script create =
        passing(
            NEW + "write h x; sync h; print saved",
            seen -> seen.said().isEmpty() || seen.text("h").equals("new\n"));
    assertSays("^VIOLATION after a power loss on ext4 \\(", append);
    assertSays("^OK.*Note: .*POSIX", create);

    append.fileSystems = EnumSet.of(FileSystemKind.XFS);
    create.isPosixBinding = true;

    assertSays("^OK.*file system is XFS", append);
    assertSays("^VIOLATION .*POSIX", create);
  }

  @Test
  void output_that_came_at_once_is_no_bare_ok() throws Exception {
    assertSays(
        "^OK[^\n]*may have been buffered",
        passing(SAVE + "; sync .; print 1\n2", RulesTest::isAsSaid));
  }

  @Test
  void a_stale_lock_comes_last_and_hides_no_damage() throws Exception {
    Script script =
        checked(
            NEW + "write lock x; write f x; sync f; unlink lock",
            seen -> seen.has("lock") ? "locked" : seen.text("f").isEmpty() ? "destroyed" : "");

    CrashResult result =
        assertSays(
            "^VIOLATION after a kill[^\n]*destroyed.*locked.*passes once lock is removed", script);

    assertEquals(List.of(Harm.DAMAGE, Harm.DAMAGE, Harm.LEFTOVER), harms(result));
  }

  @Test
  void lost_bytes_come_before_whole_files_that_do_not_fit_each_other() throws Exception {
    assertSays(
        "^VIOLATION after a power loss.*VIOLATION after a kill",
        passing(
            "mkdir a; mkdir b; " + UNSYNCED,
            seen -> !seen.text("f").isEmpty() && (seen.has("b") || !seen.has("a"))));
  }

  private static Script logging() {
    Script script =
        Script.of(
            "let s copy start; let d copy done; append a.log s; " + UNSYNCED + "; append a.log d");
    script.files.put("a.log", "earlier\n");
    return script;
  }

  @Test
  void a_log_that_only_grows_comes_last_and_hides_no_loss() throws Exception {
    Script withCheck = logging();
    withCheck.check =
        Optional.of(seen ->
            seen.text("f").isEmpty()
                ? "lost"
                : seen.text("a.log").endsWith("start\n") ? "cut" : "");
    Script ignoring = logging();
    ignoring.ignored = List.of("*.log");
    ignoring.skip.add(Event.POWER_LOSS);

    CrashResult result = assertSays("^VIOLATION after a power loss[^\n]*f is empty", logging());

    assertEquals(List.of(Harm.DAMAGE, Harm.CUT_APPEND), harms(result));
    assertSays("^VIOLATION after a power loss[^\n]*lost.*after a kill[^\n]*cut", withCheck);
    assertSays("^OK", ignoring);
  }

  @Test
  void an_entry_for_what_a_check_says_of_one_file_hides_no_other_file() throws Exception {
    Predicate<Seen> hasBoth = seen -> !seen.text("f").isEmpty() && !seen.text("g").isEmpty();
    Script one = passing(NEW + "write f x", hasBoth);
    Script both = passing(NEW + "write f x; write g x", hasBoth);
    one.only.add(Event.KILL);
    both.only.add(Event.KILL);
    List<AcceptedEntry> offered =
        SimulatedWorker.test(one, 1).review().open().stream()
            .map(it -> new AcceptedEntry(1, "crash", it.place(), it.failures(), "It is a cache"))
            .toList();

    CrashResult result =
        SimulatedWorker.test(both, 1, new AcceptedFindings(Path.of("a.yaml"), "crash", offered));

    assertSays("^VIOLATION after a kill.*Accepted: after a kill", result);
    assertEquals(List.of("g"), result.review().open().stream().map(it -> it.place()).toList());
  }

  @Test
  void what_a_kill_does_alone_is_not_blamed_on_a_failed_call() throws Exception {
    assertSays(
        "\nkill +VIOLATION.*\nfull-disk +OK.*\nfailed-sync +OK",
        passing(
            NEW + "mkdir lock; -write t x; -sync t; print tried; rmdir lock",
            seen -> !seen.has("lock")));
  }

  @Test
  void one_cause_is_one_finding_whatever_the_file_and_the_event() throws Exception {
    Script script = Script.of(NEW + "write f x; sync f; write g x; sync g");
    script.skip.add(Event.POWER_LOSS);

    CrashResult result =
        assertSays("The same happens to g.*The same happens after a full disk", script);

    assertEquals(1, result.findings().size());
  }

  @Test
  void failed_syncs_in_one_loop_over_files_of_several_types_are_one_finding() throws Exception {
    List<String> files = List.of("g.a", "g.b", "g.c");
    Script script =
        passing(
            NEW
                + "write g.a x; write g.b x; write g.c x; -sync g.a; -sync g.b; -sync g.c; sync .;"
                + " print ok",
            seen ->
                seen.said().isEmpty()
                    || files.stream().allMatch(it -> seen.text(it).equals("new\n")));
    script.only.add(Event.FAILED_SYNC);

    assertEquals(1, assertSays("^VIOLATION after a failed sync", script).findings().size());
  }

  @Test
  void when_the_time_is_up_one_state_of_each_kind_is_an_answer_and_fewer_are_none()
      throws Exception {
    String steps =
        IntStream.rangeClosed(1, 9)
            .mapToObj(it -> "mkdir d" + it)
            .collect(Collectors.joining("; "));
    Script script = passing(steps, seen -> seen.has("f"));
    script.only.add(Event.KILL);

    script.takesAllTime = seen -> seen.has("d1") && seen.exit().isEmpty();
    assertSays("^UNDECIDED checked 2 of 10 states[^\n]*the time ran out", script);

    // The states with the folders d1 to d8 are of one kind. Only the first that comes gets a check.
    List<Seen> ofThatKind = new ArrayList<>();
    script.takesAllTime =
        script.takesAllTime.and(seen -> ofThatKind.add(seen) && ofThatKind.size() > 1);
    assertSays("^OK checked 3 of 10 states[^\n]*each of their 3 kinds.*same command", script);
  }

  private static Script failing(String steps) {
    Script script = Script.of(steps + "; exit 1");
    script.only.add(Event.KILL);
    return script;
  }

  @Test
  void a_program_that_rewrites_a_file_and_fails_without_an_error_message_is_not_ok()
      throws Exception {
    String mend = "read x f; let y mend x; write t y; rename t f";

    assertSays(MAY_HAVE_FAILED, failing(mend));
    assertSays(MAY_HAVE_FAILED, failing(mend + "; print done"));
  }

  @Test
  void a_change_that_the_check_or_read_ignores_is_no_work() throws Exception {
    // With the default rule, this would pass as a linter that has mended g.
    String steps = "read x g; stop-unless x old; let y mend x; write t y; rename t g";
    Script withCheck = failing(steps);
    withCheck.check = Optional.of(seen -> seen.text("f").isEmpty() ? "bad" : "");
    Script withRead = failing(steps);
    withRead.reader = Optional.of(new Script.Reader("f", "none"));
    Script ignoring = failing(steps);
    ignoring.ignored = List.of("g");

    assertSays("^OK[^\n]*the command exits with 1", failing(steps));
    assertSays(MAY_HAVE_FAILED, withCheck);
    assertSays(MAY_HAVE_FAILED, withRead);
    assertSays(MAY_HAVE_FAILED, ignoring);
  }

  @Test
  void read_or_a_check_can_vouch_for_work_that_is_no_mend() throws Exception {
    String steps = NEW + "append g x; print saved";
    Script withRead = failing(steps);
    withRead.reader = Optional.of(new Script.Reader("g", "none"));
    Script withCheck = failing(steps);
    withCheck.check =
        Optional.of(seen -> seen.said().isEmpty() || seen.text("g").contains("new") ? "" : "bad");

    assertSays("^OK", withRead);
    assertSays("^OK", withCheck);
  }

  @Test
  void a_violation_counts_even_if_the_work_was_not_done() throws Exception {
    assertSays(
        "^VIOLATION[^\n]*g is empty.*may have failed", failing("let x stamp now; write g x"));
  }
}
