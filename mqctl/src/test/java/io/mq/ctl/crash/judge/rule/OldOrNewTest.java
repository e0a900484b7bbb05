package io.mq.ctl.crash.judge.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.judge.model.CrashStates;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.judge.model.Program;
import io.mq.ctl.crash.plan.Ignored;
import io.mq.ctl.crash.plan.Places;
import io.mq.ctl.crash.words.FindingText;
import io.mq.ctl.os.disk.FileSystemKind;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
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

  /** The command reads the file {@code f} first. */
  private static OldOrNew ruleOf(Recorded run) {
    return new OldOrNew(
        run,
        Map.of(Trees.find(run.first(), "f").orElseThrow().number(), 0),
        new Ignored(List.of("*.cache"), new Places(List.of(Path.of("/d")), List.of())),
        new Links("/d"));
  }

  private static Set<String> harms(Program program) {
    Recorded run = run(program);
    OldOrNew rule = ruleOf(run);
    return CrashStates.of(run.log(), EnumSet.allOf(FileSystemKind.class), false).stream()
        .flatMap(state -> rule.damages(run, state.folder()).stream())
        .map(it -> it.file() + " " + it.harm())
        .collect(Collectors.toSet());
  }

  private static Program old() {
    return new Program().given("f", "old").given("other", "same");
  }

  private static Program save(Program program, String text) {
    return program.create("t").append("t", text).fsync("t").rename("t", "f");
  }

  private static Set<String> reasons(Program program) {
    Recorded run = run(program);
    OldOrNew rule = ruleOf(run);
    return CrashStates.of(run.log(), EnumSet.allOf(FileSystemKind.class), false).stream()
        .flatMap(state -> rule.judge(null, run, state.in(run)).reason().stream())
        .map(FindingText::of)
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
    assertTrue(ruleOf(run(old().create("g").append("g", "new").unlink("other"))).isVacuous());
    assertFalse(ruleOf(run(old().truncate("f", 0).append("f", "old"))).isVacuous());
  }

  @Test
  void contents_that_differ_in_each_run_are_new_unless_a_full_disk_cut_them() {
    OldOrNew rule = ruleOf(run(save(old(), "saved at 10:00:00")));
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
    OldOrNew rule = ruleOf(run(save(old(), "saved at 10:00:00")));
    rule.compare(null, run(save(old(), "saved at 10:00:02")));
    Recorded shorter = run(save(old(), "saved at 10:00:0"));

    assertEquals(Answer.PASSED, rule.judge(null, shorter, shorter.atEnd()));
    assertEquals(Optional.of(new Doubt.MayBeCut("f", 16, 17)), rule.doubt());

    rule.compare(null, run(save(old(), "saved at 10:00:3")));

    assertEquals(Optional.empty(), rule.doubt());
  }

  @Test
  void a_durable_command_keeps_what_it_changed_created_and_deleted() {
    Recorded run = run(save(old(), "new").create("g").unlink("other"));
    OldOrNew rule = ruleOf(run);
    Function<Program, String> undone =
        left ->
            rule.requireDone(null, run, run.atEnd().with(left.log().last()))
                .reason()
                .map(FindingText::of)
                .orElse("");

    assertEquals("the command had succeeded, but f is old", undone.apply(old()));
    assertEquals("the command had succeeded, but g is missing", undone.apply(save(old(), "new")));
    assertEquals(
        "the command had succeeded, but other is back",
        undone.apply(save(old(), "new").create("g")));
    assertEquals(Answer.PASSED, rule.requireDone(null, run, run.atEnd()));
  }

  @Test
  void a_source_may_go_only_when_what_replaces_it_is_whole() {
    assertTrue(
        reasons(old().create("f.gz").append("f.gz", "packed").unlink("f"))
            .contains("f is gone, and f.gz, which the command writes after reading it, is empty"));
    assertEquals(
        Set.of("f DAMAGE"),
        harms(old().append("other", "old").unlink("f")).stream()
            .filter(it -> it.startsWith("f"))
            .collect(Collectors.toSet()));
    assertEquals(
        Set.of("f MAY_RECOVER"),
        harms(old().unlink("f").create("f.gz").append("f.gz", "packed").fsync("f.gz")));
    assertEquals(
        Set.of(), harms(old().create("f.gz").append("f.gz", "packed").fsync("f.gz").unlink("f")));
  }

  @Test
  void a_rotation_loses_nothing_unless_it_cuts_the_log_before_its_copy_is_synced() {
    assertEquals(
        Set.of(),
        harms(
            old()
                .given("f.1", "older")
                .given("f.2", "oldest")
                .unlink("f.2")
                .rename("f.1", "f.2")
                .rename("f", "f.1")
                .create("f")));
    assertEquals(
        Set.of("f DAMAGE"), harms(old().create("f.1").append("f.1", "old").truncate("f", 0)));
  }

  @Test
  void each_file_has_a_harm_of_its_own_unless_it_is_ignored() {
    assertEquals(
        Set.of("other CUT_APPEND", "f DAMAGE"),
        harms(
            old()
                .given("a.cache", "x")
                .append("other", "1")
                .truncate("f", 0)
                .append("f", "new")
                .truncate("a.cache", 0)
                .append("a.cache", "y")
                .append("other", "2")));
  }

  @Test
  void a_journal_leaves_the_question_to_the_program_but_only_for_its_own_file() {
    assertEquals(
        Set.of("f MAY_RECOVER", "other DAMAGE"),
        harms(
            old()
                .create("f-journal")
                .append("f-journal", "undo")
                .fsync("f-journal")
                .truncate("f", 1)
                .append("f", "new")
                .fsync("f")
                .unlink("f-journal")
                .truncate("other", 0)
                .append("other", "new")));
  }
}
