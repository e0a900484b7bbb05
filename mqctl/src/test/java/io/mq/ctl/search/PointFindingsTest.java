package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.search.Findings.Job;
import io.mq.ctl.search.Outcome.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Which tests a search trusts at points, and when a failure is a violation. */
class PointFindingsTest {

  private static final Cell KILL = Cell.untried("db", Outage.KILL);
  private static final Move RESTART = Move.after(0, "kill", "db", 0);
  private static final Move AIMED =
      Move.during(0, "kill", "same", 0).before(new Move.Aim("sync log", 1, 0, 1_000), false);
  private static final Move CHECK = Move.after(0, "power-loss", "same", 0);
  private static final Outcome FAILS =
      new Outcome(Kind.BROKEN, "TEST FAILS", "", List.of(), "", "", 1, 2_000, Map.of());

  private final Pace pace = Pace.of(500, 0);
  private final PlainOutages plain = new PlainOutages(Map.of(), pace);
  private final Findings findings =
      new Findings(PointProgress.start(Progress.start(2, List.of()).with(pace)), 2);

  private void rideOut(Map<String, Integer> failedCases) {
    plain.add(KILL, new Outcome(Kind.BACK, "", "", List.of(), "", "", 0, 0, failedCases));
  }

  private static PointFinding found(String symptom, List<Move> earlier, Move... moves) {
    return new PointFinding(
        symptom, FAILS, List.of(moves), earlier, 1, 0, Optional.empty(), 0, 0, 0, "", List.of());
  }

  private PointFinding finish(Job.Kind expected, UnaryOperator<PointFinding> change) {
    Job job = findings.peek(false).orElseThrow();
    assertEquals(expected, job.kind());
    findings.begin(job);
    findings.end(job, change);
    return findings.all().get(job.index());
  }

  @Test
  void a_case_that_failed_once_by_luck_is_believed_and_one_that_always_fails_is_not() {
    assertTrue(plain.isUnsettled(KILL));
    rideOut(Map.of("test_total", 1, "test_page[a|b]", 1));
    assertTrue(plain.isUnsettled(KILL));
    rideOut(Map.of("test_page[a|b]", 1));
    rideOut(Map.of());

    assertFalse(plain.isUnsettled(KILL));
    String fragile = plain.fragile(List.of(KILL)).orElseThrow();
    assertTrue("test_page[a|b]".matches(fragile));
    assertFalse("test_total".matches(fragile));
  }

  @Test
  void a_command_that_fails_as_a_whole_or_outlasts_the_outage_is_never_believed() {
    rideOut(Map.of("", 4));

    assertEquals(Optional.empty(), plain.fragile(List.of(KILL)));
    assertEquals(
        Optional.empty(), new PlainOutages(Map.of(), Pace.of(60_000, 0)).fragile(List.of(KILL)));
  }

  @Test
  void a_failed_test_convicts_only_after_a_repeat_and_a_run_without_faults() {
    findings.add(found("lost", List.of(), AIMED), "kill before sync log");
    assertFalse(findings.all().getFirst().isProven(Long.MAX_VALUE));

    PointFinding repeated = finish(Job.Kind.REPEAT, it -> it.triedAgain(Optional.of(FAILS)));
    assertFalse(repeated.isProven(0));
    assertTrue(repeated.isProven(repeated.controlMillis()));

    PointFinding flaky = finish(Job.Kind.CONTROL, it -> it.with("It fails anyway.", it.also()));
    assertFalse(flaky.isProven(Long.MAX_VALUE));
    assertEquals(Optional.empty(), findings.peek(false));
  }

  @Test
  void a_finding_that_does_not_repeat_is_tried_with_the_trials_before_it() {
    findings.add(found("lost", List.of(RESTART), AIMED), "");

    finish(Job.Kind.REPEAT, it -> it.triedAgain(Optional.empty()));
    PointFinding longer = finish(Job.Kind.REPEAT, it -> it.triedAgain(Optional.empty()));

    assertEquals(List.of(RESTART, AIMED), longer.moves());
    assertEquals(0, longer.tries());
  }

  @Test
  void a_finding_that_a_new_cluster_does_not_repeat_is_tried_at_a_later_occurrence() {
    Move first =
        Move.after(0, "kill", "db", 0).before(new Move.Aim("sync snap", 1, 0, 1_000), false);
    findings.add(found("lost", List.of(), first, AIMED), "");

    PointFinding missed = finish(Job.Kind.REPEAT, it -> it.triedAgain(Optional.empty()));
    PointFinding repeated = finish(Job.Kind.REPEAT, it -> it.triedAgain(Optional.of(FAILS)));

    assertEquals(List.of(first, AIMED), missed.moves());
    assertEquals(missed.nextTry(), repeated.moves());
    assertEquals(2, repeated.moves().getFirst().aim().orElseThrow().times());
    assertEquals(AIMED, repeated.moves().getLast(), "a point of a recovery may come only once");
  }

  @Test
  void findings_with_one_symptom_are_one() {
    findings.add(found("lost", List.of(), AIMED), "kill before sync log");
    findings.add(found("lost", List.of(), AIMED, CHECK), "kill before write log");
    findings.add(found("exits", List.of(), AIMED), "kill before rename log");

    assertEquals(2, findings.all().size());
    assertEquals(
        List.of("kill before sync log", "kill before write log"), findings.all().getFirst().also());
  }

  private static Attempt attempt(String fault, String nodes, String point, long withinMillis) {
    Move move =
        Move.after(0, fault, nodes, 0).before(new Move.Aim(point, 1, 0, withinMillis), false);
    return new Attempt(
        point,
        point,
        fault,
        Attempt.Share.WORK,
        List.of(move, CHECK),
        List.of(),
        KnownPoint.Origin.FAULT_AT_POINT);
  }

  @Test
  void rare_points_are_waited_for_together_and_the_one_that_comes_has_been_tried() {
    Attempt snapshot = attempt("kill", "n1", "rename snap after sync", 9_000);
    Attempt segment = attempt("kill", "n2", "unlink #.seg after sync", 20_000);
    Ambush ambush = new Ambush(List.of(snapshot, segment));

    assertTrue(ambush.takes(segment));
    assertFalse(ambush.takes(attempt("pause", "n1", "unlink x", 1)));
    assertFalse(ambush.takes(attempt("kill", "n1", "request X", 1)));
    assertEquals(
        attempt("kill", "n1 n2", "rename snap after sync | unlink #.seg after sync", 20_000)
            .moves(),
        ambush.moves());
    assertEquals(segment, ambush.winner(_ -> Optional.of("unlink #.seg after sync")));
  }

  @Test
  void a_shorter_schedule_keeps_its_fault_at_a_point_and_gives_it_nodes() {
    List<Move> moves = List.of(RESTART, AIMED, CHECK);

    assertEquals(Optional.of(List.of(RESTART, AIMED)), Move.without(moves, 2));
    assertEquals(Optional.empty(), Move.without(moves, 1));
    assertEquals(
        List.of("db", "same"),
        Move.without(moves, 0).orElseThrow().stream().map(Move::nodes).toList());
  }
}
