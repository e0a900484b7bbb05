package io.mq.ctl.crash.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What the verdict says of single programs. Each starts on a folder with the files f and g. */
class JudgeTest {

  private static Script script(String steps) {
    Script script = new Script();
    script.files.put("f", "old line\n".repeat(50));
    script.files.put("g", "older line\n");
    for (String step : steps.split("; ", -1)) {
      List<String> words = List.of(step.replaceFirst("^-", "").split(" ", -1));
      script.steps.add(
          new Script.Step(words.getFirst(), words.subList(1, words.size()), !step.startsWith("-")));
    }
    return script;
  }

  private static void assertSays(String pattern, Script script) throws Exception {
    CrashResult result = SimulatedWorker.test(script, 1);
    String line = result.verdict() + " " + result.reason();
    assertTrue(line.matches(pattern), line);
  }

  @Test
  void an_experiment_tells_the_archive_from_the_checksum() throws Exception {
    String both =
        "read x f; let s sum x; let z pack x; write f.sum s; write 1 z; sync %s; unlink f";

    assertSays(
        "VIOLATION .*f is gone, and 1, which replaces it.*", script(both.formatted("f.sum")));
    assertSays("OK .*", script(both.formatted("1")));
  }

  @Test
  void a_sum_replaces_its_source_but_a_time_does_not() throws Exception {
    String steps = "read x f; let y %s; unlink f; write t y; sync t; rename t g";

    assertSays(
        "VIOLATION .*f is gone, and g, which replaces it.*", script(steps.formatted("sum x")));
    assertSays("OK .*", script(steps.formatted("stamp now")));
  }

  @Test
  void a_file_is_judged_through_a_link_that_is_switched() throws Exception {
    Script script = script("let x copy new; write h x; symlink h t; rename t current");
    script.links.put("current", "f");

    assertSays("VIOLATION after a power loss .*: current is empty", script);
  }

  @Test
  void so_is_a_file_that_only_the_new_release_has() throws Exception {
    String steps =
        "let x copy new; mkdir v2; write v2/b x; %s v2/b; sync .; symlink v2 t; rename t current";
    Script unsynced = script(steps.formatted("read y"));
    Script synced = script(steps.formatted("sync"));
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
        "UNDECIDED is g only a backup\\?.*g is empty; it was to get the data of f",
        script(
            "read x f; let z pack x; write g z; sync g; let y edit x; write t y; sync t; rename"
                + " t f"));
    assertSays("VIOLATION .*g is empty", script("read x f; write g x; sync g"));
  }

  @Test
  void a_name_makes_no_journal() throws Exception {
    assertSays(
        "VIOLATION after a kill .*f is empty",
        script("let p copy 4711; write f-journal p; let x copy new; write f x; unlink f-journal"));
  }

  @Test
  void a_folder_that_could_not_be_made_is_a_finding_of_the_full_disk() throws Exception {
    CrashResult result = SimulatedWorker.test(script("-mkdir old; move f old; move g old"), 1);

    assertEquals(
        "mkdir old fails with ENOSPC",
        result.findings().getFirst().finding().lines().getFirst().text());
    assertEquals(
        List.of("VERDICT", "OK", "VIOLATION", "OK", "-"),
        CrashText.table(result).stream().map(row -> row.get(1)).toList());
  }
}
