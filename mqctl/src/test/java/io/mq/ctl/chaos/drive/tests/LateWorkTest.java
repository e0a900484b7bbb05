package io.mq.ctl.chaos.drive.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.tests.Baseline;
import io.mq.ctl.chaos.judge.tests.CommandJudge;
import io.mq.ctl.chaos.judge.tests.HttpAnswers;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.KeptRequests.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A test hands in a job, looks at a page and at the job, and logs out. After an outage, it finds
 * the job still waiting.
 */
class LateWorkTest {

  private static final String PAGE = "GET /page";
  private static final String JOB = "GET /job";

  private final Map<String, Baseline> baselines = new HashMap<>();
  private final LateWork lateWork = new LateWork();

  /** How the service answers each request after its recovery, for one look after another. */
  private final Map<Integer, List<String>> answers = new HashMap<>();

  /** The answers that are different while a connection is reset. */
  private final Map<Integer, List<String>> answersUnderReset = new HashMap<>();

  private boolean isReset;
  private long sleepMillis;
  private boolean passesAgain = true;
  private String pageOfControl = "hello";
  private int looks;

  private CommandJudge run(Phase phase, int id, String job, List<Outage> outages) {
    List<Contact> contacts =
        List.of(
            exchange(100, "POST /jobs", 0, "taken"),
            exchange(110 + sleepMillis, PAGE, 0, phase == Phase.AFTER ? pageOfControl : "hello"),
            exchange(120 + sleepMillis, JOB, id, job),
            exchange(130 + sleepMillis, "POST /logout", 0, "bye"));
    CommandJudge judge = new CommandJudge(Map.of(TestsWorkload.BACK_WITHIN, "9s"), baselines, true);
    CommandRun run =
        new CommandRun(
            job.equals("done") ? 0 : 1,
            List.of("expected done, got " + job),
            List.of(),
            new Traffic(contacts, Traffic.View.EXACT),
            outages,
            1,
            900);
    var _ = judge.judge("test", phase, run, false, true);
    return judge;
  }

  private static Contact exchange(long millis, String route, int id, String answer) {
    int request = route.hashCode() + id;
    Contact.Exchange it =
        new Contact.Exchange(
            millis,
            request,
            route.hashCode(),
            200,
            answer.hashCode(),
            answer,
            millis,
            route.split(" ", 2)[0]);
    return new Contact(
        "n2",
        millis,
        true,
        millis,
        millis,
        0,
        millis,
        Contact.End.BY_TEST,
        List.of(it),
        it.route(),
        request,
        1);
  }

  /** Takes what the jobs of the failed run and of the control will say, separated by spaces. */
  private boolean isTakenForLate(String ownJob, String newerJob) throws InterruptedException {
    answers.putIfAbsent(PAGE.hashCode(), List.of("hello"));
    answers.put(JOB.hashCode() + 1, List.of(ownJob.split(" ")));
    answers.put(JOB.hashCode() + 2, List.of(newerJob));
    var _ = run(Phase.BEFORE, 3, "done", List.of());

    looks = 0;
    CommandJudge judge =
        run(Phase.DURING, 1, "waiting", List.of(new Outage(List.of("n1"), 104, 106, false, 0)));
    return lateWork.mayExplain(
        judge.suspect().orElseThrow(), new Service(), this::control, this::reset, _ -> {});
  }

  private boolean reset(BooleanSupplier question) {
    isReset = true;
    boolean answer = question.getAsBoolean();
    isReset = false;
    return answer;
  }

  private Optional<HttpAnswers> control() {
    return run(Phase.AFTER, 2, passesAgain ? "done" : "waiting", List.of()).latestPass("test");
  }

  /** Its limit ends after five looks. */
  private final class Service implements Recovered {
    @Override
    public Reply repeat(String node, int request) {
      List<String> all =
          (isReset && answersUnderReset.containsKey(request) ? answersUnderReset : answers)
              .get(request);
      String answer = all.get(Math.min(looks, all.size() - 1));
      return new Reply(answer.equals("sorry") ? 503 : 200, answer.hashCode());
    }

    @Override
    public boolean pause() {
      return ++looks < 5;
    }

    @Override
    public boolean passes() {
      throw new AssertionError("this would add a run to the history");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 150, 700})
  void a_job_that_gets_done_was_late_however_long_the_test_has_slept(long millis) throws Exception {
    sleepMillis = millis;

    assertTrue(isTakenForLate("waiting waiting done", "done"));
  }

  @ParameterizedTest
  @CsvSource({"waiting, 0", "waiting, 700", "sorry, 0", "sorry, 700"})
  void a_job_that_keeps_waiting_or_gets_an_error_was_not_late(String answer, long millis)
      throws Exception {
    sleepMillis = millis;

    assertFalse(isTakenForLate(answer, "done"));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 700})
  void an_answer_that_the_same_reset_brings_back_was_not_late(long millis) throws Exception {
    sleepMillis = millis;
    answersUnderReset.put(JOB.hashCode() + 1, List.of("waiting"));

    assertFalse(isTakenForLate("done", "done"));
    answersUnderReset.clear();
    assertTrue(isTakenForLate("done", "done"), "the same failure after another fault");
  }

  @ParameterizedTest
  @ValueSource(strings = {"done", "sorry", "waiting waiting done"})
  void a_job_was_late_if_a_reset_brings_another_answer_or_that_of_a_lagging_copy(String underReset)
      throws Exception {
    answersUnderReset.put(JOB.hashCode() + 1, List.of(underReset.split(" ")));

    assertTrue(isTakenForLate("done", "done"));
  }

  @Test
  void a_page_that_a_reset_spoils_does_not_convict_a_job_that_was_late() throws Exception {
    answers.put(PAGE.hashCode(), List.of("welcome"));
    answersUnderReset.put(PAGE.hashCode(), List.of("hello"));

    assertTrue(isTakenForLate("done", "done"));
  }

  @Test
  void a_clean_up_that_changes_the_answers_of_all_runs_is_no_late_work() throws Exception {
    assertFalse(isTakenForLate("gone", "gone"));
  }

  @Test
  void but_it_keeps_a_test_that_sleeps_from_convicting() throws Exception {
    sleepMillis = 700;

    assertTrue(isTakenForLate("gone", "gone"));
  }

  @Test
  void a_page_with_a_timestamp_neither_excuses_a_job_nor_ends_the_wait_for_it() throws Exception {
    answers.put(PAGE.hashCode(), List.of("noon"));

    assertTrue(isTakenForLate("waiting waiting done", "done"));
    assertFalse(isTakenForLate("waiting", "done"));
  }

  @Test
  void a_page_that_only_the_control_has_changed_is_no_late_work() throws Exception {
    answers.put(PAGE.hashCode(), List.of("hello", "welcome"));
    pageOfControl = "welcome";

    assertFalse(isTakenForLate("gone", "gone"));
  }

  @Test
  void without_a_control_that_passes_a_change_may_be_late_work() throws Exception {
    passesAgain = false;

    assertTrue(isTakenForLate("gone", "gone"));
  }

  @Test
  void a_search_waits_only_once_for_a_failure_that_has_lasted() throws Exception {
    assertFalse(isTakenForLate("waiting", "done"));
    assertEquals(5, looks);

    assertFalse(isTakenForLate("waiting", "done"));
    assertEquals(0, looks);
  }
}
