package io.mq.ctl.crash.words;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.judge.model.Explanation;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.support.finding.Finding;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A result in fields for programs. Calls are numbered from 1. */
public final class CrashJson {

  private CrashJson() {}

  /** Returns the fields of {@code verdict.json}. */
  public static Map<String, Object> fields(CrashResult result, String rebuild) {
    CrashPlan plan = result.plan();
    CrashPlan.Criterion criterion = plan.criterion();
    CrashResult.Coverage coverage = result.coverage();
    List<Map<String, Object>> findings = new ArrayList<>();
    result.findings().forEach(found -> findings.add(fields(findings.size() + 1, found)));
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("verdict", result.verdict().name());
    fields.put("reason", CrashText.reason(result));
    fields.put("folders", texts(plan.places().data()));
    fields.put("writable", texts(plan.places().writable()));
    fields.put("command", plan.command());
    fields.put("check", criterion.isCheck() ? criterion.line() : "");
    fields.put("check_stays", criterion.stays());
    fields.put("calls", coverage.calls());
    fields.put("states", Json.fields(coverage.states()));
    fields.put("posix_states", Json.fields(coverage.posixStates()));
    fields.put("failed_calls", Json.fields(coverage.failedCalls()));
    fields.put("states_after_failed_calls", coverage.statesAfterFailedCalls());
    fields.put("findings", findings);
    fields.put("not_tested", texts(result.untested().files()));
    fields.put("doubts", DoubtText.doubts(result));
    fields.put("warnings", DoubtText.warnings(result));
    fields.put("millis", result.time().toMillis());
    fields.put("rule", label(criterion.isCheck() ? CrashPlan.Kind.CHECK : criterion.kind()));
    fields.put("read", criterion.isCheck() ? "" : criterion.line());
    fields.put("ignored", plan.ignored().globs());
    fields.put("exit_code", result.exitCode());
    fields.put("durable", criterion.isDurable());
    fields.put(
        "events",
        Stream.of(Event.values())
            .filter(plan.events()::isChosen)
            .map(it -> fields(result, it))
            .toList());
    fields.put("shapes", Json.fields(coverage.all().shapes()));
    fields.put("complete", coverage.isComplete());
    fields.put("passed_earlier", coverage.all().earlier());
    fields.put("interrupted", result.wasInterrupted());
    fields.put("buffering", label(result.buffering()));

    fields.putAll(result.review().asMap());
    fields.put("diagnostics", Finding.asMaps(CrashText.findings(result, rebuild)));
    return fields;
  }

  private static Map<String, Object> fields(CrashResult result, Event event) {
    CrashResult.Tally tally = result.coverage().of(event::includes);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("event", event.toString());
    fields.put("verdict", result.verdict(event).name());
    fields.put("checked", Json.fields(tally.work()));
    fields.put("shapes", Json.fields(tally.shapes()));
    fields.put("findings", CrashText.numbers(result, event));
    return fields;
  }

  private static Map<String, Object> fields(int number, CrashResult.Found found) {
    Explanation finding = found.finding();
    List<Call> calls = found.log().calls();
    String other = found.acceptedBecause().isPresent() ? "accepted" : "note";
    Optional<String> kill =
        found.realKill().map(it -> it.reason().isPresent() ? "confirmed" : "not-confirmed");
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("number", number);
    fields.put("kind", found.isViolation() ? "violation" : other);
    fields.put("accepted_because", found.acceptedBecause().orElse(""));
    fields.put("event", FindingText.event(finding));
    fields.put("loss", finding.state().loss().label());
    fields.put(
        "file_systems",
        finding.state().fileSystems().stream().sorted().map(FileSystemKind::label).toList());
    fields.put("harm", found.harm().label());
    fields.put("file", found.file());
    fields.put("exit_code", found.run().exit().stream().boxed().findFirst().orElse(null));
    fields.put("space_came_back", found.needsSpaceBack());
    fields.put("other_reasons", found.otherReasons().stream().map(FindingText::of).toList());
    fields.put("other_files", List.copyOf(found.otherFiles()));
    fields.put("reason", FindingText.of(finding.reason()));
    fields.put("states", found.states());
    fields.put("calls", finding.lines().stream().map(it -> fields(finding, it, calls)).toList());
    fields.put("advice", FindingText.advice(finding, calls));
    fields.put("fix_tried", finding.isFixTried());
    fields.put("real_kill", kill.orElse("not-tried"));
    return fields;
  }

  private static Map<String, Object> fields(
      Explanation finding, Explanation.Line line, List<Call> calls) {
    String remark = FindingText.remark(finding, line);
    return Json.object(
        "call", line.call() + 1, "text", calls.get(line.call()).text(), "remark", remark);
  }

  private static List<String> texts(List<Path> paths) {
    return paths.stream().map(Path::toString).toList();
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
