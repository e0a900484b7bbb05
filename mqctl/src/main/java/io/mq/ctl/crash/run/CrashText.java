package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Finding;
import io.mq.ctl.crash.run.CrashResult.Count;
import io.mq.ctl.crash.run.CrashResult.Coverage;
import io.mq.ctl.crash.run.CrashResult.Found;
import io.mq.ctl.crash.run.CrashResult.RealKill;
import io.mq.ctl.disk.FileSystemKind;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A result in lines for people, and in fields for programs. Calls are numbered from 1. */
public final class CrashText {

  private static final int MAX_COLUMN = 70;
  private static final int MAX_UNTESTED = 10;

  private CrashText() {}

  /** Returns the calls of a finding, its advice, and what a real kill did. */
  public static List<String> details(Found found) {
    Finding finding = found.finding();
    int width = finding.lines().stream().mapToInt(line -> line.text().length()).max().orElse(1);
    int digits = Integer.toString(found.log().calls().size()).length();
    String format = "%" + digits + "d  %-" + Math.clamp(width, 1, MAX_COLUMN) + "s  %s";
    List<String> lines = new ArrayList<>();
    for (Finding.Line line : finding.lines()) {
      lines.add(format.formatted(line.call() + 1, line.text(), line.remark()).stripTrailing());
    }
    lines.add(finding.advice());
    found.realKill().map(CrashText::sentence).ifPresent(lines::add);
    return lines;
  }

  /** Says what a real kill did. */
  public static String sentence(RealKill kill) {
    String where = "after call %d (%s)".formatted(kill.calls(), kill.after());
    return kill.reason()
        .map(reason -> "Confirmed with a real kill " + where + ": " + reason)
        .orElse("Not confirmed: in another run, a real kill " + where + " did no harm.");
  }

  /** Returns what was covered beyond {@link Coverage#text}. */
  public static String scope(CrashResult result) {
    Coverage coverage = result.coverage();
    Count posix = coverage.posixStates();
    return "The states are those of %s. Also checked: %s after the failed calls%s."
        .formatted(
            result.plan().isPosixBinding()
                ? "any POSIX file system"
                : FileSystemKind.describe(result.plan().fileSystems()),
            CrashResult.counted(coverage.statesAfterFailedCalls(), "state"),
            posix.total() == 0 ? "" : ", and " + posix.of("state") + " that only POSIX allows");
  }

  /** Names what the command changed outside the tested folders, if anything. */
  public static Optional<String> untested(CrashResult result) {
    return Optional.of(result.untested())
        .filter(files -> !files.isEmpty())
        .map(
            files ->
                "Not tested: the command also changed %s. To test a file, name its folder with --data."
                    .formatted(files.text(MAX_UNTESTED)));
  }

  private static List<String> texts(List<Path> paths) {
    return paths.stream().map(Path::toString).toList();
  }

  /** Returns the fields of {@code verdict.json}. */
  public static Map<String, Object> fields(CrashResult result) {
    CrashPlan plan = result.plan();
    Coverage coverage = result.coverage();
    List<Map<String, Object>> findings = new ArrayList<>();
    result.findings().forEach(found -> findings.add(fields(findings.size() + 1, found)));
    return Json.object(
        "verdict",
        result.verdict().name(),
        "reason",
        result.reason(),
        "data",
        plan.places().data().getFirst().toString(),
        "folders",
        texts(plan.places().data()),
        "writable",
        texts(plan.places().writable()),
        "command",
        plan.command(),
        "check",
        plan.check(),
        "check_stays",
        plan.checkStays(),
        "calls",
        coverage.calls(),
        "states",
        Json.fields(coverage.states()),
        "posix_states",
        Json.fields(coverage.posixStates()),
        "failed_calls",
        Json.fields(coverage.failedCalls()),
        "states_after_failed_calls",
        coverage.statesAfterFailedCalls(),
        "findings",
        findings,
        "not_tested",
        texts(result.untested().files()),
        "doubts",
        result.doubts(),
        "warnings",
        result.warnings(),
        "millis",
        result.time().toMillis());
  }

  private static Map<String, Object> fields(int number, Found found) {
    Finding finding = found.finding();
    List<Map<String, Object>> calls =
        finding.lines().stream()
            .map(l -> Json.object("call", l.call() + 1, "text", l.text(), "remark", l.remark()))
            .toList();
    return Json.object(
        "number", number,
        "kind", found.isNote() ? "note" : "violation",
        "event", finding.event(),
        "loss", finding.state().loss().label(),
        "file_systems",
            finding.state().fileSystems().stream().sorted().map(FileSystemKind::label).toList(),
        "reason", finding.reason(),
        "states", found.states(),
        "calls", calls,
        "advice", finding.advice(),
        "fix_tried", finding.isFixTried(),
        "real_kill",
            found
                .realKill()
                .map(kill -> kill.reason().isPresent() ? "confirmed" : "not-confirmed")
                .orElse("not-tried"));
  }
}
