package io.mq.ctl.chaos.judge.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.tests.GoFlags;
import io.mq.ctl.chaos.drive.tests.JudgedRuns;
import io.mq.ctl.chaos.drive.tests.Recovered;
import io.mq.ctl.chaos.drive.tests.Reports;
import io.mq.ctl.chaos.drive.tests.TapReport;
import io.mq.ctl.chaos.events.SeenFailure.Sign;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.TestCase.Status;
import io.mq.ctl.chaos.events.tests.TestCase.Window;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.events.tests.Traffic.View;
import io.mq.ctl.chaos.words.TestText;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.KeptRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class TestResultTest {

  private static final Outage KILL = new Outage(List.of("n1"), 400, 600, true, 0);

  /** A request at some time that is answered at once. */
  private static Contact answered(long millis) {
    return withoutHttp(
        "n1", millis, true, millis + 1, millis + 1, 0, millis + 2, Contact.End.BY_TEST);
  }

  private static Contact refused(long millis) {
    return withoutHttp("n1", millis, false, 0, 0, 0, millis, Contact.End.BROKEN);
  }

  private static Contact withoutHttp(
      String node,
      long opened,
      boolean isAccepted,
      long firstAnswer,
      long lastAnswer,
      long asked,
      long ended,
      Contact.End end) {
    int answers = lastAnswer == 0 ? 0 : 1;
    return new Contact(
        node,
        opened,
        isAccepted,
        firstAnswer,
        lastAnswer,
        asked,
        ended,
        end,
        List.of(),
        0,
        0,
        answers);
  }

  static TestCase failed(String message, long fromMillis, long toMillis) {
    return new TestCase(
            message, Status.ofFailure("", message), message, List.of(), Optional.empty())
        .during(new Window(fromMillis, toMillis - 20, toMillis));
  }

  private static TestEnd end(
      int exitCode, String output, List<TestCase> cases, View view, Contact... contacts) {
    Traffic traffic = new Traffic(List.of(contacts), view);
    return TestResult.of(
            new CommandRun(
                exitCode, output.lines().toList(), cases, traffic, List.of(KILL), 1, 1_000),
            new TestResult.Leniency(Optional.of(Pattern.compile("Busy")), _ -> false, false),
            Baseline.NONE)
        .end();
  }

  private static TestEnd end(int exitCode, String output, Contact... contacts) {
    return end(exitCode, output, List.of(), View.EXACT, contacts);
  }

  private static TestEnd end(List<TestCase> cases, Contact... contacts) {
    return end(1, "", cases, View.EXACT, contacts);
  }

  @Test
  void the_exit_code_and_the_users_pattern_come_first() {
    assertEquals(TestEnd.PASSED, end(0, "Connection refused", refused(500)));
    assertEquals(TestEnd.TOLERATED, end(75, "AssertionError"));
    assertEquals(TestEnd.TOLERATED, end(1, "Busy\nbye"));
    assertEquals(TestEnd.UNSTARTABLE, end(127, ""));
    assertEquals(TestEnd.FAILED, end(1, ""));
  }

  @Test
  void the_connections_tell_a_missing_answer_from_a_wrong_one_whatever_the_words() {
    assertEquals(TestEnd.UNREACHABLE, end(1, "Verbindung abgelehnt", answered(100), refused(500)));
    assertEquals(TestEnd.UNREACHABLE, end(1, "expected 200, got 000", refused(500)));
    assertEquals(TestEnd.FAILED, end(1, "the order has timed out", answered(100), answered(700)));
    assertEquals(TestEnd.UNCLEAR, end(1, "wget: bad address 'db'", refused(500), answered(700)));
  }

  @Test
  void an_answer_after_a_loss_convicts_in_any_language_only_if_no_answer_is_missing() {
    for (String words : List.of("the key is gone", "Verbindung abgelehnt", "connection refused")) {
      Contact read = http(700, "GET /a", 200);
      Contact cleanUp = http(700, "DELETE /a", 200);

      assertEquals(TestEnd.FAILED, inOutage(usually(read), words, refused(500), read).end());
      assertEquals(
          TestEnd.UNREACHABLE,
          inOutage(usually(read, cleanUp), words, refused(500), cleanUp).end());
    }
  }

  @Test
  void a_goodbye_is_no_request_and_a_long_wait_is_a_loss() {
    Contact goodbye = withoutHttp("n1", 100, true, 110, 110, 120, 121, Contact.End.BY_TEST);
    Contact timeout = withoutHttp("n1", 100, true, 110, 110, 120, 390, Contact.End.BY_TEST);

    assertEquals(TestEnd.FAILED, end(1, "", goodbye));
    assertEquals(TestEnd.UNREACHABLE, end(1, "", timeout));
  }

  @Test
  void what_the_connections_leave_open_neither_convicts_nor_acquits() {
    Contact idle = withoutHttp("n1", 100, true, 110, 110, 0, 410, Contact.End.BY_NODE);

    assertEquals(TestEnd.UNCLEAR, end(1, "", idle));
    assertEquals(TestEnd.UNCLEAR, end(1, "ConnectionError", refused(500), answered(700)));
    assertEquals(
        TestEnd.UNCLEAR, end(1, "AssertionError\nConnectionError", answered(100), refused(500)));
    assertEquals(TestEnd.UNCLEAR, end(1, "", List.of(), View.MIXED, answered(100), refused(500)));
    assertEquals(
        TestEnd.UNCLEAR, end(1, "ConnectionError", List.of(), View.PARTIAL, answered(100)));
  }

  @Test
  void one_lost_connection_excuses_one_case_and_no_failed_check() {
    TestCase lost = failed("OSError: gone", 450, 550);

    assertEquals(TestEnd.UNREACHABLE, end(List.of(lost), answered(100), refused(500)));
    assertEquals(
        TestEnd.FAILED,
        end(List.of(failed("assert 9 == 1", 1, 520), lost), answered(100), refused(500)));
    assertEquals(
        TestEnd.FAILED,
        end(List.of(lost, failed("assert 9 == 1", 490, 900)), refused(500), answered(700)));
    assertEquals(
        TestEnd.FAILED,
        end(List.of(lost, failed("KeyError: 'id'", 650, 900)), refused(500), answered(700)));
    assertEquals(
        TestEnd.UNCLEAR, end(List.of(lost, failed("assert 9 == 1", 490, 900)), refused(500)));
    assertEquals(
        TestEnd.FAILED,
        end(List.of(failed("Busy", 1, 90), failed("assert 9 == 1", 90, 900)), answered(100)));
  }

  @Test
  void the_users_pattern_does_not_match_listed_source() {
    String pytest =
        "____ test_a ____\n    except Busy:\n>   assert total == 1\nE   %s\n=== 1 failed ===";

    assertEquals(TestEnd.FAILED, end(1, pytest.formatted("assert 9 == 1")));
    assertEquals(TestEnd.TOLERATED, end(1, pytest.formatted("shop.Busy")));
    assertEquals(
        TestEnd.FAILED, end(1, "  File \"t.py\", line 3, in a\n    retry(Busy)\nKeyError: 1"));
    assertEquals(
        TestEnd.FAILED, end(1, "Expected: 1\n  12 | } catch (Busy) {\n> 13 | expect(total)"));
  }

  @Test
  void tap_is_read_with_its_subtests_and_directives() {
    List<String> tap =
        """
        TAP version 13
            ok 1 - reads # SKIP no server
            not ok 2 - adds up
              ---
              code: 'ERR_ASSERTION'
              ...
            1..2
        not ok 1 - shop
        ok 2 writes
        not ok 3 - later # todo
        not ok 4
        1..4
        """
            .lines()
            .toList();

    assertEquals(
        List.of(
            "reads SKIPPED",
            "adds up FAILED_CHECK",
            "writes PASSED",
            "later SKIPPED",
            "test 4 FAILED"),
        TapReport.read(tap).stream().map(each -> each.name() + " " + each.status()).toList());
    assertEquals(List.of(), TapReport.read(List.of("not ok, says the server")));
    assertEquals(
        TestEnd.SKIPPED, end(0, "", TapReport.read(List.of("1..0 # SKIP no server")), View.EXACT));
  }

  private static List<String> tap(String text) {
    return TapReport.read(text.lines().toList()).stream()
        .map(each -> each.name() + " " + each.status())
        .toList();
  }

  @Test
  void a_parent_in_tap_counts_if_it_has_a_failure_of_its_own_and_a_todo_covers_its_subtests() {
    String subtest = "    not ok 1 - part\n    1..1\n";

    assertEquals(
        List.of("part FAILED"), tap(subtest + "not ok 1 - all\n  error: '1 subtest failed'\n1..1"));
    assertEquals(
        List.of("part FAILED", "all FAILED_CHECK"),
        tap(subtest + "not ok 1 - all\n  code: 'ERR_ASSERTION'\n1..1"));
    assertEquals(List.of("part SKIPPED"), tap(subtest + "not ok 1 - all # todo\n1..1"));
  }

  @Test
  void a_suite_that_bails_out_has_failed_whatever_its_exit_code() {
    String output = "ok 1 - first\nBail out! no database";

    assertEquals(List.of("first PASSED", "Bail out! FAILED"), tap(output));
    assertEquals(
        TestEnd.FAILED,
        end(0, output, TapReport.read(output.lines().toList()), View.EXACT, answered(100)));
  }

  public static List<TestCase> report(Path folder, String name, String text) throws IOException {
    Path own = Files.createTempDirectory(folder, "run");
    Files.writeString(own.resolve(name), "\uFEFF" + text);
    return new Reports(folder).read(List.of("test"), own, 2, false, List.of());
  }

  @Test
  void a_rerun_excuses_a_lost_connection_but_no_wrong_answer(@TempDir Path folder)
      throws IOException {
    String xml =
        "<testsuite><testcase name='a'><flakyFailure type='%s'"
            + " message='9'/></testcase></testsuite>";
    List<TestCase> wrong = report(folder, "a.xml", xml.formatted("java.lang.AssertionError"));
    List<TestCase> lost = report(folder, "a.xml", xml.formatted("java.net.ConnectException"));

    assertEquals(TestEnd.FAILED, end(0, "", wrong, View.EXACT, answered(700), answered(800)));
    assertEquals(TestEnd.PASSED, end(0, "", lost, View.EXACT, refused(500), answered(700)));
  }

  static Contact http(long millis, String request, int status) {
    return new Contact(
        "n1",
        millis,
        true,
        millis + 1,
        millis + 1,
        0,
        millis + 2,
        Contact.End.BY_TEST,
        List.of(
            new Contact.Exchange(
                millis + 1,
                request.hashCode(),
                request.hashCode(),
                status,
                0,
                "",
                millis,
                request.split(" ", 2)[0])),
        request.hashCode(),
        request.hashCode(),
        1);
  }

  private static Contact slow(long millis, String request, long waitedMillis) {
    int hash = request.hashCode();
    long end = millis + waitedMillis;
    Contact.Exchange exchange = new Contact.Exchange(end, hash, hash, 200, 0, "", millis, "GET");
    return new Contact(
        "n2",
        millis,
        true,
        millis,
        end,
        0,
        end,
        Contact.End.BY_TEST,
        List.of(exchange),
        hash,
        hash,
        1);
  }

  @Test
  void a_long_download_does_not_hide_that_another_answer_came_late() {
    Contact download = slow(0, "GET /export", 5_000);
    Baseline usual = usually(download, slow(5_000, "GET /total", 10));

    TestResult late =
        inOutage(usual, "Zeit abgelaufen", download, slow(5_000, "GET /total", 3_000));

    assertEquals(Sign.WAITED, late.failures().getFirst().sign());
  }

  private static Baseline usually(Contact... contacts) {
    return new Baseline(List.of(), new Traffic(List.of(contacts), View.EXACT));
  }

  private static TestResult inOutage(Contact... contacts) {
    return inOutage(Baseline.NONE, "expected 1, got 2", contacts);
  }

  private static TestResult inOutage(Baseline baseline, String output, Contact... contacts) {
    Traffic traffic = new Traffic(List.of(contacts), View.EXACT);
    return TestResult.of(
        new CommandRun(1, output.lines().toList(), List.of(), traffic, List.of(KILL), 1, 20_000),
        new TestResult.Leniency(Optional.empty(), _ -> false, true),
        baseline);
  }

  @Test
  void where_outages_are_allowed_the_statuses_of_http_tell_one_from_a_wrong_answer() {
    TestResult rejected = inOutage(http(700, "POST /a", 502));
    TestResult wrong = inOutage(http(700, "POST /a", 201), http(800, "GET /a", 200));

    assertEquals(TestEnd.REJECTED, rejected.end());
    assertEquals(Sign.HTTP_ERROR, rejected.failures().getFirst().sign());
    assertEquals(TestEnd.FAILED, wrong.end());
    assertEquals(TestEnd.FAILED, inOutage(http(700, "GET /a", Contact.Exchange.EMPTY)).end());
    assertEquals(TestEnd.REJECTED, inOutage(http(700, "GET /a", Contact.Exchange.CUT_SHORT)).end());
    assertEquals(Sign.ANSWERED, wrong.failures().getFirst().sign());
    assertEquals(
        TestEnd.FAILED, inOutage(http(700, "POST /a", 503), http(800, "POST /a", 201)).end());
    assertEquals(TestEnd.FAILED, end(1, "got 502", http(700, "POST /a", 502)));
  }

  private static Contact said(long askedMillis, long millis, String request, String words) {
    int id = request.hashCode();
    Contact.Exchange exchange =
        new Contact.Exchange(
            millis, id, id, 200, words.hashCode(), words, askedMillis, request.split(" ", 2)[0]);
    return new Contact(
        "n2",
        askedMillis,
        true,
        millis,
        millis,
        0,
        millis,
        Contact.End.BY_TEST,
        List.of(exchange),
        id,
        id,
        1);
  }

  @Test
  void an_answer_with_new_words_may_report_an_error_however_late_it_comes() {
    Baseline usual = usually(said(10, 11, "POST /a", "paid"), said(12, 13, "GET /a", "item paid"));
    Contact order = said(390, 610, "POST /a", "paid");
    Function<Contact, Sign> sign =
        read -> inOutage(usual, "no", order, read).failures().getFirst().sign();

    assertEquals(Sign.UNUSUAL, sign.apply(said(620, 621, "GET /a", "errors")));
    assertEquals(Sign.ANSWERED, sign.apply(said(620, 621, "GET /a", "item")));
    assertEquals(Sign.UNUSUAL, sign.apply(said(9_000, 9_001, "GET /a", "errors")));
  }

  @Test
  void a_lost_connection_does_not_explain_a_404_that_its_retry_has_got() {
    Baseline usual = usually(http(10, "PUT /a", 200), http(20, "GET /a", 200));

    TestResult result =
        inOutage(usual, "lost", http(100, "PUT /a", 200), refused(500), http(700, "GET /a", 404));

    assertEquals(Sign.UNCLEAR, result.failures().getFirst().sign());
  }

  @Test
  void each_failure_that_a_runner_prints_without_a_report_is_quoted_with_the_error_of_its_run() {
    Contact[] traffic = {http(700, "POST /a", 201), http(800, "GET /stock", 503)};
    for (String output :
        List.of(
            """
            ERROR: test_stock (Shop)
            ----------
            HTTPError: HTTP Error 503
            FAIL: test_order (Shop)
            ----------
            AssertionError: unpaid
            FAILED (failures=1, errors=1)
            """,
            """
            --- FAIL: TestShop (0.1s)
                --- FAIL: TestShop/stock (0.1s)
                    shop_test.go:9: status 503
                --- FAIL: TestShop/order (0.1s)
                    shop_test.go:19: unpaid
            """,
            "  2 failing\n  1) stock:\n     Error: 503\n  2) order:\n     AssertionError: unpaid",
            "FAIL: status 503\nFAIL: unpaid")) {
      List<TestResult.Failure> failures = inOutage(Baseline.NONE, output, traffic).failures();

      assertEquals(
          List.of(Sign.HTTP_ERROR, Sign.HTTP_ERROR),
          failures.stream().map(TestResult.Failure::sign).toList(),
          output);
      assertTrue(failures.getLast().quote().message().endsWith("unpaid"), failures.toString());
    }
  }

  @Test
  void a_test_that_reads_three_times_in_each_run_does_not_poll() {
    Contact[] reads = {
      http(700, "GET /a", 200), http(800, "GET /a", 200), http(900, "GET /a", 200)
    };

    assertEquals(TestEnd.FAILED, inOutage(usually(reads), "expected 1, got 2", reads).end());
  }

  @Test
  void
      a_test_that_polls_is_believed_only_if_its_request_cannot_be_repeated_and_it_has_outwaited_the_fault() {
    BiFunction<String, Integer, TestEnd> end =
        (request, millis) ->
            inOutage(http(610, request, 200), http(620, request, 200), http(millis, request, 200))
                .end();

    assertEquals(TestEnd.UNCONFIRMED, end.apply("GET /job", 9_000));
    assertEquals(TestEnd.UNCONFIRMED, end.apply("POST /job", 700));
    assertEquals(TestEnd.FAILED, end.apply("POST /job", 9_000));
  }

  @Test
  void an_error_that_the_suite_also_gets_without_faults_excuses_nothing() {
    Contact order = http(800, "POST /a", 201);
    Contact longPoll = withoutHttp("n2", 650, true, 0, 0, 650, 900, Contact.End.BY_TEST);
    for (Contact usual :
        List.of(
            http(700, "GET /error", 500),
            http(700, "GET /events", Contact.Exchange.CUT_SHORT),
            longPoll)) {
      Baseline baseline = usually(usual, order);

      assertEquals(TestEnd.FAILED, inOutage(baseline, "expected 1, got 2", usual, order).end());
      assertEquals(
          TestEnd.REJECTED,
          inOutage(baseline, "expected 201", usual, http(800, "POST /a", 500)).end());
    }
  }

  @Test
  void on_a_route_with_good_answers_and_expected_errors_their_number_and_order_decide() {
    Contact good = http(700, "POST /a", 201);
    Contact error = http(800, "POST /a", 500);
    Baseline baseline = usually(good, error);

    assertEquals(TestEnd.FAILED, inOutage(baseline, "expected", good, error).end());
    assertEquals(TestEnd.REJECTED, inOutage(baseline, "expected", error, error).end());
    assertEquals(Sign.UNCLEAR, inOutage(baseline, "expected", error).failures().getFirst().sign());
  }

  @Test
  void a_job_that_never_comes_behind_good_answers_is_no_lack_of_an_answer() {
    TestResult lost =
        inOutage(
            Baseline.NONE,
            "timed out waiting for the job",
            refused(500),
            http(700, "GET /job", 200),
            http(800, "GET /job", 200),
            http(9_000, "GET /job", 200));

    assertEquals(TestEnd.UNCONFIRMED, lost.end());
    assertEquals("timed out waiting for the job", lost.failures().getFirst().quote().message());
  }

  private static String idleness(Baseline baseline, String output, Contact... contacts) {
    CommandRun run =
        new CommandRun(
            0,
            output.lines().toList(),
            List.of(),
            new Traffic(List.of(contacts), View.EXACT),
            List.of(),
            1,
            9);
    return baseline.idleness(run, false, true).map(TestText::of).orElse("tested");
  }

  @Test
  void a_pass_that_does_less_than_the_one_without_faults_has_tested_nothing() {
    Baseline twice = usually(answered(1), answered(5));
    Baseline reported = new Baseline(List.of(TestCase.of("a", Status.PASSED)), Traffic.UNKNOWN);

    assertEquals("tested", idleness(twice, "", answered(1)));
    assertEquals(
        "tested", idleness(twice, "ok  unit (cached)\nok  e2e 0.1s", answered(1), answered(5)));
    assertTrue(idleness(Baseline.NONE, "ok  e2e (cached)", answered(1)).contains("its cache"));
    assertEquals(
        "Gradle answered from its cache; add --rerun after the task",
        idleness(twice, "> Task :shop:test UP-TO-DATE", answered(1)));
    assertTrue(idleness(twice, "", refused(1)).contains("it reached no node"));
    assertTrue(idleness(reported, "", answered(1)).contains("it left no report"));
  }

  @Test
  void the_cache_of_go_is_turned_off_and_its_saved_flags_stay(@TempDir Path folder)
      throws IOException {
    Path saved = Files.writeString(folder.resolve("env"), "GOFLAGS=-tags=db\n");

    assertEquals(
        Map.of("GOFLAGS", "-count=1 -tags=db"),
        GoFlags.variables(Map.of("GOENV", saved.toString())));
  }

  @Test
  void a_rerun_that_is_listed_as_a_second_case_is_told_from_a_namesake(@TempDir Path folder)
      throws IOException {
    String xml =
        "<testsuite><testcase name='A'><failure message='Failed'>%s</failure></testcase><testcase"
            + " name='A'/></testsuite>";
    List<TestCase> lost = report(folder, "a.xml", xml.formatted("connection refused"));
    List<TestCase> wrong = report(folder, "a.xml", xml.formatted("got 2, want 1"));
    Baseline namesakes = new Baseline(Collections.nCopies(2, lost.getLast()), Traffic.UNKNOWN);

    assertEquals(
        TestEnd.PASSED,
        end(0, "", Reruns.fold(lost, Baseline.NONE), View.EXACT, refused(500), answered(700)));
    assertEquals(
        TestEnd.FAILED, end(0, "", Reruns.fold(wrong, Baseline.NONE), View.EXACT, answered(700)));
    assertEquals(lost, Reruns.fold(lost, namesakes));
  }

  @Test
  void the_usual_answer_that_comes_too_late_is_no_wrong_answer_in_any_words() {
    for (String words : List.of("Test timed out", "Timeout of 2000ms exceeded", "Zu langsam")) {
      assertEquals(
          TestEnd.UNREACHABLE,
          inOutage(
                  usually(said(10, 11, "GET /a", "page")),
                  words,
                  said(390, 4_000, "GET /a", "page"))
              .end());
    }
  }

  @Test
  void a_job_that_is_late_does_not_hide_the_lost_job_of_another_case() throws Exception {
    CommandJudge judge =
        new CommandJudge(Map.of(TestsWorkload.BACK_WITHIN, "9s"), new HashMap<>(), true);
    for (Phase phase : Phase.values()) {
      int polls = phase == Phase.DURING ? 3 : 1;
      List<Contact> contacts =
          IntStream.range(0, 2 * polls)
              .mapToObj(i ->
                  said(
                      700 + i,
                      700 + i,
                      "GET /" + phase + i / polls,
                      polls > 1 ? "waiting" : "done"))
              .toList();
      var _ =
          judge.judge(
              "test",
              phase,
              new CommandRun(
                  polls - 1,
                  List.of("FAIL: first", "FAIL: second"),
                  List.of(),
                  new Traffic(contacts, View.EXACT),
                  List.of(KILL),
                  1,
                  900),
              false,
              true);
    }
    Recovered system =
        JudgedRuns.answering(request ->
            new KeptRequests.Reply(
                200, (request == "GET /DURING1".hashCode() ? "waiting" : "done").hashCode()));

    assertEquals(
        "FAIL: second", system.findLostWork(judge, "test").orElseThrow().quote().message());
  }
}
