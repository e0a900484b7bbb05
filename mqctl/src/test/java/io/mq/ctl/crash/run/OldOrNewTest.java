package io.mq.ctl.crash.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.model.CrashStates;
import io.mq.ctl.crash.model.Failure;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.model.Program;
import io.mq.ctl.os.disk.FileSystemKind;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class OldOrNewTest {

  private static Recorded run(Program program) {
    return new Recorded(program.log(), OptionalInt.of(0), Optional.empty());
  }

  private static Program old() {
    return new Program().given("f", "old").given("other", "same");
  }

  private static Program save(Program program, String text) {
    return program.create("t").append("t", text).fsync("t").rename("t", "f");
  }

  private static Set<String> reasons(Program program) {
    Recorded run = run(program);
    OldOrNew rule = new OldOrNew(run);
    return CrashStates.of(run.log(), EnumSet.allOf(FileSystemKind.class), false).stream()
        .flatMap(state -> rule.judge(null, run, run.at(state)).reason().stream())
        .collect(Collectors.toSet());
  }

  @Test
  void each_version_that_was_renamed_into_place_is_new() {
    assertEquals(Set.of(), reasons(save(save(save(old(), "one"), "two"), "three")));
  }

  @Test
  void a_file_that_is_finished_only_after_its_rename_is_not() {
    assertTrue(
        reasons(save(old(), "ne").append("f", "west").fsync("f"))
            .contains(
                "f is neither old nor new: it has 2 bytes, and had 3 before the command and 6 after"
                    + " it"));
  }

  @Test
  void a_backup_is_named() {
    Set<String> reasons =
        reasons(old().rename("f", "f~").create("f").append("f", "new").fsync("f").unlink("f~"));

    assertTrue(
        reasons.containsAll(
            Set.of(
                "f is missing; its old contents are in f~",
                "f is empty; its old contents are in f~")),
        reasons::toString);
  }

  @Test
  void the_rule_says_nothing_of_files_that_are_only_created_or_deleted() {
    assertTrue(new OldOrNew(run(old().create("g").append("g", "new").unlink("other"))).isVacuous());
    assertFalse(new OldOrNew(run(old().truncate("f", 0).append("f", "old"))).isVacuous());
  }

  @Test
  void contents_that_differ_in_each_run_are_new_unless_a_full_disk_cut_them() {
    OldOrNew rule = new OldOrNew(run(save(old(), "saved at 10:00:00")));
    Recorded later = run(save(old(), "saved at 10:00:01"));
    Recorded cut =
        run(
            old()
                .create("t")
                .append("t", "saved at 10:00:0")
                .fail(Failure.Errno.ENOSPC, "t")
                .rename("t", "f"));
    assertNotEquals(Answer.PASSED, rule.judge(null, later, later.atEnd()));

    rule.compare(null, run(save(old(), "saved at 10:00:02")));

    assertEquals(Answer.PASSED, rule.judge(null, later, later.atEnd()));
    assertNotEquals(Answer.PASSED, rule.judge(null, cut, cut.atEnd()));
    assertEquals(Optional.empty(), rule.doubt());
  }

  @Test
  void contents_that_are_a_little_shorter_than_in_any_sound_run_are_in_doubt() {
    OldOrNew rule = new OldOrNew(run(save(old(), "saved at 10:00:00")));
    rule.compare(null, run(save(old(), "saved at 10:00:02")));
    Recorded shorter = run(save(old(), "saved at 10:00:0"));

    assertEquals(Answer.PASSED, rule.judge(null, shorter, shorter.atEnd()));
    assertTrue(rule.doubt().orElseThrow().contains("16 bytes instead of at least 17"));

    rule.compare(null, run(save(old(), "saved at 10:00:3")));

    assertEquals(Optional.empty(), rule.doubt());
  }

  @Test
  void a_durable_command_keeps_what_it_changed_created_and_deleted() {
    Recorded run = run(save(old(), "new").create("g").unlink("other"));
    OldOrNew rule = new OldOrNew(run);
    Function<Program, String> undone =
        left ->
            rule.requireDone(null, run, run.atEnd().with(left.log().last())).reason().orElse("");

    assertEquals("the command had succeeded, but f is old", undone.apply(old()));
    assertEquals("the command had succeeded, but g is missing", undone.apply(save(old(), "new")));
    assertEquals(
        "the command had succeeded, but other is back",
        undone.apply(save(old(), "new").create("g")));
    assertEquals(Answer.PASSED, rule.requireDone(null, run, run.atEnd()));
  }
}
