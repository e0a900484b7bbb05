package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.events.Breach;
import io.mq.ctl.chaos.events.Breach.Kind;
import io.mq.ctl.chaos.events.ClockEvents;
import io.mq.ctl.chaos.events.ClockEvents.MovedClock;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.events.RaftEvent;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.HistoryText;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.fault.FaultEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunVerdictTest {

  private static final FaultOutcome KILLED = outcome("kill", Optional.empty(), List.of());
  private static final Recovery RECOVERED = new Recovery(40, true, Optional.empty(), false);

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
    finished(1, KILLED, RECOVERED);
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

  private static FaultOutcome outcome(
      String kind, Optional<FaultEvidence> traffic, List<String> behind) {
    return new FaultOutcome(40, kind, 1, List.of("n1"), "", traffic, behind, "", Optional.empty());
  }

  /** Writes the evidence of a finished run whose schedule has one kill. */
  private void finished(int minimum, FaultOutcome fault, Recovery recovery) throws IOException {
    Files.deleteIfExists(folder.evidence());
    add(new Course.Plan(0, 1, 10_000, List.of("kill"), false, minimum, 1_000, Optional.empty()));
    add(fault);
    add(new Recovery.Healed(1_000, recovery));
    add(new Course.Drain(1_000, 0, ""));
    add(new Course.End(1_000, 7));
  }

  private <T extends Record & Observation> void add(T observation) throws IOException {
    try (EvidenceLog log = new EvidenceLog(folder)) {
      log.add(observation);
    }
  }

  private RunResult judge() throws IOException {
    return RunResult.judge(folder);
  }

  private RunResult judge(String kind, Optional<FaultEvidence> traffic, List<String> behind)
      throws IOException {
    finished(1, outcome(kind, traffic, behind), RECOVERED);
    return judge();
  }

  @Test
  void a_word_of_the_system_that_looks_like_a_node_is_quoted_as_it_was() throws IOException {
    String problem = "no node returns k1: error 13: unknown table n1";
    add(new Course.Name(0, "n1", "db"));
    add(new Course.Drain(1_000, 0, problem));

    assertEquals(problem, judge().reason());
  }

  @Test
  void a_fault_whose_point_did_not_come_says_how_to_list_the_points() throws IOException {
    String reason =
        "kill of db before \"request on 5432\" never struck, because the point did not come";
    add(new Cued.FaultMissed(30, 0, true, reason));

    assertEquals(reason + "; mqctl chaos points lists the points of your system", judge().reason());
  }

  @Test
  void linearizable_history_with_faults_is_ok() throws IOException {
    RunResult result = judge();

    assertEquals(Status.OK, result.verdict().status());
    assertEquals(
        "2 operations, all linearizable; effective faults: 1 kill; recovered in 40 ms",
        result.reason());
  }

  @Test
  void ok_says_how_many_outcomes_were_unknown() throws IOException {
    Files.writeString(
        folder.history(),
        """
        {"index":5,"time":960,"process":"c3","op":3,"type":"invoke","f":"enqueue","topic":"q","value":"a2"}
        """,
        StandardOpenOption.APPEND);

    assertTrue(judge().reason().endsWith("; 1 outcome was unknown"), judge().reason());
    assertTrue(
        new HistoryText(judge().verdict().history())
            .line(path)
            .endsWith("all linearizable; 1 outcome was unknown"));
  }

  private void saves(RaftEvent... events) throws IOException {
    Stream<RaftEvent> first = Stream.of(new RaftEvent.Cluster(3, true, false));
    Files.write(
        folder.raftStates(), Stream.concat(first, Stream.of(events)).map(RaftEvent::line).toList());
  }

  /** Returns an answer that has only a role and a term. */
  private static RaftEvent leads(String node, String process, long term, long nanos) {
    Optional<String> none = Optional.empty();
    return new RaftEvent.Report(
        new RaftState(
            node, process, nanos, nanos, "leader", term, -1, -1, -1, -1, none, none, false));
  }

  @Test
  void ok_says_that_a_term_could_not_be_read() throws IOException {
    saves(new RaftEvent.BadField("term", "The status field term was ignored."));

    assertTrue(
        judge().reason().contains("; but a node sends a term that is no whole number"),
        judge().reason());
  }

  @Test
  void ok_points_out_a_node_that_forgets_its_term() throws IOException {
    saves(leads("n1", "a", 7, 5), leads("n1", "b", 1, 1_000));

    assertEquals(Status.OK, judge().verdict().status());
    assertTrue(judge().reason().contains("but n1 forgot its term in a restart"), judge().reason());
  }

  @Test
  void two_leaders_of_a_term_count_if_both_repeat_it_and_no_data_was_lost() throws IOException {
    RaftEvent first = leads("n1", "a", 2, 5);
    RaftEvent second = leads("n2", "b", 2, 9);

    saves(first, first, second);
    assertEquals(Status.OK, judge().verdict().status());
    assertTrue(judge().reason().contains("No further answer has confirmed that"), judge().reason());

    saves(first, first, second, second);
    assertEquals(List.of("TWO_LEADERS"), judge().verdict().kinds());

    saves(first, first, new RaftEvent.DataLoss(), second, second);
    assertEquals(Status.OK, judge().verdict().status());
  }

  @Test
  void the_hashes_that_mqnode_announces_are_saved_and_compared() throws IOException {
    saves(
        new RaftEvent.Elected(1, "n1", 1),
        new RaftEvent.Hashed(2, "n1", 64, Optional.empty(), Optional.of("e1")),
        new RaftEvent.Hashed(3, "n2", 64, Optional.of("a"), Optional.of("e2")));

    assertEquals(List.of("COMMITTED_ENTRY_CHANGED"), judge().verdict().kinds());
  }

  @Test
  void not_even_a_violation_counts_if_a_clock_could_not_be_moved_faithfully() throws IOException {
    history("a1", "never put");
    assertEquals(Status.VIOLATION, judge().verdict().status());
    add(new MovedClock(900, "n2", 1, 1, 0, List.of("it runs a 32-bit program")));

    RunResult result = judge();

    assertEquals(Status.UNDECIDED, result.verdict().status());
    assertEquals(
        "the clock of n2 could not be moved faithfully: it runs a 32-bit program", result.reason());
  }

  @Test
  void a_run_without_acknowledgements_during_faults_says_so() throws IOException {
    String history = Files.readString(folder.history());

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

    RunResult result = judge();
    assertEquals(Status.OK, result.verdict().status());
    assertEquals(
        "2 operations, all linearizable; effective faults: 1 kill; nothing was acknowledged while a"
            + " fault was active; recovered in 40 ms",
        result.reason());
  }

  @Test
  void evidence_includes_operations_faults_and_leaders() throws IOException {
    history("a1", "ghost");

    RunResult result = judge();

    assertEquals(Status.VIOLATION, result.verdict().status());
    assertEquals(
        "Values came out that had not been put. Before that, n1 was killed.", result.reason());
    assertEquals(
        Map.of(
            "title",
            "Values came out that had not been put.",
            "detail",
            "Before that, n1 was killed."),
        result.asMap().get("headline"));
    String evidence = result.asMap().get("evidence").toString();
    assertTrue(
        evidence.matches(
            ".*n1 reported that it leads term 3.*n1 was killed.*get from q on n2.*PHANTOM: .*"),
        evidence);
    assertTrue(result.verdict().kinds().contains("PHANTOM"));
  }

  @Test
  void broken_invariant_is_a_violation() throws IOException {
    add(new Breach(Kind.STATE_DIVERGED, Sentence.node("n2").plus(" differs"), 950));

    RunResult result = judge();

    assertEquals(Status.VIOLATION, result.verdict().status());
    assertEquals("n2 differs. Before that, n1 was killed.", result.reason());
  }

  @Test
  void missing_recovery_is_undecided() throws IOException {
    add(
        new Recovery.Healed(
            1_000,
            new Recovery(60_000, true, Optional.of(Obstacle.ofNode("n3", "is down")), false)));

    RunResult result = judge();

    assertEquals(Status.UNDECIDED, result.verdict().status());
    assertTrue(
        result.reason().contains("did not recover within 60000 ms"), result.counts().toString());
  }

  @Test
  void network_faults_without_effect_are_undecided_even_if_others_had_one() throws IOException {
    Files.writeString(folder.events(), "{\"events\":1,\"nodes\":[\"n1\",\"n2\",\"n3\"]}\n");
    add(FaultOutcome.missed(0, "partition", "no traffic passes the proxies"));

    RunResult result = judge();

    assertEquals(Status.UNDECIDED, result.verdict().status());
    assertEquals("no network fault had any effect: no traffic passes the proxies", result.reason());
  }

  @Test
  void a_network_fault_counts_only_if_it_held_something_back() throws IOException {
    Files.writeString(folder.events(), "{\"events\":1,\"nodes\":[\"n1\",\"n2\",\"n3\"]}\n");

    RunResult idle = judge("isolate", Optional.of(FaultEvidence.NONE), List.of());
    RunResult busy = judge("isolate", Optional.of(new FaultEvidence(0, 90, 1, "")), List.of());

    assertEquals(Status.UNDECIDED, idle.verdict().status());
    assertEquals(
        "no network fault had any effect: no traffic between the nodes met one", idle.reason());
    assertEquals(Status.OK, busy.verdict().status());
    assertTrue(
        busy.counts().stream()
            .anyMatch(
                it -> it.matches("isolate of n1 at .* affected 90 bytes, 1 connection attempt")),
        busy.counts().toString());
  }

  @Test
  void a_finding_after_a_kill_that_may_have_been_too_early_says_so() throws IOException {
    history("a1", "ghost");

    RunResult result = judge("kill", Optional.empty(), List.of("n2"));

    assertTrue(
        result.reason().contains("it stopped n1 while n2 may still have been catching up"),
        result.reason());
    assertEquals(
        "Values came out that had not been put. Before that, n1 was killed.",
        judge("kill", Optional.empty(), KILLED.victims()).reason());
  }

  @Test
  void ineffective_faults_or_few_operations_are_undecided() throws IOException {
    finished(1, FaultOutcome.missed(0, "kill", ""), RECOVERED);
    RunResult idle = judge();
    finished(3, KILLED, RECOVERED);
    RunResult few = judge();

    assertEquals("no fault had any effect, so the run proves nothing", idle.reason());
    assertEquals(Status.UNDECIDED, few.verdict().status());
    assertTrue(few.reason().contains("at least 3 are needed"), few.reason());
  }

  @Test
  void the_worst_answer_wins_in_any_order_of_the_rules() throws IOException {
    add(new Course.Interrupt(900, "interrupted"));
    assertStatusInBothOrders(Status.UNDECIDED);
    history("a1", "ghost");
    assertStatusInBothOrders(Status.VIOLATION);
    add(new Course.OwnFailure(900, "the sidecar ended"));
    assertStatusInBothOrders(Status.UNDECIDED);
  }

  @Test
  void a_distortion_of_the_system_casts_doubt_only_on_a_violation() throws IOException {
    add(new Course.Distortion(900, "the nodes did not share a file"));
    assertEquals(Status.OK, judge().verdict().status());
    history("a1", "ghost");
    assertEquals(Status.UNDECIDED, judge().verdict().status());
    assertEquals("the nodes did not share a file", judge().reason());
  }

  private void assertStatusInBothOrders(Status expected) throws IOException {
    assertEquals(expected, judge().verdict().status());
    assertEquals(
        expected, RunVerdict.judge(judge().verdict().facts(), Rules.ALL.reversed()).status());
  }

  @Test
  void a_run_that_was_killed_before_its_end_is_undecided() throws IOException {
    String evidence = Files.readString(folder.evidence());
    Files.writeString(folder.evidence(), evidence.substring(0, evidence.length() - 9));

    assertEquals(Status.UNDECIDED, judge().verdict().status());
    assertTrue(judge().reason().startsWith("the run did not finish"), judge().reason());
  }

  @Test
  void evidence_that_is_damaged_or_too_new_is_refused() throws IOException {
    String evidence = Files.readString(folder.evidence());
    for (String wrong :
        List.of(
            evidence.replace("\"evidence\":4", "\"evidence\":5"),
            evidence.replace("\"escape\"", "\"other\""),
            evidence.replace("\"drain\",", "\"drain\""),
            "")) {
      Files.writeString(folder.evidence(), wrong);

      String message = assertThrows(ClusterException.class, this::judge).getMessage();

      assertTrue(message.startsWith(folder.evidence().toString()), message);
    }
  }

  @Test
  void a_node_that_is_not_back_is_quoted_with_its_error_and_not_with_its_last_line()
      throws IOException {
    Files.writeString(
        folder.history(),
        Files.readString(folder.history())
            .replace("\"seed\":1,", "\"seed\":1,\"options\":{\"back-within\":\"60s\"},"));
    finished(
        1,
        outcome("power-loss", Optional.empty(), List.of()),
        new Recovery(
            7,
            true,
            Optional.of(Obstacle.ofNode("n1", "does not answer; its last log line: main.go:28")),
            false));
    add(
        new Exit(
            60, "n1", 2, false, false, List.of("main.go:28"), Optional.of("panic: no snapshot")));
    // It was started once more, and is down again.
    add(new Course.Retry(70, 1));

    assertEquals(
        "n1 exited with 2 and stayed down: \"panic: no snapshot\". Before that, n1 was killed.",
        judge().reason());
  }

  /** The names of the records are the format, so renaming one must fail here. */
  @Test
  void every_type_of_evidence_in_the_first_format_is_still_understood() throws IOException {
    Files.writeString(
        folder.evidence(),
        """
        {"evidence":1}
        {"type":"plan","time":0,"seed":1,"durationMillis":9,"faults":["power-loss"],"needsDisks":true,"minimum":1,"idleMillis":1,"version":null}
        {"type":"fault-outcome","time":40,"name":"power-loss","op":1,"victims":["n1"],"problem":"","traffic":null,"behind":[],"escape":""}
        {"type":"healed","time":50,"recovery":{"millis":7,"isServing":true,"problem":"n1 is down","isExcused":false}}
        {"type":"retry","time":60,"nodes":1}
        {"type":"drain","time":70,"messages":3,"problem":""}
        {"type":"breach","kind":"TWO_LEADERS","explanation":"n1 and n2","time":45}
        {"type":"missing-node","time":80,"node":"n1","hasExited":true,"isUnreachable":false,"isExcused":false,"lastOutput":"bad log"}
        {"type":"supervised-disk","time":80,"node":"n1","unmodelled":[]}
        {"type":"syncs","time":0,"node":"n1","count":5}
        {"type":"loss","time":0,"node":"n1","loss":{"atMillis":0,"cause":"power loss","bytes":0,"files":0,"listed":[],"names":1,"firstName":"log"}}
        {"type":"managed-disks","time":80,"problem":""}
        {"type":"moved-clock","time":80,"node":"n1","moves":2,"movesRead":1,"peakTime":0,"doubts":[]}
        {"type":"last-served","time":20,"chokedAt":30}
        {"type":"end","time":90,"comparisons":4}
        """);

    RunResult result = judge();

    assertEquals(List.of("UNRECOVERABLE", "TWO_LEADERS"), result.verdict().kinds());
    assertTrue(
        result.reason().endsWith("can no longer be read; n1 logged \"bad log\"."), result.reason());
    assertEquals("TWO_LEADERS", result.verdict().code());
    assertEquals(
        List.of(
            "effective faults: 1 power-loss",
            "n1 read its clock during 1 of 2 faults of the clock",
            "answers took more than a second at 30 operations per second, without a fault"),
        result.counts().stream().skip(1).toList());
    assertEquals(
        List.of(4L, 7L, "n1 is down", 3L),
        Stream.of("stretches_compared", "recovery_ms", "recovery_trouble", "drained")
            .map(result.asMap()::get)
            .toList());
    assertEquals(Map.of("n1", List.of(List.of(0L, 5L))), result.verdict().facts().disks().syncs());
    assertEquals("log", result.verdict().facts().disks().losses().getFirst().firstName());
    assertEquals(
        List.of("interrupt", "own-failure", "unknown-clocks", "control"),
        Stream.of(
                Course.Interrupt.class,
                Course.OwnFailure.class,
                ClockEvents.UnknownClocks.class,
                Course.Control.class)
            .map(Evidence::typeOf)
            .toList());
  }

  /** Accepted entries have these codes, so renaming a doubt must fail here. */
  @Test
  void each_doubt_keeps_its_code() {
    assertEquals(
        "distorted ended-before-faults escaped-server failed-drain failed-recovery foreign-end"
            + " incomplete-loss inconclusive-history ineffective-faults ineffective-network"
            + " interrupted missed-fault own-failure refused-start stayed-down unchecked-logs"
            + " unexplained-failure unfaithful-clock unfinished unmet-faults unproven-fault"
            + " unproven-standstill",
        Stream.of(Doubt.class.getClasses())
            .filter(Class::isRecord)
            .map(Evidence::typeOf)
            .sorted()
            .collect(Collectors.joining(" ")));
    assertEquals("UNMET_FAULTS", new Doubt.UnmetFaults().code());
  }
}
