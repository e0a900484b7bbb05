package io.mq.ctl.chaos.judge.tests;

import static io.mq.ctl.chaos.judge.tests.TestResultTest.failed;
import static io.mq.ctl.chaos.judge.tests.TestResultTest.http;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.os.sidecar.Contact;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A single run has no later experiment, so it judges by what its cases have met. */
class PlainRunTest {

  private static TestEnd end(int status, List<TestCase> cases, Contact... contacts) {
    Outage outage = new Outage(List.of("n1"), 400, 600, false, status);
    return TestResult.of(
            new CommandRun(
                1,
                List.of(),
                cases,
                new Traffic(List.of(contacts), Traffic.View.EXACT),
                List.of(outage),
                1,
                20_000),
            new TestResult.Leniency(Optional.empty(), _ -> false, status == 0),
            Baseline.NONE)
        .end();
  }

  @Test
  void an_error_from_mqctl_itself_excuses_only_the_checks_that_can_have_met_it() {
    TestCase own = failed("assert 503 == 200", 1, 900);
    Contact[] contacts = {http(300, "GET /a", 200), http(500, "GET /b", 503)};

    assertEquals(TestEnd.REJECTED, end(503, List.of(own, own), contacts));
    assertEquals(
        TestEnd.UNCONFIRMED, end(503, List.of(own, failed("assert 2 == 1", 1, 900)), contacts));
  }

  @Test
  void a_poll_that_cannot_be_repeated_convicts_only_if_it_was_patient() {
    Contact first = http(700, "POST /job", 200);

    assertEquals(TestEnd.UNCONFIRMED, end(0, List.of(), first, http(2_000, "POST /job", 200)));
    assertEquals(TestEnd.FAILED, end(0, List.of(), first, http(9_000, "POST /job", 200)));
  }
}
