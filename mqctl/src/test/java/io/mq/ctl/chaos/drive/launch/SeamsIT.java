package io.mq.ctl.chaos.drive.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.run.ChaosRun;
import io.mq.ctl.chaos.drive.run.FakeSystem;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.trial.Site;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.trial.Trial.Limits;
import io.mq.ctl.chaos.drive.trial.Trial.Patience;
import io.mq.ctl.chaos.drive.watch.UsualErrors;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Rule;
import io.mq.ctl.chaos.judge.Rules;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A rule, a kind of evidence and a loop over trials each need one file, and no change elsewhere.
 */
@Timeout(180)
class SeamsIT {

  @TempDir Path runs;

  private Trial trial() {
    Choices choices = new Choices(new Subject.Mqnodes(5), () -> null);
    choices.faults = Optional.of(List.of());
    choices.durationMillis = Optional.of(30L);
    choices.sessions = Optional.of(WorkloadPlan.Sessions.NONE);
    choices.minimum = Optional.of(1);
    return choices.trial(runs, "seams");
  }

  @Test
  void a_new_rule_judges_new_evidence_from_the_folder_alone() throws IOException {
    FakeSystem system = new FakeSystem(true);
    RunFolder recorded =
        ChaosRun.record(
            trial(),
            Testbed.draw(trial(), system.traits()),
            new Site(system, Optional.empty(), false, true, Site.Use.plain(new UsualErrors())),
            _ -> {});
    try (EvidenceLog evidence = new EvidenceLog(recorded)) {
      evidence.add(new SizeRule.ClusterSize(0, system.nodes().size()));
    }
    RunFolder moved = new RunFolder(Files.move(recorded.path(), runs.resolve("elsewhere")));

    Facts facts = RunResult.judge(moved).verdict().facts();
    RunVerdict enough = RunVerdict.judge(facts, rulesAnd(new SizeRule(5)));
    RunVerdict tooFew = RunVerdict.judge(facts, rulesAnd(new SizeRule(7)));

    assertEquals(Status.OK, enough.status(), enough.worst().toString());
    assertEquals(Status.UNDECIDED, tooFew.status());
    assertEquals("only 5 nodes took part", new VerdictText(tooFew).reason());
  }

  private static List<Rule> rulesAnd(Rule more) {
    return Stream.concat(Rules.ALL.stream(), Stream.of(more)).toList();
  }

  @Test
  void a_new_loop_runs_its_trials_on_one_system_until_one_fails() throws IOException {
    FakeSystem system = new FakeSystem(true, FakeSystem.Bug.N1_DOES_NOT_START_AGAIN);
    Trial usual = trial();
    Limits limits = new Limits(1, new Patience(1_000, 1_000));
    Trial brief = new Trial(usual.system(), usual.driver(), usual.schedule(), limits, runs, "turn");

    List<RunResult> results;
    try (Testbed testbed = new Testbed(system, Optional.empty(), List.of(), () -> {})) {
      results = KillInTurn.run(testbed, brief, List.of("n3", "n2", "n1", "n4"));
    }

    assertEquals(
        List.of(Status.OK, Status.OK, Status.UNDECIDED),
        results.stream().map(result -> result.verdict().status()).toList());
    assertTrue(results.getLast().reason().contains("n1 does not answer"));
    assertTrue(results.stream().allMatch(result -> Files.exists(result.folder().report())));
  }
}
