package io.mq.ctl.crash.drive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.judge.model.Harm;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.crash.words.CrashText;
import io.mq.ctl.crash.words.FindingText;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the verdict says of single programs. Each starts on a folder with the files f and g. */
class JudgeTest {

  private static void assertSays(String pattern, Script script) throws Exception {
    CrashResult result = SimulatedWorker.test(script, 1);
    String line = result.verdict() + " " + CrashText.reason(result);
    assertTrue(line.matches(pattern), line);
  }

  @Test
  void an_experiment_tells_the_archive_from_the_checksum() throws Exception {
    String both =
        "read x f; let s sum x; let z pack x; write f.sum s; write 1 z; sync %s; unlink f";

    assertSays(
        "VIOLATION .*f is gone, and 1, which replaces it.*", Script.of(both.formatted("f.sum")));
    assertSays("OK .*", Script.of(both.formatted("1")));
  }

  private static Script migration(String steps) {
    Script script = Script.of("read x f; let csv convert x; let note count csv; " + steps);
    script.files.put("f", Habits.rows(2));
    return script;
  }

  private static CrashResult accepting(Script script, List<AcceptedEntry> entries)
      throws Exception {
    return SimulatedWorker.test(
        script, 1, new AcceptedFindings(Path.of("a.yaml"), "crash", entries));
  }

  private static List<AcceptedEntry> entry(String place, String failure) {
    return List.of(new AcceptedEntry(7, "crash", place, List.of(failure), "known"));
  }

  @Test
  void a_strict_parser_does_not_keep_the_log_from_being_told_from_the_data() throws Exception {
    String both = "write a csv; write b note; sync %s; unlink f";

    assertSays("OK .*", migration(both.formatted("a")));
    assertSays(
        "VIOLATION .*f is gone, and a, which the command writes after reading it.*",
        migration(both.formatted("b")));
    assertSays("VIOLATION after a kill .*f is gone.*", migration("unlink f; write a csv; sync a"));
  }

  @Test
  void a_file_with_words_that_no_experiment_could_change_is_not_ruled_out() throws Exception {
    assertSays(
        "UNDECIDED .*f is gone, and b, which the command writes after reading it.*",
        migration("let key copy name; write a csv; sync a; write b key; unlink f"));
  }

  @Test
  void an_entry_for_one_file_that_may_replace_a_source_hides_no_other() throws Exception {
    String both = "read x f; let y pack x; let z edit x; write a y; write b z; sync %s; unlink f";
    List<AcceptedEntry> offered =
        SimulatedWorker.test(Script.of(both.formatted("a")), 1).review().open().stream()
            .map(it -> new AcceptedEntry(1, "crash", it.place(), it.failures(), "only b"))
            .toList();

    assertEquals(Status.OK, accepting(Script.of(both.formatted("a")), offered).verdict());
    assertEquals(Status.UNDECIDED, accepting(Script.of(both.formatted("b")), offered).verdict());
  }

  @Test
  void mistakes_in_entries_are_named() throws Exception {
    Script script = Script.of("let x copy new; write f x");

    assertEquals(
        "a.yaml, line 7: there is no event \"kil\"; did you mean kill?",
        assertThrows(ClusterException.class, () -> accepting(script, entry("f", "kil: is empty")))
            .getMessage());
  }

  @Test
  void a_file_that_only_grows_is_no_backup() throws Exception {
    Script script = Script.of("read x f; append g x; sync g; unlink f");

    assertEquals(
        List.of(Harm.CUT_APPEND),
        SimulatedWorker.test(script, 1).findings().stream()
            .map(CrashResult.Found::harm)
            .distinct()
            .toList());
  }

  @Test
  void a_sum_replaces_its_source_but_a_time_does_not() throws Exception {
    String steps = "read x f; let y %s; unlink f; write t y; sync t; rename t g";

    assertSays(
        "VIOLATION .*f is gone, and g, which the command writes after reading it.*",
        Script.of(steps.formatted("sum x")));
    assertSays("OK .*", Script.of(steps.formatted("stamp now")));
  }

  @Test
  void a_file_is_judged_through_a_link_that_is_switched() throws Exception {
    Script script = Script.of("let x copy new; write h x; symlink h t; rename t current");
    script.links.put("current", "f");

    assertSays("VIOLATION after a power loss .*: current is empty", script);
  }

  @Test
  void so_is_a_file_that_only_the_new_release_has() throws Exception {
    String steps =
        "let x copy new; mkdir v2; write v2/b x; %s v2/b; sync .; symlink v2 t; rename t current";
    Script unsynced = Script.of(steps.formatted("read y"));
    Script synced = Script.of(steps.formatted("sync"));
    for (Script script : List.of(unsynced, synced)) {
      script.files.put("v1/a", "release 1\n");
      script.links.put("current", "v1");
    }

    assertSays("UNDECIDED .*current/b is incomplete.*", unsynced);
    assertSays("OK .*", synced);
  }

  @Test
  void the_user_is_asked_about_a_backup_that_is_overwritten() throws Exception {
    assertSays(
        "UNDECIDED is g only a backup\\?.*g is empty; .* with the data of f",
        Script.of(
            "read x f; let z pack x; write g z; sync g; let y edit x; write t y; sync t; rename"
                + " t f"));
    assertSays("VIOLATION .*g is empty", Script.of("read x f; write g x; sync g"));
  }

  @Test
  void a_name_makes_no_journal() throws Exception {
    assertSays(
        "VIOLATION after a kill .*f is empty",
        Script.of(
            "let p copy 4711; write f-journal p; let x copy new; write f x; unlink f-journal"));
  }

  @Test
  void a_folder_that_could_not_be_made_is_a_finding_of_the_full_disk() throws Exception {
    CrashResult result = SimulatedWorker.test(Script.of("-mkdir old; move f old; move g old"), 1);

    assertEquals(
        "mkdir old fails with ENOSPC", listedCalls(result.findings().getFirst()).getFirst());
    assertEquals(
        List.of("VERDICT", "OK", "VIOLATION", "OK", "-"),
        CrashText.table(result).stream().map(row -> row.get(1)).toList());
  }

  private static List<String> listedCalls(CrashResult.Found found) {
    return found.finding().lines().stream()
        .map(it -> found.log().calls().get(it.call()).text())
        .toList();
  }

  @Test
  void a_full_disk_is_not_blamed_on_a_harmless_call_that_failed_first() throws Exception {
    CrashResult result =
        SimulatedWorker.test(Script.of("let x copy new; -write hint x; write f x"), 1);

    assertEquals(Status.VIOLATION, result.verdict(Event.FULL_DISK));
    assertEquals(
        List.of(),
        result.findings().stream()
            .flatMap(found -> listedCalls(found).stream())
            .filter(call -> call.contains("hint"))
            .toList());
  }

  @Test
  void each_finding_of_a_reader_has_its_own_places_and_its_command() throws Exception {
    Script script = Script.of("let x copy new; write f x");
    script.reader = Optional.of(new Script.Reader("f", "none"));

    Finding first = CrashText.findings(SimulatedWorker.test(script, 1), "rebuild").getFirst();

    assertEquals(List.of("f"), first.places());
    assertEquals("rebuild 1", first.evidence().command());
  }

  @Test
  void a_file_that_was_not_seen_to_get_the_data_is_not_said_to_replace_it() throws Exception {
    assertSays(
        ".*f is gone, and g, which the command writes after reading it, is still old",
        Script.of("read x f; let y sum x; unlink f; write t y; sync t; rename t g"));
  }

  @Test
  void a_partial_append_that_one_sync_prevents_gets_that_sync_as_its_advice() throws Exception {
    Script script = Script.of("read x f; write t x; sync t; append t x; rename t f");
    script.files.put("f", "old line\n".repeat(1_000));

    CrashResult.Found found = SimulatedWorker.test(script, 1).findings().getFirst();

    assertEquals(Harm.CUT_APPEND, found.harm());
    String advice = FindingText.advice(found.finding(), found.log().calls());
    assertTrue(advice.startsWith("Fix: sync the file `t`"), advice);
  }
}
