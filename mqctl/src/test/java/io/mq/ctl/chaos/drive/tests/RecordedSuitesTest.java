package io.mq.ctl.chaos.drive.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.SeenFailure.Sign;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.tests.CommandJudge;
import io.mq.ctl.chaos.judge.tests.TestResult;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.ctl.os.sidecar.KeptRequests;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays runs of real test runners, which {@code src/test/suites/record.py} has saved. */
class RecordedSuitesTest {

  /** The shop closes each connection after one answer. */
  public record Exchange(long asked, String request, String answer) {}

  public record Run(
      String trouble,
      long began,
      long ended,
      int code,
      String report,
      String output,
      List<Exchange> exchanges) {}

  private final CommandJudge judge =
      new CommandJudge(Map.of(TestsWorkload.BACK_WITHIN, "60s"), new HashMap<>(), true);
  private final Map<Integer, KeptRequests.Reply> answers = new HashMap<>();

  private TestResult replay(String suite, String trouble, Phase phase) throws Exception {
    String line =
        Files.readAllLines(Path.of("src/test/suites", suite + ".jsonl")).stream()
            .filter(it -> it.startsWith("{\"trouble\": \"" + trouble))
            .findFirst()
            .orElseThrow();
    Run run = Json.parse(line).as(Run.class);
    AtomicLong now = new AtomicLong();
    ContactLog log = new ContactLog(now::get);
    for (Exchange it : run.exchanges()) {
      now.set(it.asked());
      ContactLog.Flow flow = log.open(new NodeId(2), 80);
      flow.accepted();
      assertTrue(flow.asked());
      flow.sent(it::request);
      flow.answered();
      flow.received(it::answer);
      flow.end(Contact.End.BY_NODE);
    }
    List<Contact> contacts = log.since(0).contacts();
    contacts.stream()
        .flatMap(it -> it.exchanges().stream())
        .forEach(it -> answers.put(it.request(), new KeptRequests.Reply(it.status(), it.answer())));
    List<String> output = run.output().lines().toList();
    List<TestCase> cases =
        run.report().isEmpty()
            ? TapReport.read(output)
            : JunitReport.read(new StringReader(run.report()), run.began(), run.ended());
    List<Outage> outages =
        phase == Phase.BEFORE
            ? List.of()
            : List.of(new Outage(List.of("n1"), run.began(), run.ended(), true, 0));
    return judge.judge(
        "test",
        phase,
        new CommandRun(
            run.code(),
            output,
            cases,
            new Traffic(contacts, Traffic.View.EXACT),
            outages,
            run.began(),
            run.ended()),
        false,
        true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pytest", "node", "junit", "shell"})
  void only_a_run_that_met_no_error_can_have_got_a_wrong_answer(String suite) throws Exception {
    assertEquals(TestEnd.PASSED, replay(suite, "none", Phase.BEFORE).end());

    assertEquals(TestEnd.REJECTED, replay(suite, "down", Phase.DURING).end());
    assertEquals(TestEnd.REJECTED, replay(suite, "no-clean-up", Phase.DURING).end());
    assertEquals(TestEnd.UNCONFIRMED, replay(suite, "unshipped", Phase.DURING).end());
    TestResult twice = replay(suite, "twice", Phase.DURING);
    assertEquals(TestEnd.FAILED, twice.end());
    assertEquals(Sign.ANSWERED, twice.failures().getFirst().sign());
  }

  /** The suite of JUnit cancels its order in the end. */
  @ParameterizedTest
  @CsvSource({"pytest, true", "node, true", "junit, false", "shell, true"})
  void a_parcel_that_never_comes_is_lost_unless_the_test_has_cancelled_its_order(
      String suite, boolean isLost) throws Exception {
    var _ = replay(suite, "none", Phase.BEFORE);
    var _ = replay(suite, "unshipped", Phase.DURING);
    var _ = replay(suite, "none", Phase.AFTER);
    Recovered shop = JudgedRuns.answering(answers::get);

    assertEquals(isLost, shop.findLostWork(judge, "test").isPresent());
    // A shop that forgets the parcels of passing runs too says nothing by having none.
    answers.replaceAll((_, _) -> new KeptRequests.Reply(200, "0".hashCode()));
    assertEquals(Optional.empty(), shop.findLostWork(judge, "test"));
  }

  @ParameterizedTest
  @CsvSource({"1", "2", "3", "4"})
  void one_error_in_the_place_of_an_answer_does_not_show_that_the_parcel_has_come(int failing)
      throws Exception {
    var _ = replay("shell", "none", Phase.BEFORE);
    var _ = replay("shell", "unshipped", Phase.DURING);
    var _ = replay("shell", "none", Phase.AFTER);
    AtomicLong asked = new AtomicLong();

    assertTrue(
        JudgedRuns.answering(request ->
                asked.incrementAndGet() == failing
                    ? new KeptRequests.Reply(503, 0)
                    : answers.get(request))
            .findLostWork(judge, "test")
            .isPresent());
  }
}
