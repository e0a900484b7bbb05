package io.mq.ctl.chaos.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.workload.TestsWorkload;
import io.mq.ctl.chaos.workload.TestsWorkload.Phase;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.KeptRequests.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A test hands in a job, sleeps through an outage, and finds the job still waiting. */
class LateWorkTest {

  private final CommandJudge judge =
      new CommandJudge(Map.of(TestsWorkload.BACK_WITHIN, "9s"), new HashMap<>(), true);

  private void run(Phase phase, String answer, List<Outage> outages) {
    List<Contact> contacts =
        List.of(
            TestResultTest.said(100, 100, "POST /jobs", "taken"),
            TestResultTest.said(800, 800, "GET /jobs", answer));
    TestResult.Ended run =
        new TestResult.Ended(
            answer.equals("done") ? 0 : 1,
            List.of("expected done, got " + answer),
            List.of(),
            new Traffic(contacts, Traffic.View.EXACT),
            outages,
            1,
            900);
    var _ = judge.judge("test", phase, run, false, true);
  }

  @ParameterizedTest
  @CsvSource({"200, done, true", "200, waiting, false", "503, sorry, false"})
  void the_job_was_late_only_if_a_new_answer_comes_that_is_no_error(
      int status, String answer, boolean isLate) throws Exception {
    run(Phase.BEFORE, "done", List.of());
    run(Phase.DURING, "waiting", List.of(new Outage(List.of("n2"), 400, 600, true, 0)));
    List<String> log = new ArrayList<>();

    judge.findLateWork(JudgedRuns.answering(_ -> new Reply(status, answer.hashCode())), log::add);

    assertEquals(isLate, log.getLast().endsWith("may only have been late"), log.toString());
  }
}
