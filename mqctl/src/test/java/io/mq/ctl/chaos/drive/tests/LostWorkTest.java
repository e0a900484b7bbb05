package io.mq.ctl.chaos.drive.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Course.Unchecked;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.tests.CommandJudge;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.ctl.os.sidecar.KeptRequests;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A test polls for a job that an outage has lost, gives up, and sends some more requests. */
class LostWorkTest {

  private final CommandJudge judge =
      new CommandJudge(Map.of(TestsWorkload.BACK_WITHIN, "9s"), new HashMap<>(), true);
  private long now = 100;

  private void send(ContactLog log, String request, int status, String answer) {
    ContactLog.Flow flow = log.open(new NodeId(2), 80);
    flow.accepted();
    var _ = flow.asked();
    flow.sent(() -> request + " HTTP/1.1\r\n\r\n");
    flow.answered();
    flow.received(() -> "HTTP/1.1 " + status + " \r\n\r\n" + answer);
    flow.end(Contact.End.BY_TEST);
  }

  private void run(Phase phase, int job, String method, int... statuses) {
    boolean fails = phase == Phase.DURING;
    ContactLog log = new ContactLog(() -> now++);
    for (int poll = 0; poll < (fails ? 3 : 1); poll++) {
      send(log, "GET /jobs/" + job, 200, fails ? "waiting" : "done");
    }
    for (int status : statuses) {
      send(log, method + " /jobs", status, "noted");
    }
    Traffic traffic = new Traffic(log.since(0).contacts(), Traffic.View.EXACT);
    List<Outage> outages = List.of(new Outage(List.of("n1"), 10, 20, true, 0));
    var _ =
        judge.judge(
            "test",
            phase,
            new CommandRun(fails ? 1 : 0, List.of(), List.of(), traffic, outages, 1, now),
            false,
            true);
  }

  private boolean findsLostJob(String method, int usualStatus, int... statuses)
      throws InterruptedException {
    run(Phase.BEFORE, 1, method, usualStatus);
    run(Phase.DURING, 2, method, statuses);
    run(Phase.AFTER, 3, method, usualStatus);
    int lost = "GET /jobs/2".hashCode();
    return JudgedRuns.answering(request ->
            new KeptRequests.Reply(200, (request == lost ? "waiting" : "done").hashCode()))
        .findLostWork(judge, "test")
        .isPresent();
  }

  @ParameterizedTest
  @CsvSource({"POST, 400", "PUT, 422", "DELETE, 403", "HEAD, 200", "OPTIONS, 200"})
  void a_request_that_is_refused_or_only_reads_has_cancelled_nothing(String method, int status)
      throws Exception {
    assertTrue(findsLostJob(method, status, status));
    assertEquals(Optional.empty(), judge.asked(0).whyNotLostWork());
  }

  @ParameterizedTest
  @CsvSource({"POST, LATER_WRITE", "DELETE, LATER_DELETE"})
  void a_write_that_is_accepted_may_have_cancelled_the_job_and_the_evidence_says_so(
      String method, Unchecked reason) throws Exception {
    assertFalse(findsLostJob(method, 200, 200));
    assertEquals(Optional.of(reason), Course.Asked.NONE.plus(judge.asked(0)).whyNotLostWork());
  }

  @Test
  void a_retry_may_be_refused_because_its_first_attempt_has_deleted_the_job() throws Exception {
    assertFalse(findsLostJob("DELETE", 200, 502, 404));
  }

  @Test
  void the_evidence_of_an_earlier_release_has_no_reason() throws Exception {
    Course.Asked old =
        Json.parse("{\"time\":1,\"wrongAnswers\":true,\"lostWork\":false}").as(Course.Asked.class);

    assertEquals(Optional.empty(), old.whyNotWrongAnswers());
    assertEquals(Optional.of(Unchecked.UNKNOWN), old.whyNotLostWork());
  }
}
