package io.mq.ctl.chaos.drive.run;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.driver.WorkloadDriver;
import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.load.WorkloadPlan.Sessions;
import io.mq.ctl.chaos.drive.run.FakeSystem.Bug;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.drive.schedule.ScheduleShrinker;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.trial.SchedulePlan;
import io.mq.ctl.chaos.drive.trial.Site;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.trial.Trial.Limits;
import io.mq.ctl.chaos.drive.trial.Trial.Patience;
import io.mq.ctl.chaos.drive.watch.UsualErrors;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.FaultInjected;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.support.Threads;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.Operation;
import io.mq.shared.id.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole runs on a system in memory. */
@Timeout(180)
class ChaosRunIT {

  private static final WorkloadPlan PLAN =
      new WorkloadPlan("queue", 4, 4_000, 2, Sessions.NONE, 1_000, List.of());
  private static final PlannedFault KILL = PlannedFault.at(10, "kill", "n1", 5);
  private static final PlannedFault CUT = PlannedFault.at(5, "partition", "n1 | rest", 5);

  private static final long HOUR_MILLIS = 3_600_000;
  private static final Patience PATIENT = new Patience(HOUR_MILLIS, HOUR_MILLIS);

  /** For systems that never make progress, however long a run waits. */
  private static final Patience SHORT_IDLE = new Patience(HOUR_MILLIS, 60);

  @TempDir Path folder;

  private final List<String> log = new CopyOnWriteArrayList<>();

  private RunResult run(FakeSystem system, long durationMillis, PlannedFault... faults)
      throws Exception {
    Schedule schedule = new Schedule(OptionalLong.of(1), durationMillis, List.of(faults));
    return run(system, schedule);
  }

  private RunResult run(FakeSystem system, Schedule schedule) throws Exception {
    return run(system, schedule, PATIENT);
  }

  private RunResult run(FakeSystem system, Schedule schedule, Patience patience) throws Exception {
    return run(system, schedule, patience, PLAN);
  }

  private RunResult run(FakeSystem system, Schedule schedule, Patience patience, WorkloadPlan plan)
      throws Exception {
    Trial trial =
        new Trial(
            new Subject.Selected(),
            new QuickQueues(plan),
            new SchedulePlan.Fixed(schedule),
            new Limits(1, patience),
            folder,
            "test");
    Site site = shared(system);
    return RunResult.judge(ChaosRun.record(trial, schedule, site, log::add));
  }

  private RunResult interruptWhen(
      Callable<Boolean> condition, FakeSystem system, PlannedFault fault) throws Exception {
    FutureTask<RunResult> run = new FutureTask<>(() -> run(system, HOUR_MILLIS, fault));
    Thread thread = Thread.ofVirtual().start(run);
    try {
      waitFor("the moment to interrupt").until(condition);
    } finally {
      thread.interrupt();
    }
    return run.get();
  }

  @Test
  void the_groups_of_a_partition_are_recorded_as_fields() throws Exception {
    RunResult result = run(new FakeSystem(true), 30, CUT);

    assertEquals(
        List.of(List.of("n1"), List.of("n2", "n3", "n4", "n5")),
        result.verdict().facts().evidence().all(FaultInjected.class).getFirst().details().groups());
  }

  @Test
  void a_line_that_means_a_bug_ends_a_long_run_as_a_violation() throws Exception {
    FakeSystem system = new FakeSystem(true);
    Path file = folder.resolve("n1.log");
    system.logs = Map.of(new NodeId(1), new NodeLog(file));
    system.bugPatterns = List.of("panic: ");
    FutureTask<RunResult> run =
        new FutureTask<>(
            () -> run(system, HOUR_MILLIS, PlannedFault.at(10, "kill", "n1", HOUR_MILLIS)));
    Thread.ofVirtual().start(run);

    waitFor("the kill").until(() -> log.stream().anyMatch(it -> it.contains("killed")));
    Files.writeString(file, "panic: index 7\n");
    RunVerdict verdict = run.get().verdict();

    assertEquals(
        "n1 logged a line that matches fail_on_log: \"panic: index 7\". Before that, n1 was"
            + " killed.",
        new VerdictText(verdict).reason());
    assertEquals(List.of("BUG_LOGGED"), verdict.kinds());
    assertTrue(system.isUndisturbed());
  }

  @Test
  void a_run_whose_logs_could_not_be_checked_is_not_ok() throws Exception {
    FakeSystem system = new FakeSystem(true);
    Path file = Files.writeString(folder.resolve("n1.log"), "a".repeat(200) + "\n");
    system.logs = Map.of(new NodeId(1), new NodeLog(file));
    system.bugPatterns = List.of("(.*a){20}b");

    assertEquals("UNCHECKED_LOGS", run(system, 30, KILL).verdict().code());
  }

  @Test
  void a_sound_system_is_ok_and_left_undisturbed() throws Exception {
    FakeSystem system = new FakeSystem(true);

    RunResult result = run(system, 30, CUT, KILL, PlannedFault.at(20, "pause", "n2 n3", 10_000));

    assertEquals(Status.OK, result.verdict().status(), result.reason());
    assertEquals(
        "{partition=1, kill=1, pause=1}",
        result.verdict().facts().effectiveFaults().toString(),
        log.toString());
    assertTrue(system.isUndisturbed());
    assertEquals(0, system.topics());
  }

  @Test
  void lost_messages_are_proven_without_an_empty_answer() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.FORGETS_MESSAGES_WHEN_A_NODE_STOPS);

    RunVerdict verdict = run(system, 30, KILL).verdict();

    assertEquals(List.of("LOST"), verdict.kinds(), new VerdictText(verdict).reason());
    assertEquals(
        verdict.history().report().accounting().unaccounted(),
        verdict.history().report().accounting().lost());
  }

  @Test
  void a_topic_that_is_gone_is_a_violation() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.FORGETS_TOPICS_WHEN_A_NODE_STOPS);

    RunVerdict verdict = run(system, 30, KILL).verdict();

    assertTrue(verdict.kinds().contains("TOPIC_CREATED_TWICE"), new VerdictText(verdict).reason());
  }

  @Test
  void messages_that_come_twice_are_a_violation() throws Exception {
    RunVerdict verdict = run(new FakeSystem(true, Bug.DELIVERS_TWICE), 30).verdict();

    assertTrue(verdict.kinds().contains("DUPLICATE"), new VerdictText(verdict).reason());
  }

  @Test
  void a_drain_ends_even_if_messages_come_forever() throws Exception {
    RunVerdict verdict = run(new FakeSystem(true, Bug.DELIVERS_FOREVER), 30).verdict();

    assertTrue(verdict.kinds().contains("DUPLICATE"), new VerdictText(verdict).reason());
  }

  @Test
  void a_system_that_stops_serving_without_a_fault_has_stalled() throws Exception {
    Schedule schedule = new Schedule(OptionalLong.of(1), HOUR_MILLIS, List.of());

    RunVerdict verdict =
        run(new FakeSystem(true, Bug.STOPS_SERVING), schedule, SHORT_IDLE).verdict();

    assertEquals(List.of("STALLED"), verdict.kinds(), new VerdictText(verdict).reason());
    assertTrue(log.toString().contains("ending the run"), log.toString());
  }

  @Test
  void a_system_that_serves_without_one_node_has_not_stalled() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.N1_DOES_NOT_START_AGAIN);
    Schedule schedule = new Schedule(OptionalLong.of(1), 30, List.of(KILL));

    RunVerdict verdict = run(system, schedule, new Patience(100, 60)).verdict();

    assertEquals(Status.UNDECIDED, verdict.status(), new VerdictText(verdict).reason());
    assertTrue(
        new VerdictText(verdict).reason().contains("n1 does not answer"),
        new VerdictText(verdict).reason());
    assertEquals(
        "topic t-q1 no longer accepts messages: not acknowledged",
        verdict.facts().drained().orElseThrow().problem());
  }

  @Test
  void a_replica_that_refuses_everything_after_its_restart_has_not_recovered() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.N3_REFUSES_ALL_AFTER_A_STOP);
    WorkloadPlan clientForEachNode =
        new WorkloadPlan("queue", 5, 4_000, 2, Sessions.NONE, 1_000, List.of());
    String text =
        "{duration: 1h, linger: 0s, faults: [{when: acknowledged >= 300, kind: kill, nodes: n3,"
            + " for: 5ms}]}";

    RunResult result =
        run(
            system,
            ScheduleFile.parse(text, _ -> {}),
            new Patience(100, HOUR_MILLIS),
            clientForEachNode);

    assertEquals(Status.UNDECIDED, result.verdict().status(), result.reason());
    assertTrue(
        result.reason().contains("n3 acknowledged requests before the faults, but none since"),
        result.reason());
  }

  @Test
  void a_drain_without_progress_ends() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.BLOCKS_A_TOPIC_AFTER_A_FAULT);

    Schedule schedule = new Schedule(OptionalLong.of(1), 30, List.of(CUT));

    RunVerdict verdict = run(system, schedule, SHORT_IDLE).verdict();

    assertEquals("no progress while draining topic t-q2", new VerdictText(verdict).reason());
  }

  @Test
  void answers_that_break_the_api_are_named_as_the_reason_for_a_failed_drain() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.BLOCKS_A_TOPIC_AFTER_A_FAULT, Bug.ANSWERS_NULL);
    Schedule schedule = new Schedule(OptionalLong.of(1), 30, List.of(CUT));

    String reason = run(system, schedule, SHORT_IDLE).reason();

    assertTrue(reason.matches(".* broke the API.* n1 answered with null; .*"), reason);
  }

  @Test
  void the_headline_of_a_stall_has_the_answers_that_broke_the_api() throws Exception {
    Schedule schedule = new Schedule(OptionalLong.of(1), 30, List.of());

    String reason =
        run(new FakeSystem(true, Bug.ALWAYS_ANSWERS_NULL), schedule, SHORT_IDLE).reason();

    assertTrue(reason.matches("No fault needed: .* stalled.* answered with null\\."), reason);
  }

  @Test
  void the_random_storm_does_not_cure_a_stuck_replica_with_its_next_election() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.PAUSED_FOLLOWER_STAYS_BEHIND_UNTIL_AN_ELECTION);
    system.hasRoles = true;

    // This variant pauses and resumes a minority, and would then depose the leader.
    RunVerdict verdict = run(system, oneRandomTry("pause", 7), new Patience(500, 250)).verdict();

    assertTrue(
        new VerdictText(verdict).reason().contains("applied nothing for"),
        new VerdictText(verdict).reason() + log);
  }

  @Test
  void a_storm_ends_instead_of_curing_a_stuck_replica_with_its_next_try() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.CUT_FOLLOWER_STAYS_BEHIND_UNTIL_AN_ELECTION);
    system.hasRoles = true;
    Schedule schedule =
        ScheduleFile.parse(
            "{duration: 1h, linger: 0s, faults: [{kind: storm, situation: far-behind, for: 1m}]}",
            _ -> {});

    RunVerdict verdict = run(system, schedule, new Patience(500, 250)).verdict();

    assertTrue(
        new VerdictText(verdict).reason().contains("applied nothing for"),
        new VerdictText(verdict).reason() + log);
    assertTrue(log.toString().contains("storm far-behind: 1 try"), log.toString());
  }

  @Test
  void a_majority_without_a_leader_is_held_and_recorded_although_healing_would_cure_it()
      throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.SECOND_ELECTION_NEEDS_ALL_NODES);
    system.hasRoles = true;
    String schedule = "{duration: 1h, linger: 0s, faults: [{kind: storm, situation: random}]}";

    RunVerdict verdict =
        run(system, ScheduleFile.parse(schedule, _ -> {}), new Patience(500, 250)).verdict();

    String reason = new VerdictText(verdict).reason();
    assertTrue(reason.contains("were up and connected, but had no leader"), reason + log);
    assertTrue(system.isUndisturbed());
  }

  @Test
  void no_fault_is_after_reads_alone_while_a_write_of_the_storm_is_still_to_arrive()
      throws Exception {
    FakeSystem system = new FakeSystem(true);
    system.hasRoles = true;
    // The storm sends five writes to its first leader, each from a new client. The last two start
    // only after the storm's first step, which in this variant is meant to follow reads alone.
    AtomicInteger clientsOfN1 = new AtomicInteger();
    system.beforeConnect =
        node -> {
          if (node == 0 && clientsOfN1.incrementAndGet() > 6) {
            waitFor("the first step").until(() -> stormSteps().size() > 1);
          }
        };

    var _ = run(system, oneRandomTry("partition", 1));

    assertTrue(stormSteps().get(1).endsWith(", while writes were waiting"), log.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "31, so that elections overlap, after an election on slow links",
    "12, to leave it behind, after n. returned"
  })
  void the_random_storm_strikes_after_a_slow_election_and_as_a_node_returns(
      int variant, String preparation, String moment) throws Exception {
    FakeSystem system = new FakeSystem(true);
    system.hasRoles = true;

    RunVerdict verdict = run(system, oneRandomTry("partition, delay", variant)).verdict();

    String steps = String.join("\n", stormSteps());
    assertTrue(steps.matches("(?s).*" + preparation + ".*" + moment + ".*"), steps);
    assertEquals(Status.OK, verdict.status(), new VerdictText(verdict).reason());
    assertTrue(system.isUndisturbed());
  }

  /** As with pre-vote, a minority of this system's nodes begins no new term. */
  @Test
  void voters_restart_in_an_election_even_if_a_pause_does_not_depose_the_leader() throws Exception {
    FakeSystem system = new FakeSystem(true);
    system.hasRoles = true;
    String schedule =
        "{duration: 1h, linger: 0s, faults: [{kind: storm, situation: voter-restart}]}";

    var _ = run(system, ScheduleFile.parse(schedule, _ -> {}));

    assertTrue(log.toString().contains("storm voter-restart: 1 try, "), log.toString());
  }

  @Test
  void a_restart_of_voters_is_cut_short_if_the_sleepers_have_missed_several_terms()
      throws Exception {
    FakeSystem system = new FakeSystem(true);
    system.hasRoles = true;
    system.roles.termsPerElection = 3;
    String schedule =
        "{duration: 1h, linger: 0s, faults: [{kind: storm, situation: voter-restart}]}";

    var _ = run(system, ScheduleFile.parse(schedule, _ -> {}));

    assertTrue(
        log.toString().matches("(?s).*voter-restart: 1 try[^,]*cut short.*"), log.toString());
  }

  @Test
  void slow_answers_in_a_storm_are_not_said_to_have_come_without_a_fault() throws Exception {
    FakeSystem system = new FakeSystem(true);
    system.hasRoles = true;
    system.disturbedAnswerMillis = PLAN.timeoutMillis() / 4;
    String schedule =
        "{duration: 1h, linger: 600ms, faults: [{kind: storm, situation: cut-leader, for: 4s}]}";

    RunVerdict verdict = run(system, ScheduleFile.parse(schedule, _ -> {})).verdict();

    Course.LastServed end = verdict.facts().evidence().last(Course.LastServed.class).orElseThrow();
    assertEquals(Optional.empty(), end.chokedAt());
  }

  private static Schedule oneRandomTry(String steps, int variant) throws Exception {
    return ScheduleFile.parse(
        "{duration: 1h, linger: 0s, faults: [{kind: storm, situation: random, steps: [%s],"
                .formatted(steps)
            + " variant: %d, for: 1ms}]}".formatted(variant),
        _ -> {});
  }

  private List<String> stormSteps() {
    return log.stream().filter(it -> it.contains("storm random, try")).toList();
  }

  @Test
  void a_fault_that_cannot_be_cleared_is_cleared_later() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.KEEPS_FAULTS_AT_FIRST);

    RunVerdict verdict = run(system, 30, PlannedFault.at(5, "partition", "n1 | rest", 0)).verdict();

    assertEquals(Status.OK, verdict.status(), new VerdictText(verdict).reason());
    assertTrue(log.toString().contains("cannot clear partition yet: not yet"), log.toString());
    assertTrue(system.isUndisturbed());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 30})
  void counts_pace_a_schedule_however_slow_the_system_is(int answerMillis) throws Exception {
    FakeSystem system = new FakeSystem(true);
    system.answerMillis = answerMillis;
    String text =
        """
        duration: 1h
        until: acknowledged >= 40
        faults:
          - {when: acknowledged >= 20, kind: pause, nodes: n2, until: acknowledged >= 30, for: 1h}
        """;

    Facts facts = run(system, ScheduleFile.parse(text, _ -> {})).verdict().facts();

    List<FaultEvent> pause = HistoryReader.read(folder.resolve("latest/history.jsonl")).faults();
    long begin = pause.getFirst().index();
    long end = pause.getLast().index();
    assertTrue(acknowledgedBetween(facts, 0, begin) >= 20, log.toString());
    assertTrue(acknowledgedBetween(facts, begin, end) >= 30, log.toString());
    assertTrue(acknowledgedBetween(facts, end, Long.MAX_VALUE) >= 40, log.toString());
  }

  private static long acknowledgedBetween(Facts facts, long fromIndex, long toIndex) {
    return facts.operations().stream()
        .filter(it -> it.outcome() == Operation.Outcome.OK && !it.process().startsWith("drain"))
        .filter(it -> it.callIndex() >= fromIndex && it.returnIndex() < toIndex)
        .count();
  }

  @Test
  void a_fault_whose_condition_never_holds_is_left_out() throws Exception {
    String text =
        "{duration: 30ms, faults: [{kind: pause, nodes: n2}, {when: term > 1000, kind: kill}]}";

    RunVerdict verdict = run(new FakeSystem(true), ScheduleFile.parse(text, _ -> {})).verdict();

    assertEquals("{pause=1, kill=0}", verdict.facts().effectiveFaults().toString());
  }

  @Test
  void the_schedule_begins_when_slow_clients_have_connected() throws Exception {
    FakeSystem system = new FakeSystem(true);
    system.setupMillis = 100;

    var _ = run(system, 30, CUT);

    assertEquals(1 + PLAN.clients(), system.clientsAtFault, "one more creates the topics");
  }

  @Test
  void the_time_in_which_clients_connect_is_no_silence_of_the_system() throws Exception {
    FakeSystem system = new FakeSystem(true);
    system.beforeConnect = node -> Threads.sleep(node == 3 ? 2_000 : 0);
    system.answerMillis = 300;
    Schedule schedule = new Schedule(OptionalLong.of(1), 300, List.of());

    var _ = run(system, schedule, new Patience(HOUR_MILLIS, 1_000));

    assertFalse(log.toString().contains("ending the run"), log.toString());
  }

  @Test
  void a_fault_that_is_slow_to_inject_lasts_as_long_as_planned() throws Exception {
    FakeSystem system = new FakeSystem(true);
    system.setupMillis = 100;

    PlannedFault cut = PlannedFault.at(0, "partition", "n1 | rest", 100);
    var _ = interruptWhen(() -> log.toString().contains(" ended"), system, cut);

    assertTrue(system.faultMillis >= 99, "in effect for " + system.faultMillis + " ms");
  }

  @Test
  void only_a_minority_is_stopped_if_the_nodes_forget() throws Exception {
    FakeSystem system = new FakeSystem(false);

    RunVerdict verdict = run(system, 30, PlannedFault.at(5, "kill", "all", 5), KILL).verdict();

    assertEquals(Status.OK, verdict.status(), new VerdictText(verdict).reason());
    assertEquals(2, system.mostStopped);
    assertEquals(1, verdict.facts().effectiveFaults().get("kill"), "no time to catch up");
  }

  @Test
  void an_interrupt_clears_all_faults_and_keeps_what_was_recorded() throws Exception {
    FakeSystem system = new FakeSystem(true);
    PlannedFault pause = PlannedFault.at(0, "pause", "n1", HOUR_MILLIS);

    RunResult result = interruptWhen(() -> !system.isUndisturbed(), system, pause);

    assertTrue(result.wasInterrupted());
    assertEquals(Status.UNDECIDED, result.verdict().status());
    assertTrue(system.isUndisturbed());
    assertEquals(0, system.topics());
  }

  @Test
  void a_schedule_shrinks_to_the_fault_that_matters() throws Exception {
    Schedule schedule =
        new Schedule(
            OptionalLong.of(1), 30, List.of(CUT, KILL, PlannedFault.at(20, "pause", "n2", 5)));

    ScheduleShrinker shrinker =
        new ScheduleShrinker(
            schedule,
            candidate ->
                run(new FakeSystem(true, Bug.FORGETS_MESSAGES_WHEN_A_NODE_STOPS), candidate)
                    .verdict()
                    .kinds()
                    .contains("LOST"),
            1,
            HOUR_MILLIS,
            log::add);

    assertEquals(1, shrinker.shrink(1));
    assertEquals(List.of(KILL), shrinker.smallest().faults());
  }

  @Test
  void a_trial_of_an_hour_ends_at_a_wrong_answer_without_waiting_for_the_recovery()
      throws Exception {
    Client forgetful =
        new Client() {
          @Override
          public Reply invoke(Request request, int timeoutMillis) {
            return new Reply(Operation.Outcome.OK, null, "n1", 200, null);
          }

          @Override
          public void close() {}
        };
    WorkloadPlan registers =
        new WorkloadPlan(
            "lin-kv",
            2,
            50,
            1,
            Sessions.NONE,
            1_000,
            List.of(WorkloadPlan.Option.time(TestsWorkload.BACK_WITHIN, HOUR_MILLIS)));
    Schedule schedule = new Schedule(OptionalLong.of(1), HOUR_MILLIS, List.of(KILL));
    Trial trial =
        new Trial(
            new Subject.Selected(),
            new WorkloadDriver.Clients(registers, Optional.of((_, _, _) -> forgetful)),
            new SchedulePlan.Fixed(schedule),
            new Limits(1, PATIENT),
            folder,
            "test");
    Site site = shared(new FakeSystem(true, Bug.N1_DOES_NOT_START_AGAIN));

    RunVerdict verdict =
        RunResult.judge(ChaosRun.record(trial, schedule, site, log::add)).verdict();

    assertEquals(
        Symptom.Kind.WRONG_RESULT, new VerdictText(verdict).symptom().orElseThrow().kind());
    assertTrue(verdict.facts().recovery().isEmpty());
  }

  private static Site shared(SystemUnderTest system) {
    return new Site(system, Optional.empty(), true, true, Site.Use.plain(new UsualErrors()));
  }
}
