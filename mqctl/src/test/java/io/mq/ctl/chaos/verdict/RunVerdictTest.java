package io.mq.ctl.chaos.verdict;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.nemesis.Nemesis;
import io.mq.ctl.chaos.nemesis.Recovery;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.verdict.InvariantChecker.Breach;
import io.mq.ctl.chaos.verdict.InvariantChecker.Kind;
import io.mq.ctl.chaos.verdict.RunVerdict.Facts;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import io.mq.ctl.chaos.workload.Generator.Drained;
import io.mq.ctl.clock.ClockRecord;
import io.mq.ctl.clock.ClockRecord.Move;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunVerdictTest {

  private static final PlannedFault KILL = PlannedFault.at(1_000, "kill", "leader", 500);
  private static final Schedule SCHEDULE = new Schedule(OptionalLong.of(1), 10_000, List.of(KILL));
  private static final Nemesis.Result KILLED = new Nemesis.Result(KILL, List.of(new NodeId(1)), "");

  @TempDir Path path;
  private RunFolder folder;

  @BeforeEach
  void a_history_of_one_put_and_its_get() throws IOException {
    folder = new RunFolder(path);
    history("a1", "a1");
    Files.writeString(
        folder.events(),
        """
        {"time":-5,"type":"role","node":"n1","role":"LEADER","term":3}
        {"time":900,"type":"state","node":"n1","condition":"down"}
        {"time":1000,"type":"role","node":"n2","role":"LEADER","term":4}
        """);
  }

  private void history(String put, String got) throws IOException {
    Files.writeString(
        folder.history(),
        """
        {"history":1,"workload":"queue","seed":1,"clock":"ns"}
        {"index":0,"time":10,"process":"c1","op":0,"type":"invoke","f":"enqueue","topic":"q","value":"PUT"}
        {"index":1,"time":20,"process":"c1","op":0,"type":"ok","f":"enqueue","topic":"q","value":"PUT","node":"n1"}
        {"index":2,"time":40,"process":"nemesis","op":1,"type":"info","f":"kill","value":"killed","node":"n1"}
        {"index":3,"time":40,"process":"c2","op":2,"type":"invoke","f":"dequeue","topic":"q","value":null}
        {"index":4,"time":950,"process":"c2","op":2,"type":"ok","f":"dequeue","topic":"q","value":"GOT","node":"n2"}
        """
            .replace("PUT", put)
            .replace("GOT", got));
  }

  private static Facts facts(Nemesis.Result fault, List<Breach> breaches, Recovery recovery) {
    return new Facts(
        SCHEDULE,
        List.of(fault),
        breaches,
        7,
        Optional.of(recovery),
        Optional.of(new Drained(0, "")),
        OptionalInt.empty(),
        Optional.empty(),
        DiskFindings.NONE,
        ClockFindings.NONE);
  }

  private static Facts sound() {
    return facts(KILLED, List.of(), new Recovery(40, true, ""));
  }

  @Test
  void linearizable_history_with_faults_is_ok() throws IOException {
    RunVerdict verdict = RunVerdict.judge(folder, sound(), 1);

    assertEquals(Status.OK, verdict.status());
    assertEquals(
        "2 operations, all linearizable; effective faults: 1 kill; recovered in 40 ms",
        verdict.reason());
  }

  @Test
  void not_even_a_violation_counts_if_a_clock_could_not_be_moved_faithfully() throws IOException {
    history("a1", "never put");
    assertEquals(Status.VIOLATION, RunVerdict.judge(folder, sound(), 1).status());
    ClockRecord clock =
        new ClockRecord(List.of(new Move("f1", 0, true)), 0, List.of("it runs a 32-bit program"));
    Facts facts =
        new Facts(
            SCHEDULE,
            List.of(KILLED),
            List.of(),
            0,
            sound().recovery(),
            sound().drained(),
            OptionalInt.empty(),
            Optional.empty(),
            DiskFindings.NONE,
            new ClockFindings(Map.of(new NodeId(2), clock), ""));

    RunVerdict verdict = RunVerdict.judge(folder, facts, 1);

    assertEquals(Status.UNDECIDED, verdict.status());
    assertEquals(
        "the clock of n2 could not be moved faithfully: it runs a 32-bit program",
        verdict.reason());
  }

  @Test
  void a_run_without_acknowledgements_during_faults_says_so() throws IOException {
    String history = Files.readString(folder.history());
    Files.writeString(
        folder.history(),
        history
            + """
            {"index":5,"time":960,"process":"nemesis","op":1,"type":"info","f":"kill","value":"ended","node":"n1"}
            """);
    assertTrue(
        RunVerdict.judge(folder, sound(), 1)
            .counts()
            .contains("acknowledged while a fault was active: 1"));

    Files.writeString(
        folder.history(),
        history
            .replace("\"index\":4,", "\"index\":5,")
            .replace(
                "{\"index\":3,",
                """
                {"index":3,"time":40,"process":"nemesis","op":1,"type":"info","f":"kill","value":"ended","node":"n1"}
                {"index":4,\
                """));

    RunVerdict verdict = RunVerdict.judge(folder, sound(), 1);
    assertEquals(Status.OK, verdict.status());
    assertEquals(
        "2 operations, all linearizable; effective faults: 1 kill; nothing was acknowledged while a"
            + " fault was active; recovered in 40 ms",
        verdict.reason());
  }

  @Test
  void evidence_includes_operations_faults_and_leaders() throws IOException {
    history("a1", "ghost");

    RunVerdict verdict = RunVerdict.judge(folder, sound(), 1);

    assertEquals(Status.VIOLATION, verdict.status());
    assertEquals(
        "After kill of n1: messages came out that were never put (1 invented).", verdict.reason());
    assertEquals(
        Map.of(
            "title",
            "After kill of n1: messages came out that were never put.",
            "detail",
            "1 invented"),
        verdict.asMap().get("headline"));
    String evidence = String.join("\n", verdict.evidence());
    assertTrue(evidence.startsWith("PHANTOM in topic q: "), evidence);
    assertTrue(evidence.contains("c2 get from q on n2"), evidence);
    assertTrue(evidence.contains("active fault: kill n1 (killed)"), evidence);
    assertTrue(evidence.contains("n1 led term 3 from the start to 0.00 ms"), evidence);
    assertTrue(verdict.kinds().contains("PHANTOM"));
  }

  @Test
  void broken_invariant_is_a_violation() throws IOException {
    Breach breach = new Breach(Kind.STATE_DIVERGED, "n2 differs", 950);

    RunVerdict verdict =
        RunVerdict.judge(folder, facts(KILLED, List.of(breach), new Recovery(1, true, "")), 1);

    assertEquals(Status.VIOLATION, verdict.status());
    assertEquals("STATE_DIVERGED at 0.00 ms: n2 differs", verdict.reason());
    assertEquals("State diverged.", verdict.summary().title());
  }

  @Test
  void missing_recovery_is_undecided() throws IOException {
    RunVerdict verdict =
        RunVerdict.judge(
            folder, facts(KILLED, List.of(), new Recovery(60_000, true, "n3 is down")), 1);

    assertEquals(Status.UNDECIDED, verdict.status());
    assertTrue(
        verdict.reason().contains("did not recover within 60000 ms"), verdict.counts().toString());
  }

  @Test
  void network_faults_without_effect_are_undecided_even_if_others_had_one() throws IOException {
    Files.writeString(folder.events(), "{\"events\":1,\"nodes\":[\"n1\",\"n2\",\"n3\"]}\n");
    PlannedFault cut = PlannedFault.at(1_000, "partition", "n1 | rest", 500);
    Facts known = sound();
    Facts facts =
        new Facts(
            SCHEDULE,
            List.of(KILLED, new Nemesis.Result(cut, List.of(), "no traffic passes the proxies")),
            List.of(),
            7,
            known.recovery(),
            known.drained(),
            OptionalInt.empty(),
            Optional.empty(),
            DiskFindings.NONE,
            ClockFindings.NONE);

    RunVerdict verdict = RunVerdict.judge(folder, facts, 1);

    assertEquals(Status.UNDECIDED, verdict.status());
    assertEquals(
        "no network fault had any effect: no traffic passes the proxies", verdict.reason());
  }

  @Test
  void a_network_fault_counts_only_if_it_held_something_back() throws IOException {
    Files.writeString(folder.events(), "{\"events\":1,\"nodes\":[\"n1\",\"n2\",\"n3\"]}\n");

    RunVerdict idle = judge("isolate", Optional.of(FaultEvidence.NONE), List.of());
    RunVerdict busy = judge("isolate", Optional.of(new FaultEvidence(0, 90, 1, "")), List.of());

    assertEquals(Status.UNDECIDED, idle.status());
    assertEquals(
        "no network fault had any effect: no traffic between the nodes met one", idle.reason());
    assertEquals(Status.OK, busy.status());
    assertTrue(
        busy.counts().contains("isolate of n1 at 0.00 ms held back 90 bytes, 1 connection attempt"),
        busy.counts().toString());
  }

  @Test
  void a_finding_after_a_kill_that_may_have_been_too_early_says_so() throws IOException {
    history("a1", "ghost");

    RunVerdict verdict = judge("kill", Optional.empty(), List.of(new NodeId(2)));

    assertTrue(
        verdict.reason().contains("it stopped n1 while n2 may still have been catching up"),
        verdict.reason());
    assertEquals(
        "After kill of n1: messages came out that were never put (1 invented).",
        judge("kill", Optional.empty(), KILLED.victims()).reason());
  }

  private RunVerdict judge(String kind, Optional<FaultEvidence> evidence, List<NodeId> behind)
      throws IOException {
    Nemesis.Result fault =
        new Nemesis.Result(
            PlannedFault.at(0, kind, "n1", 500), KILLED.victims(), "", 40, evidence, behind, 1, "");
    return RunVerdict.judge(folder, facts(fault, List.of(), new Recovery(1, true, "")), 1);
  }

  @Test
  void ineffective_faults_or_few_operations_are_undecided() throws IOException {
    Nemesis.Result missed = new Nemesis.Result(KILL, List.of(), "");

    RunVerdict idle =
        RunVerdict.judge(folder, facts(missed, List.of(), new Recovery(1, true, "")), 1);
    RunVerdict few = RunVerdict.judge(folder, sound(), 3);

    assertEquals("no fault had any effect, so the run proves nothing", idle.reason());
    assertEquals(Status.UNDECIDED, few.status());
    assertTrue(few.reason().contains("at least 3 are needed"), few.reason());
  }
}
