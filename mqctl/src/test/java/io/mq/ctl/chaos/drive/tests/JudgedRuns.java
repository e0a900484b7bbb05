package io.mq.ctl.chaos.drive.tests;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.tests.Baseline;
import io.mq.ctl.chaos.judge.tests.CommandJudge;
import io.mq.ctl.chaos.judge.tests.Suspect;
import io.mq.ctl.chaos.judge.tests.TestResult;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.ctl.os.sidecar.KeptRequests;
import io.mq.ctl.search.shops.SuiteRun;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import javax.xml.stream.XMLStreamException;

/** Does for the run of a generated test what {@link TestRunner} does for a process. */
public final class JudgedRuns {

  private final CommandJudge judge;
  private final Map<String, String> options;
  private final Map<String, Baseline> baselines;

  public JudgedRuns(Map<String, String> options, Map<String, Baseline> baselines) {
    judge = new CommandJudge(options, baselines, true);
    this.options = options;
    this.baselines = baselines;
  }

  public TestEnd judge(SuiteRun run, Phase phase, List<Outage> outages) {
    ContactLog.Report report = run.contacts();
    CommandRun ended =
        new CommandRun(
            run.exitCode(),
            run.output,
            run.report().map(xml -> cases(xml, run)).orElse(List.of()),
            new Traffic(report.contacts(), Traffic.View.EXACT, report.usesOlder()),
            outages,
            run.fromMillis,
            run.toMillis());
    return judge.judge("test", phase, ended, false, true).end();
  }

  private static List<TestCase> cases(String xml, SuiteRun run) {
    try {
      return JunitReport.read(new StringReader(xml), run.fromMillis, run.toMillis());
    } catch (XMLStreamException e) {
      throw new AssertionError(xml, e);
    }
  }

  /** Returns the output of the run whose work is lost. */
  public Optional<List<String>> findLostWork(Recovered shop) {
    try {
      return shop.findLostWork(judge, "test").map(TestResult::output);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** The supplier runs the tests without a fault. */
  public void findLateWork(
      LateWork lateWork, Recovered shop, Supplier<SuiteRun> tests, LateWork.Reset reset) {
    LateWork.Control control =
        () -> {
          JudgedRuns aside = new JudgedRuns(options, baselines);
          var _ = aside.judge(tests.get(), Phase.AFTER, List.of());
          return aside.judge.latestPass("test");
        };
    Optional<Suspect> suspect = judge.suspect();
    if (suspect.isPresent()
        && assertDoesNotThrow(
            () -> lateWork.mayExplain(suspect.get(), shop, control, reset, _ -> {}))) {
      judge.sawLateWork();
    }
  }

  public void report(long nanos, EvidenceLog log) {
    judge.observations(nanos).forEach(log::add);
  }

  /** Returns a system whose tests pass, and whose limit has just ended. */
  public static Recovered answering(IntFunction<KeptRequests.Reply> answers) {
    return new Recovered() {
      @Override
      public KeptRequests.Reply repeat(String node, int request) {
        return answers.apply(request);
      }

      @Override
      public boolean pause() {
        return false;
      }

      @Override
      public boolean passes() {
        return true;
      }
    };
  }
}
