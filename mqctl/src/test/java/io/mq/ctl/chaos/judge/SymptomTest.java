package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.LogEvents;
import io.mq.ctl.chaos.events.LogLine;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The symptoms that the rules give to runs of the user's tests around one kill. */
class SymptomTest {

  private static final String LIMIT = "\"back-within\":\"60s\"";
  private static final String PASSES = "\"type\":\"ok\"";

  @TempDir Path path;

  private static String fails(String error) {
    return "\"type\":\"fail\",\"error\":\"" + error + '"';
  }

  /** Judges a run whose test passes, and then ends in some ways during the kill and after it. */
  private Optional<Symptom> symptom(
      String options, String during, String after, Optional<Exit> exit) throws IOException {
    return new VerdictText(
            verdict(options, during, after, log -> exit.ifPresent(log::add)).verdict())
        .symptom();
  }

  private RunResult verdict(String options, String during, String after, Consumer<EvidenceLog> more)
      throws IOException {
    RunFolder folder = new RunFolder(Files.createTempDirectory(path, "run"));
    String test = "\"process\":\"c1\",\"f\":\"test\",\"topic\":\"./test\"";
    String kill =
        "\"process\":\"nemesis\",\"op\":1,\"type\":\"info\",\"f\":\"kill\",\"node\":\"n1\"";
    Files.writeString(
        folder.history(),
        """
        {"history":2,"workload":"tests","seed":1,"clock":"ns","options":{OPTIONS}}
        {"index":0,"time":1000000,"op":0,TEST,"type":"invoke","value":"before"}
        {"index":1,"time":2000000,"op":0,TEST,"type":"ok","value":"before"}
        {"index":2,"time":3000000,KILL,"value":"killed"}
        {"index":3,"time":4000000,"op":2,TEST,"type":"invoke","value":"during"}
        {"index":4,"time":5000000,"op":2,TEST,DURING,"value":"during"}
        {"index":5,"time":6000000,KILL,"value":"ended"}
        {"index":6,"time":7000000,"op":3,TEST,"type":"invoke","value":"after"}
        {"index":7,"time":8000000,"op":3,TEST,AFTER,"value":"after"}
        """
            .replace("OPTIONS", options)
            .replace("TEST", test)
            .replace("KILL", kill)
            .replace("DURING", during)
            .replace("AFTER", after));
    Files.writeString(folder.events(), "");
    try (EvidenceLog log = new EvidenceLog(folder)) {
      log.add(new Course.Plan(0, 1, 10, List.of("kill"), false, 1, 1_000, Optional.empty()));
      log.add(new Course.Name(0, "n2", "worker"));
      log.add(
          new FaultOutcome(
              3_000_000,
              "kill",
              1,
              List.of("n1"),
              "",
              Optional.empty(),
              List.of(),
              "",
              Optional.empty()));
      more.accept(log);
      log.add(new Recovery.Healed(6_000_000, new Recovery(1, true, Optional.empty(), false)));
      log.add(new Course.End(9_000_000, 0));
    }
    return RunResult.judge(folder);
  }

  private Symptom.Kind kind(String options, String during, String after) throws IOException {
    return symptom(options, during, after, Optional.empty()).orElseThrow().kind();
  }

  @Test
  void a_test_that_fails_only_during_the_outage_is_no_symptom() throws IOException {
    assertEquals(
        Optional.empty(), symptom(LIMIT, fails("failed: exit code 1"), PASSES, Optional.empty()));
  }

  private RunResult afterFailure(SeenFailure.Sign sign, Course.Talk... calls) throws IOException {
    return verdict(
        LIMIT,
        fails("failed: exit code 1"),
        PASSES,
        log -> {
          log.add(new SeenFailure(0, List.of(), "got 2", sign, SeenFailure.Absence.PARTLY, 1));
          log.add(new Course.TestReach(0, List.of("n2"), List.of(), false));
          log.add(new Course.Talks(0, List.of(calls), List.of(calls), List.of()));
        });
  }

  @Test
  void a_wrong_answer_during_the_outage_is_a_question_unless_only_a_worker_was_away()
      throws IOException {
    Course.Talk call = new Course.Talk("n2", "n1");
    RunResult wrong = afterFailure(SeenFailure.Sign.ANSWERED, call);

    assertEquals(Status.UNDECIDED, wrong.verdict().status());
    assertTrue(
        wrong
            .reason()
            .endsWith(
                "\"got 2\". This may be a bug. If it is acceptable during an outage, add --tolerate"
                    + " 'got 2'."),
        wrong.reason());
    assertEquals(Status.OK, afterFailure(SeenFailure.Sign.HTTP_ERROR, call).verdict().status());
    assertEquals(
        Status.OK,
        afterFailure(SeenFailure.Sign.ANSWERED, new Course.Talk("n1", "n2")).verdict().status());
  }

  @Test
  void each_way_in_which_tests_can_fail_has_a_kind_of_its_own() throws IOException {
    String wrong = fails("failed: exit code 1");

    assertEquals(Symptom.Kind.KEEPS_FAILING, kind(LIMIT, wrong, wrong));
    assertEquals(Symptom.Kind.NOT_BACK, kind(LIMIT, wrong, fails("unreachable: exit code 1")));
    assertEquals(Symptom.Kind.HANG, kind(LIMIT, fails("hung: killed after 70s"), PASSES));
    assertEquals(Symptom.Kind.TEST_FAILS, kind(LIMIT + ",\"fragile\":\"none\"", wrong, PASSES));
    assertEquals(
        Symptom.Kind.UNAVAILABLE, kind(LIMIT + ",\"availability\":\"total\"", wrong, PASSES));
  }

  @Test
  void failures_that_differ_only_in_numbers_are_alike() throws IOException {
    String trusted = LIMIT + ",\"fragile\":\"none\"";
    List<Symptom> symptoms = new ArrayList<>();
    for (String line :
        List.of("AssertionError: 3 are gone", "AssertionError: 17 are gone", "KeyError: id")) {
      symptoms.add(
          symptom(trusted, fails("failed: exit code 1\\n" + line), PASSES, Optional.empty())
              .orElseThrow());
    }

    assertEquals(symptoms.get(0).cause(), symptoms.get(1).cause());
    assertNotEquals(symptoms.get(0).cause(), symptoms.get(2).cause());
  }

  @Test
  void an_exit_explains_the_tests_that_fail_after_it() throws IOException {
    String wrong = fails("failed: exit code 1");
    Exit exit =
        new Exit(
            4_500_000,
            "n2",
            1,
            false,
            false,
            List.of("Error: connection lost"),
            Optional.of("Error: connection lost"));

    Symptom symptom = symptom(LIMIT, wrong, wrong, Optional.of(exit)).orElseThrow();

    assertEquals("worker EXITS", symptom.label());
    assertEquals(
        "worker exited with 1 and stayed down: \"Error: connection lost\"", symptom.clause());
    assertEquals(4, symptom.millis());
  }

  private String reasonWith(LogEvents.NewError... errors) throws IOException {
    List<Course.Talk> calls = List.of(new Course.Talk("n2", "n3"));
    String wrong = fails("failed: exit code 1");
    return verdict(
            LIMIT,
            wrong,
            wrong,
            log -> {
              log.add(new Course.Talks(0, calls, calls, List.of()));
              List.of(errors).forEach(log::add);
            })
        .reason();
  }

  private static LogEvents.NewError logged(int millis, String node, String line, String place) {
    long nanos = millis * 1_000_000L;
    return new LogEvents.NewError(nanos, nanos, node, line, LogLine.Severity.ERROR, line, place, 1);
  }

  @Test
  void a_headline_quotes_an_error_that_was_thrown_or_outlasted_the_faults_and_no_other()
      throws IOException {
    LogEvents.NewError routine = logged(3, "n3", "could not receive data from client", "");
    LogEvents.NewError plain = logged(7, "n2", "cannot send", "");
    LogEvents.NewError thrown = logged(5, "n2", "SendError", "at shop.Mailer.send(Mailer.java:48)");

    assertFalse(reasonWith(routine).contains("logged"));
    assertTrue(reasonWith(routine, plain).contains("worker logged \"cannot send\""));
    assertTrue(
        reasonWith(routine, plain, thrown)
            .contains("worker logged \"SendError\" at shop.Mailer.send(Mailer.java:48)"));
  }

  @Test
  void a_frame_that_an_earlier_release_has_saved_as_a_quote_is_never_offered_for_tolerate() {
    String frame = "org.junit.jupiter.api.Assertions.assertEquals(Assertions.java:1145)";
    SeenFailure saved =
        new SeenFailure(
            0, List.of(), frame, SeenFailure.Sign.ANSWERED, SeenFailure.Absence.NONE, 1);

    assertTrue(saved.question().endsWith("--tolerate REGEX."), saved.question());
  }
}
