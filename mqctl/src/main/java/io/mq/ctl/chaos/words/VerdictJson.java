package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.judge.DiskFindings;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.FaultTrail;
import io.mq.ctl.chaos.judge.HistoryVerdict;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.ServiceErrors;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The fields of {@code verdict.json}. Their names are stable. */
public final class VerdictJson {
  private VerdictJson() {}

  public static Map<String, Object> of(EvidenceText text) {
    RunVerdict verdict = text.verdict();
    Facts facts = verdict.facts();
    VerdictText words = new VerdictText(verdict, text.wording());
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("verdict", verdict.status().name());
    map.put("reason", words.reason());
    map.put("headline", words.headline());
    map.put("kinds", verdict.kinds());
    map.put(
        "evidence",
        Stream.concat(text.brief().stream(), text.details().stream())
            .filter(line -> !line.isEmpty() && verdict.status() != Status.OK)
            .toList());
    map.put("hints", text.hints());
    if (facts.isOfTests() && verdict.status() == Status.VIOLATION) {
      map.put("service_errors", text.serviceErrors());
      map.put("fault_time", ServiceErrors.sinceNanos(facts));
    }
    if (facts.isOfTests()) {
      map.put(
          "test_failures",
          facts.evidence().all(SeenFailure.class).stream().map(SeenFailure::asMap).toList());
    }
    List<FaultTrail> trails = FaultTrail.of(verdict);
    if (!trails.isEmpty()) {
      List<String> lines = trails.stream().flatMap(it -> text.trail(it).stream()).toList();
      map.put("fault_story", Json.object("node", trails.getFirst().node(), "lines", lines));
    }
    addCourse(map, facts, text.wording());
    map.put("findings", findings(verdict, new FailureText(facts, text.wording())));
    HistoryVerdict history = verdict.history();
    map.putAll(new HistoryText(history).findings());
    map.putIfAbsent("accounting", null);
    map.put("lost_write", history.worst().filter(history::isLostWrite).isPresent());
    facts.raftCoverage().ifPresent(it -> map.put("raft_rules", RaftText.asMap(it)));
    if (text.story().isPresent()) {
      map.put("story", text.storyAsMap());
    }
    return map;
  }

  private static void addCourse(Map<String, Object> map, Facts facts, Wording wording) {
    map.put("operations", (long) facts.operations().size());
    map.put("faults", facts.effectiveFaults());
    map.put("network_faults", facts.counted().stream().map(VerdictJson::traffic).toList());
    map.put(
        "disk_losses",
        facts.disks().lost().stream().map(it -> loss(it.node(), it.loss())).toList());
    map.put(
        "exits", facts.evidence().all(Exit.class).stream().map(it -> exit(it, wording)).toList());
    map.put(
        "stretches_compared",
        (long) facts.evidence().last(Course.End.class).map(Course.End::comparisons).orElse(0));
    if (facts.recovery().isPresent()) {
      Recovery recovery = facts.recovery().get();
      map.put("recovered", recovery.succeeded());
      map.put("recovery_ms", facts.recoveryMillis().orElse(recovery.millis()));
      map.put("recovery_trouble", new FailureText(facts, wording).obstacle(recovery));
    }
    if (facts.drained().isPresent()) {
      map.put("drained", (long) facts.drained().get().messages());
      map.put("drain_trouble", facts.drained().get().problem());
    }
  }

  private static List<Map<String, Object>> findings(RunVerdict verdict, FailureText words) {
    return verdict.failures().stream()
        .filter(it -> it.listedAs().isPresent())
        .map(it ->
            Json.object(
                "kind", it.listedAs().get().name(),
                "explanation", words.clause(it),
                "time", it.nanos()))
        .toList();
  }

  private static Map<String, Object> traffic(FaultOutcome fault) {
    Map<String, Object> map =
        Json.object(
            "kind", fault.name(), "nodes", String.join(" ", fault.victims()), "time", fault.time());
    map.putAll(Json.fields(fault.traffic().orElseThrow()));
    return map;
  }

  private static Map<String, Object> exit(Exit exit, Wording wording) {
    return Json.object(
        "node", wording.name(exit.node()),
        "time", exit.time(),
        "code", (long) exit.code(),
        "restarted", exit.isRestarted(),
        "last_lines", exit.lastLines());
  }

  private static Map<String, Object> loss(String node, PowerLoss loss) {
    return Json.object(
        "node",
        node,
        "time",
        DiskFindings.nanos(loss),
        "cause",
        loss.cause(),
        "bytes",
        loss.bytes(),
        "names",
        (long) loss.names(),
        "files",
        loss.listed().stream().map(PowerLoss.File::name).toList(),
        "explanation",
        loss.describe(node));
  }
}
