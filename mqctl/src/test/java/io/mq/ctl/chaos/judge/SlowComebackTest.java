package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.nemesis.Recovery;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.events.LogLine.Severity;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a verdict says about a system that came back slowly from a kill of its database. */
class SlowComebackTest {

  private static final long CLEARED = 6_000_000;

  @TempDir Path path;

  private String laterEvents = "";

  /** Returns the time of the run at some seconds after the kill has ended. */
  private static long at(int seconds) {
    return CLEARED + seconds * 1_000_000_000L;
  }

  /** Returns what follows the time of the recovery in the reason of the verdict. */
  private String explanation(int readySeconds, int backSeconds, Consumer<EvidenceLog> more)
      throws IOException {
    RunFolder folder = new RunFolder(Files.createTempDirectory(path, "run"));
    Files.writeString(
        folder.history(),
        """
        {"history":2,"workload":"tests","seed":1,"clock":"ns","options":{"back-within":"60s"}}
        {"index":0,"time":1000000,"op":0,TEST,"type":"invoke","value":"before"}
        {"index":1,"time":2000000,"op":0,TEST,"type":"ok","value":"before"}
        {"index":2,"time":3000000,KILL,"value":"killed"}
        {"index":3,"time":4000000,"op":2,TEST,"type":"invoke","value":"during"}
        {"index":4,"time":5000000,"op":2,TEST,"type":"fail","error":"unreachable: exit code 1","value":"during"}
        {"index":5,"time":6000000,KILL,"value":"ended"}
        {"index":6,"time":%d,"op":3,TEST,"type":"invoke","value":"after"}
        {"index":7,"time":%d,"op":3,TEST,"type":"ok","value":"after"}
        """
            .formatted(at(backSeconds), at(backSeconds) + 1_000_000)
            .replace("TEST", "\"process\":\"c1\",\"f\":\"test\",\"topic\":\"./test\"")
            .replace(
                "KILL",
                "\"process\":\"nemesis\",\"op\":1,\"type\":\"info\",\"f\":\"kill\",\"node\":\"n1\""));
    Files.writeString(
        folder.events(),
        """
        {"events":1,"nodes":["n1","n2"]}
        {"time":4000000,"type":"state","node":"n1","condition":"down"}
        {"time":4000000,"type":"state","node":"n2","condition":"up"}
        {"time":%1$d,"type":"state","node":"n1","condition":"up"}
        {"time":%1$d,"type":"state","node":"n2","condition":"up"}
        """
                .formatted(at(readySeconds))
            + laterEvents);
    try (EvidenceLog log = new EvidenceLog(folder)) {
      log.add(new Course.Plan(0, 1, 10, List.of("kill"), false, 1, 1_000, Optional.empty()));
      log.add(new Course.Name(0, "n1", "db"));
      log.add(new Course.Name(0, "n2", "app"));
      log.add(
          new FaultOutcome(
              3_000_000, "kill", 1, List.of("n1"), "", Optional.empty(), List.of(), ""));
      more.accept(log);
      log.add(
          new Recovery.Healed(
              CLEARED, new Recovery(readySeconds * 1_000L, true, Optional.empty(), false)));
      log.add(new Course.End(at(backSeconds + 1), 0));
    }
    RunVerdict verdict = RunVerdict.judge(folder, Rules.ALL);
    assertEquals(Status.OK, verdict.status(), verdict.reason());
    return verdict.reason().replaceFirst(".*; recovered in " + backSeconds + "000 ms", "");
  }

  private static NewError errorUntil(int seconds) {
    return new NewError(
        at(0), at(seconds), "n2", "n2 pool", Severity.ERROR, "Error: no pool", "", 9);
  }

  @Test
  void a_quick_comeback_needs_no_explanation() throws IOException {
    assertEquals("", explanation(8, 9, log -> log.add(errorUntil(9))));
  }

  @Test
  void the_last_service_to_be_ready_is_named_and_not_those_that_complain_about_it()
      throws IOException {
    assertEquals(
        ". It waited 14 s for db to be ready.",
        explanation(14, 15, log -> log.add(errorUntil(14))));
  }

  @Test
  void once_all_are_ready_a_service_is_named_for_its_errors_or_its_slow_answers()
      throws IOException {
    String waited = ". It waited 28 s for the tests to pass after all services were ready";

    assertEquals(
        waited + ", while app still logged \"Error: no pool\" (9 times).",
        explanation(2, 30, log -> log.add(errorUntil(29))));
    assertEquals(
        waited + ", while app kept them waiting.",
        explanation(
            2,
            30,
            log -> {
              log.add(new Course.TestWait(at(1), at(11), "n2"));
              log.add(new Course.TestWait(at(15), at(25), "n2"));
            }));
  }

  @Test
  void errors_that_ended_early_and_short_waits_side_by_side_blame_no_service() throws IOException {
    assertEquals(
        ". It waited 28 s for the tests to pass after all services were ready.",
        explanation(
            2,
            30,
            log -> {
              log.add(errorUntil(3));
              log.add(new Course.TestWait(at(2), at(10), "n2"));
              log.add(new Course.TestWait(at(3), at(11), "n2"));
            }));
  }

  @Test
  void a_node_that_has_missed_one_poll_near_the_end_is_not_blamed() throws IOException {
    laterEvents =
        """
        {"time":%d,"type":"state","node":"n2","condition":"down"}
        {"time":%d,"type":"state","node":"n2","condition":"up"}
        """
            .formatted(at(52), at(53));

    assertEquals(
        ". It waited 52 s for the tests to pass after all services were ready.",
        explanation(2, 54, _ -> {}));
  }
}
