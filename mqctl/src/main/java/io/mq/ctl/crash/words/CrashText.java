package io.mq.ctl.crash.words;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.judge.Buffering;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.judge.CrashResult.Count;
import io.mq.ctl.crash.judge.CrashResult.Coverage;
import io.mq.ctl.crash.judge.CrashResult.Found;
import io.mq.ctl.crash.judge.CrashResult.RealKill;
import io.mq.ctl.crash.judge.CrashResult.Tally;
import io.mq.ctl.crash.judge.model.Explanation;
import io.mq.ctl.crash.judge.rule.Contents;
import io.mq.ctl.crash.judge.rule.Harm;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.crash.store.SavedStates;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** A result in lines for people, and in fields for programs. Calls are numbered from 1. */
public final class CrashText {

  private static final int MAX_COLUMN = 70;
  private static final int MAX_UNTESTED = 10;

  private static final int MAX_OTHER_FILES = 5;

  private CrashText() {}

  /**
   * Returns the verdict, unless it is a violation, and then each finding in its order.
   *
   * @param rebuild begins the command that rebuilds a state
   */
  public static List<Finding> findings(CrashResult result, String rebuild) {
    List<Finding> all = new ArrayList<>();
    if (result.verdict() != Status.VIOLATION) {
      all.add(Finding.of(result.verdict().name(), result.verdict(), result.reason()));
    }
    all.addAll(ofStates(result, rebuild));
    return all;
  }

  /** Returns the findings without the verdict. */
  public static List<Finding> ofStates(CrashResult result, String rebuild) {
    List<Finding> all = new ArrayList<>();
    for (int number = 1; number <= result.findings().size(); number++) {
      Found found = result.findings().get(number - 1);

      List<String> full = details(found);
      // A further one ends with its advice.
      List<String> brief =
          number == 1
              ? full
              : full.subList(0, found.isViolation() ? found.finding().lines().size() + 1 : 0);
      String command = number > SavedStates.MAX_STATES ? "" : rebuild + " " + number;
      all.add(
          new Finding(
              found.harm().name(),
              found.isViolation() ? Status.VIOLATION : Status.OK,
              found.title(),
              List.copyOf(found.keys()),
              new Finding.Evidence(brief, full, command, ""),
              found.acceptedBecause()));
    }
    return all;
  }

  /** Returns the calls of a finding, its advice, and its remarks. */
  public static List<String> details(Found found) {
    Explanation finding = found.finding();
    int width = finding.lines().stream().mapToInt(line -> shortened(line).length()).max().orElse(1);
    int digits = Integer.toString(found.log().calls().size()).length();
    String format = "%" + digits + "d  %-" + Math.clamp(width, 1, MAX_COLUMN) + "s  %s";
    List<String> lines = new ArrayList<>();
    for (Explanation.Line line : finding.lines()) {
      lines.add(format.formatted(line.call() + 1, shortened(line), line.remark()).stripTrailing());
    }
    lines.add(finding.advice());
    lines.addAll(remarks(found));
    return lines;
  }

  /** Files that are named after a digest would push the remarks off the screen. */
  private static String shortened(Explanation.Line line) {
    return line.text().replaceAll("([0-9a-f]{12})[0-9a-f]{20,}", "$1...");
  }

  /** Returns where else a finding's cause shows, what a real kill did, and why it is a note. */
  public static List<String> remarks(Found found) {
    List<String> lines = new ArrayList<>();
    if (found.event().failsCalls()) {
      OptionalInt exit = found.question().exit();
      lines.add(
          exit.isPresent()
              ? "The command exited with " + exit.getAsInt() + "."
              : found.run().exit().stream()
                  .mapToObj(code -> "If it keeps running, the command exits with " + code + ".")
                  .findFirst()
                  .orElse("The command did not end."));
    }
    if (found.event() == Event.FULL_DISK) {
      lines.add(
          found.needsSpaceBack()
              ? "The disk was full for that one call only, and then space came back. A disk that"
                  + " stays full may not show this."
              : "The disk stayed full from that call on: no space came back.");
    }
    found.otherReasons().stream()
        .limit(MAX_OTHER_FILES)
        .forEach(it -> lines.add("With the same cause: " + it));
    if (!found.otherFiles().isEmpty()) {
      lines.add(
          "The same happens to "
              + Excerpt.some(List.copyOf(found.otherFiles()), MAX_OTHER_FILES)
              + ".");
    }
    for (Event event : Event.values()) {
      if (event.failsCalls() && event != found.event() && found.follows(event)) {
        lines.add("The same happens after " + event.words() + ".");
      }
    }
    found.realKill().map(CrashText::sentence).ifPresent(lines::add);
    if (found.isNote() && !found.harm().isDoubt() && !found.finding().state().isOnlyPosix()) {
      lines.add("If a command that has succeeded must never be undone, add --durable.");
    }
    found.acceptedBecause().ifPresent(reason -> lines.add("Accepted because: " + reason));
    return lines;
  }

  /** Says first how to let the program decide about a damage from which it may recover. */
  public static String doubt(Found found, CrashPlan plan) {
    Path file =
        Path.of("").toAbsolutePath().relativize(plan.places().roots().base().resolve(found.file()));
    if (found.harm() == Harm.OLD_BACKUP && found.finding().isFixTried()) {
      return "a sync is missing, although %s may only be a backup: after %s, %s"
          .formatted(found.file(), found.finding().event(), found.finding().reason());
    }
    if (found.harm() == Harm.OLD_BACKUP) {
      return "is %s only a backup? If so, add --ignore for it. If not, write a new file and rename it. After %s, %s"
          .formatted(found.file(), found.finding().event(), found.finding().reason());
    }
    Inode magic =
        new Inode.File(Bytes.of("SQLite format 3".getBytes(StandardCharsets.US_ASCII)), 0);
    boolean isSqlite =
        file.toString().matches("[\\w./][\\w./-]*")
            && Contents.file(found.run().last(), found.file())
                .filter(it -> Contents.startsWith(it, magic))
                .isPresent();
    return "add --read %s, since only the program can tell whether data is lost: after %s, %s"
        .formatted(
            isSqlite ? "'sqlite3 " + file + " .dump'" : "CMD with a command that prints the data",
            found.finding().event(),
            found.finding().reason());
  }

  /** Says what a real kill did. */
  private static String sentence(RealKill kill) {
    String where = "after call %d (%s)".formatted(kill.calls(), kill.after());
    return kill.reason()
        .map(reason -> "Confirmed with a real kill " + where + ": " + reason)
        .orElse("In another run, a real kill " + where + " left another state, which passed.");
  }

  /** Returns the verdict of each event in rows of cells, below a row of headings. */
  public static List<List<String>> table(CrashResult result) {
    List<List<String>> rows =
        new ArrayList<>(List.of(List.of("EVENT", "VERDICT", "CHECKED", "KINDS", "FINDINGS")));
    for (Event event : Event.values()) {
      Tally tally = result.coverage().of(event::includes);
      rows.add(
          !result.plan().events().isChosen(event)
              ? List.of(event.toString(), "skipped", "", "", "")
              : tally.work().total() == 0
                  ? List.of(event.toString(), "-", "no such call", "", "")
                  : List.of(
                      event.toString(),
                      result.verdict(event).name(),
                      tally.work().of(event.failsCalls() ? "failed call" : "state"),
                      tally.shapes().done() + " of " + tally.shapes().total(),
                      Excerpt.some(
                          numbers(result, event).stream().map(Object::toString).toList(),
                          MAX_UNTESTED)));
    }
    return rows;
  }

  /** Returns the numbers of the violations that an event can cause. */
  private static List<Integer> numbers(CrashResult result, Event event) {
    List<Found> all = result.findings();
    return IntStream.rangeClosed(1, all.size())
        .filter(number -> all.get(number - 1).isViolation() && all.get(number - 1).follows(event))
        .boxed()
        .toList();
  }

  /** Returns the sentences on the rule, on what was covered, and on what to do next. */
  public static List<String> summary(CrashResult result) {
    List<String> lines = new ArrayList<>();
    Coverage coverage = result.coverage();
    if (!coverage.isEmpty()) {
      lines.addAll(rule(result));
      if (result.verdict() == Status.VIOLATION || !result.doubts().isEmpty()) {
        lines.add("The test " + coverage.text() + ".");
      }
      lines.add(scope(result));
      if (coverage.all().earlier() > 0) {
        lines.add(
            "Of these states and failed calls, %d passed in earlier runs of this test; --fresh checks them again."
                .formatted(coverage.all().earlier()));
      }
      if (!coverage.isComplete()
          && (result.verdict() != Status.UNDECIDED || !result.doubts().isEmpty())) {
        lines.add("Run the same command to check the rest.");
      }
    }
    if (result.verdict() != Status.VIOLATION && result.buffering() != Buffering.NONE) {
      lines.add(
          (result.buffering() == Buffering.LIKELY
                  ? "Several lines of output came at once."
                  : "All output came after the last change.")
              + " If the command buffers it, the check missed earlier promises; flush each line.");
    }
    untested(result).ifPresent(lines::add);
    lines.addAll(result.review().notes());
    return lines;
  }

  private static List<String> rule(CrashResult result) {
    CrashPlan.Criterion criterion = result.plan().criterion();
    String end = criterion.isDurable() ? ", and new once the command has succeeded." : ".";
    return switch (criterion.kind()) {
      case CHECK, STAYING_CHECK -> List.of();
      case READ -> List.of("Rule: the output of --read must be old or new" + end);
      case OLD_OR_NEW -> {
        String rule =
            "Rule: each file must be wholly old or wholly new"
                + end
                + (removesData(result)
                    ? " Data that moves to another file must be complete in one of them."
                    : "");
        yield result.verdict() == Status.OK && changesSeveralFiles(result)
            ? List.of(
                rule,
                "Next: to test that the files are also consistent with each other, add --read CMD"
                    + " with a command that prints the program's data.")
            : List.of(rule);
      }
    };
  }

  private static boolean removesData(CrashResult result) {
    Folder first = result.log().initial();
    Folder last = result.log().last();
    return Trees.differingPaths(first, last).stream()
        .anyMatch(path -> Contents.hasData(first, path) && !Contents.hasData(last, path));
  }

  private static boolean changesSeveralFiles(CrashResult result) {
    Folder last = result.log().last();
    return Trees.differingPaths(result.log().initial(), last).stream()
            .filter(path -> Contents.hasData(last, path))
            .count()
        > 1;
  }

  /** Returns what was covered beyond {@link Coverage#text}. */
  private static String scope(CrashResult result) {
    Coverage coverage = result.coverage();
    Count posix = coverage.posixStates();
    List<String> more = new ArrayList<>();
    if (coverage.statesAfterFailedCalls() > 0) {
      more.add(
          CrashResult.counted(coverage.statesAfterFailedCalls(), "state")
              + " after the failed calls");
    }
    if (posix.total() > 0) {
      more.add(posix.of("state") + " that only POSIX allows");
    }
    return "The simulated file system is "
        + (result.plan().isPosixBinding()
            ? "any that POSIX allows"
            : FileSystemKind.describe(result.plan().fileSystems()))
        + "."
        + (more.isEmpty() ? "" : " The test also checked " + String.join(", and ", more) + ".");
  }

  /** Names what the command changed outside the tested folders, if anything. */
  private static Optional<String> untested(CrashResult result) {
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
  public static Map<String, Object> fields(CrashResult result, String rebuild) {
    CrashPlan plan = result.plan();
    Coverage coverage = result.coverage();
    List<Map<String, Object>> findings = new ArrayList<>();
    result.findings().forEach(found -> findings.add(fields(findings.size() + 1, found)));
    Map<String, Object> fields =
        Json.object(
            "verdict",
            result.verdict().name(),
            "reason",
            result.reason(),
            "folders",
            texts(plan.places().data()),
            "writable",
            texts(plan.places().writable()),
            "command",
            plan.command(),
            "check",
            plan.criterion().isCheck() ? plan.criterion().line() : "",
            "check_stays",
            plan.criterion().stays(),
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
    fields.putAll(fieldsOfScope(result));
    fields.putAll(result.review().asMap());
    fields.put("diagnostics", Finding.asMaps(findings(result, rebuild)));
    return fields;
  }

  private static Map<String, Object> fieldsOfScope(CrashResult result) {
    CrashPlan.Criterion criterion = result.plan().criterion();
    List<Map<String, Object>> events = new ArrayList<>();
    for (Event event : Event.values()) {
      Tally tally = result.coverage().of(event::includes);
      if (result.plan().events().isChosen(event)) {
        events.add(
            Json.object(
                "event",
                event.toString(),
                "verdict",
                result.verdict(event).name(),
                "checked",
                Json.fields(tally.work()),
                "shapes",
                Json.fields(tally.shapes()),
                "findings",
                numbers(result, event)));
      }
    }
    return Json.object(
        "rule",
        label(criterion.isCheck() ? CrashPlan.Kind.CHECK : criterion.kind()),
        "read",
        criterion.isCheck() ? "" : criterion.line(),
        "ignored",
        result.plan().ignored().globs(),
        "exit_code",
        result.exitCode(),
        "durable",
        criterion.isDurable(),
        "events",
        events,
        "shapes",
        Json.fields(result.coverage().all().shapes()),
        "complete",
        result.coverage().isComplete(),
        "passed_earlier",
        result.coverage().all().earlier(),
        "interrupted",
        result.wasInterrupted(),
        "buffering",
        label(result.buffering()));
  }

  public static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Map<String, Object> fields(int number, Found found) {
    Explanation finding = found.finding();
    List<Map<String, Object>> calls =
        finding.lines().stream()
            .map(l -> Json.object("call", l.call() + 1, "text", l.text(), "remark", l.remark()))
            .toList();
    return Json.object(
        "number",
        number,
        "kind",
        found.isViolation()
            ? "violation"
            : found.acceptedBecause().isPresent() ? "accepted" : "note",
        "accepted_because",
        found.acceptedBecause().orElse(""),
        "event",
        finding.event(),
        "loss",
        finding.state().loss().label(),
        "file_systems",
        finding.state().fileSystems().stream().sorted().map(FileSystemKind::label).toList(),
        "harm",
        found.harm().label(),
        "file",
        found.file(),
        "exit_code",
        found.run().exit().stream().boxed().findFirst().orElse(null),
        "space_came_back",
        found.needsSpaceBack(),
        "other_reasons",
        List.copyOf(found.otherReasons()),
        "other_files",
        List.copyOf(found.otherFiles()),
        "reason",
        finding.reason(),
        "states",
        found.states(),
        "calls",
        calls,
        "advice",
        finding.advice(),
        "fix_tried",
        finding.isFixTried(),
        "real_kill",
        found
            .realKill()
            .map(kill -> kill.reason().isPresent() ? "confirmed" : "not-confirmed")
            .orElse("not-tried"));
  }
}
