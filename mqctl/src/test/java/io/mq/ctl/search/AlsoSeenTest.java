package io.mq.ctl.search;

import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.changed;
import static io.mq.ctl.search.Stories.failure;
import static io.mq.ctl.search.Stories.search;
import static io.mq.ctl.search.Stories.soundShop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.RaftCoverage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.drive.SideEvidence;
import io.mq.ctl.search.loop.Observations;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.NodeError;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.search.model.Quote;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.support.Escape;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.raft.RaftRule;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A result tells what the search has observed beside its verdict. */
class AlsoSeenTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Observations.FailedStart NO_AIO =
      new Observations.FailedStart(
          "n1 exited during startup.",
          List.of("io_setup: not implemented"),
          "failed-starts.log",
          true,
          1);

  @TempDir Path folder;

  private static String screen(SimulatedSearch search) {
    return String.join("\n", search.result().lines(false));
  }

  private static Result showing(Result it, Observed observed) {
    return new Result(
        it.outcome(),
        it.isWell(),
        false,
        it.tookMillis(),
        it.faults(),
        it.tests(),
        it.sights(),
        observed);
  }

  private static NodeError error(String message, String frame, long count, boolean isWithoutFault) {
    return new NodeError(
        message,
        !frame.isEmpty(),
        List.of(message),
        frame,
        List.of("n2"),
        count,
        1,
        isWithoutFault,
        "run/logs/n2.log");
  }

  @Test
  void an_error_that_only_reports_the_injected_fault_is_left_out() {
    List<Move> fullDisk = List.of(Move.after(0, Outage.DISK_FULL, "db", 0));
    List<Move> kill = List.of(Move.after(0, Outage.KILL, "db", 0));
    List<String> noSpace = List.of("ERROR cannot save", "Caused by: No space left on device");

    assertTrue(NodeError.isInjected(noSpace, fullDisk));
    assertTrue(NodeError.isInjected(List.of("Error: connect ECONNREFUSED"), kill));
    assertFalse(NodeError.isInjected(noSpace, kill));
    assertFalse(NodeError.isInjected(List.of("NullPointerException"), fullDisk));
    assertFalse(NodeError.isInjected(List.of("Error: connect ECONNREFUSED"), List.of()));
  }

  @Test
  void an_ok_shows_a_few_errors_with_exceptions_first_and_the_page_has_them_all()
      throws IOException {
    List<NodeError> errors =
        List.of(
            error("ERROR no metrics <b>", "", 9_000, true),
            error("ERROR retrying", "", 5_000, false),
            error("ConnectException: refused", "at Net.connect(Net.java:1)", 3_000, false),
            error("ERROR Apply task exception", "at Apply.run(Apply.java:48)", 640, true));

    SimulatedSearch search =
        search(soundShop(), "db:kill,db:pause", "")
            .distorting(it ->
                showing(
                    it,
                    new Observed(
                        errors, List.of(), Optional.empty(), Optional.empty(), Optional.empty())))
            .call(1)
            .call(HOURS);
    search.result(folder).write();

    assertEquals(Status.OK, search.status());
    assertEquals(4, search.jobs.stream().filter(it -> it.result().isPresent()).count());
    assertTrue(
        screen(search)
            .contains(
                """
                Also seen, and not judged:
                  web logged an exception 2,560 times, in 4 runs, also without any fault:
                    | ERROR Apply task exception
                    | at Apply.run(Apply.java:48)
                    log: runs/run/logs/n2.log
                  web logged an exception 12,000 times, in 4 runs:
                """),
        screen(search));
    assertFalse(screen(search).contains("no metrics"));
    assertTrue(
        Files.readString(folder.resolve("report.html")).contains(Escape.html("no metrics <b>")));
    assertEquals(
        4, Json.parse(Files.readString(folder.resolve("search.json"))).objects("also_seen").size());
  }

  @Test
  void the_errors_of_other_trials_do_not_stand_below_the_story_of_a_finding() {
    Observed noise =
        new Observed(
            List.of(error("ERROR retrying", "", 1, false)),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    List<String> story = List.of("db was killed");
    Quote quote = new Quote("It fails.", "repeat", story, story);
    UnaryOperator<Result> fails =
        it -> changed(it, failure(it, Symptom.Kind.WRONG_RESULT).quoting(quote), false);

    SimulatedSearch search =
        search(soundShop(), "db:kill", "")
            .distorting(it -> it.faults().haveActed() ? fails.apply(it) : showing(it, noise))
            .callUntilViolation(HOURS);

    assertTrue(
        screen(search).matches("(?s).*ERROR retrying.*\nVIOLATION .*db was killed.*"),
        screen(search));
  }

  @Test
  void a_stopped_storm_is_listed_with_its_silence_and_not_as_untried() {
    Model model = Models.all().stream().filter(it -> it.elects).findFirst().orElseThrow().fixed();
    Observed dead =
        new Observed(
            List.of(),
            List.of(),
            Optional.of(new Observed.Silence(108_000, 100_000)),
            Optional.empty(),
            Optional.empty());

    SimulatedSearch search =
        search(model, "storm random", "").call(1).stoppingNext(it -> showing(it, dead));

    assertTrue(screen(search).contains("Stopped before their end: random."), screen(search));
    assertTrue(
        screen(search)
            .contains("Nothing had succeeded for 108 s, the last 100 s of them without a fault."),
        screen(search));
    assertEquals(Status.UNDECIDED, search.status());
  }

  @Test
  void the_failure_of_a_stopped_trial_is_still_told_when_a_later_call_has_not_seen_it_again() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "")
            .call(1)
            .stoppingNext(it -> changed(it, failure(it, Symptom.Kind.EXIT), false));
    String told = "The trial db:kill was stopped before its end. It had shown a failure: It fails.";

    assertTrue(screen(search).contains(told), screen(search));
    assertFalse(screen(search).matches("(?s).*Not tried:[^\\n]*db.*"), screen(search));
    assertTrue(screen(search.call(HOURS)).contains(told), screen(search));
  }

  @Test
  void a_system_that_cannot_be_traced_is_quoted_and_is_ok_only_if_disk_faults_are_left_out() {
    SimulatedSearch all = search(soundShop(), "", "").failingUnderSupervisors(NO_AIO).call(HOURS);
    SimulatedSearch some =
        search(soundShop(), "", "power-loss").failingUnderSupervisors(NO_AIO).call(HOURS);
    SimulatedSearch none =
        search(soundShop(), "", "power-loss,disk-fail,disk-full")
            .failingUnderSupervisors(NO_AIO)
            .call(HOURS);

    assertEquals(
        List.of(Status.UNDECIDED, Status.UNDECIDED, Status.OK),
        List.of(all.status(), some.status(), none.status()));
    assertTrue(all.verdict().endsWith("add --skip power-loss,disk-fail,disk-full."), all.verdict());
    assertTrue(screen(all).contains("    | io_setup: not implemented"), screen(all));
    assertTrue(screen(none).contains("No fault was tried at a file operation"), screen(none));
  }

  /** Polls two nodes each second for a minute. The first one applies ten entries a second. */
  private static List<Observed.Lag> lags(LongUnaryOperator second, long faultUntil) {
    List<SideEvidence.Applied> polls = new ArrayList<>();
    for (long time = 0; time < 60; time++) {
      polls.add(new SideEvidence.Applied(time * SECOND, "n1", 10 * time));
      polls.add(new SideEvidence.Applied(time * SECOND, "n2", second.applyAsLong(time)));
    }
    return SideEvidence.lags(polls, (from, _) -> from < faultUntil * SECOND, "run");
  }

  @Test
  void a_replica_is_reported_only_if_it_stayed_behind_without_a_fault_and_then_caught_up() {
    LongUnaryOperator stuckUntil50 = time -> time < 50 ? Math.min(50, 10 * time) : 10 * time;

    assertEquals(List.of(new Observed.Lag("n2", 29_000, 50, 60, "run")), lags(stuckUntil50, 20));
    assertEquals(List.of(), lags(stuckUntil50, 45), "it was cut off for most of that time");
    assertEquals(List.of(), lags(time -> Math.max(0, 10 * time - 10), 0), "it trails by a second");
    assertEquals(
        List.of(),
        lags(time -> Math.min(50, 10 * time), 0),
        "a replica that never catches up is reported by the verdict instead");
  }

  @Test
  void what_a_node_forgot_is_listed_and_the_rules_of_raft_are_those_of_all_trials() {
    Model model = Models.all().stream().filter(it -> it.elects).findFirst().orElseThrow().fixed();
    UnaryOperator<Result> reporting =
        it -> {
          boolean hasFault = it.faults().haveActed();
          RaftRule rule = hasFault ? RaftRule.RISING_TERMS : RaftRule.ELECTION_SAFETY;
          RaftCoverage checked =
              new RaftCoverage(
                  List.of(rule),
                  List.of(RaftCoverage.Field.TERM),
                  false,
                  true,
                  List.of(),
                  Optional.empty());
          Optional<Observed.Forgotten> lapse =
              hasFault
                  ? Optional.of(new Observed.Forgotten("n2 came back with no vote.", "trial", 1))
                  : Optional.empty();
          return showing(
              it,
              new Observed(List.of(), List.of(), Optional.empty(), Optional.of(checked), lapse));
        };

    SimulatedSearch search =
        search(model, "storm cut-leader", "").distorting(reporting).call(HOURS);

    assertEquals(Status.OK, search.status());
    assertTrue(
        screen(search).contains("Also seen, and not judged:\n  n2 came back with no vote."),
        screen(search));
    assertTrue(screen(search).contains(": Election Safety and Rising Terms.\n"), screen(search));
    assertTrue(screen(search).contains("Send raft.stored to check"), screen(search));
  }
}
