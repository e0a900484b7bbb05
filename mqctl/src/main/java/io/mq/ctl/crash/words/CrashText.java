package io.mq.ctl.crash.words;

import io.mq.ctl.crash.judge.Buffering;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.judge.CrashResult.Count;
import io.mq.ctl.crash.judge.CrashResult.Coverage;
import io.mq.ctl.crash.judge.CrashResult.Found;
import io.mq.ctl.crash.judge.CrashResult.RealKill;
import io.mq.ctl.crash.judge.CrashResult.Tally;
import io.mq.ctl.crash.judge.model.Explanation;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.crash.store.SavedStates;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A result in lines for people. Calls are numbered from 1. */
public final class CrashText {

  private static final List<String> HEADINGS =
      List.of("EVENT", "VERDICT", "CHECKED", "KINDS", "FINDINGS");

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
      all.add(Finding.of(result.verdict().name(), result.verdict(), reason(result)));
    }
    all.addAll(ofStates(result, rebuild));
    return all;
  }

  /** Returns the words that follow the verdict. */
  public static String reason(CrashResult result) {
    Coverage coverage = result.coverage();
    String kinds = count(coverage.all().shapes(), "kind");
    List<String> accepted = result.review().accepted().stream().map(FindingKey::place).toList();
    boolean isOfFiles = result.plan().criterion().isOfFiles();
    String more = ", or raise --time from " + CrashPlan.text(result.plan().time());
    return switch (result.verdict()) {
      case VIOLATION -> title(result.findings().getFirst());
      case OK ->
          covered(coverage)
              + (coverage.isComplete() ? "" : ", including an example of each of their " + kinds)
              + (isOfFiles && accepted.isEmpty() ? "; each file is old or new" : "")
              + (accepted.isEmpty() ? "" : "; accepted: " + Excerpt.some(accepted, 3))
              + (result.exitCode() == 0 ? "" : "; the command exits with " + result.exitCode())
              + (result.buffering() == Buffering.LIKELY
                  ? "; the output may have been buffered"
                  : "")
              + (result.untested().isEmpty() ? "" : "; not tested: " + result.untested().text(1));
      case UNDECIDED ->
          result.doubts().isEmpty()
              ? "%s when %s, which covers %s of them; run the same command to continue%s"
                  .formatted(
                      covered(coverage),
                      result.wasInterrupted() ? "it was interrupted" : "the time ran out",
                      kinds,
                      result.wasInterrupted() ? "" : more)
              : DoubtText.doubts(result).getFirst();
    };
  }

  /** Returns a sentence for each doubt that is not the reason of the verdict. */
  public static List<String> furtherDoubts(CrashResult result) {
    return DoubtText.doubts(result).stream()
        .skip(result.verdict() == Status.VIOLATION ? 0 : 1)
        .map(it -> "Also, " + it + ".")
        .toList();
  }

  private static String covered(Coverage coverage) {
    String calls = count(coverage.failedCalls(), "failed call");
    if (coverage.states().total() == 0) {
      return "checked " + calls;
    }
    return "checked %s that %s can leave"
            .formatted(count(coverage.states(), "state"), counted(coverage.calls(), "call"))
        + (coverage.failedCalls().total() == 0 ? "" : ", and " + calls);
  }

  /** Returns words such as "240 of 595 states", or "595 states" if none is left. */
  private static String count(Count count, String noun) {
    return (count.isComplete() ? "" : count.done() + " of ") + counted(count.total(), noun);
  }

  static String counted(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** Returns words such as "after a kill (4 states): the file is empty". */
  private static String title(Found found) {
    String states = counted(found.states(), found.event().failsCalls() ? "failed call" : "state");
    int others = found.otherFiles().size();
    return "after %s (%s): %s"
            .formatted(
                FindingText.event(found.finding()),
                states,
                FindingText.of(found.finding().reason()))
        + (others == 0 ? "" : "; the same for " + counted(others, "more file"));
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
              title(found),
              List.copyOf(found.keys()),
              new Finding.Evidence(brief, full, command, ""),
              found.acceptedBecause()));
    }
    return all;
  }

  /** Returns the calls of a finding, its advice, and its remarks. */
  public static List<String> details(Found found) {
    Explanation finding = found.finding();
    int width =
        finding.lines().stream().mapToInt(line -> shortened(found, line).length()).max().orElse(1);
    int digits = Integer.toString(found.log().calls().size()).length();
    String format = "%" + digits + "d  %-" + Math.clamp(width, 1, MAX_COLUMN) + "s  %s";
    List<String> lines = new ArrayList<>();
    for (Explanation.Line line : finding.lines()) {
      lines.add(
          format
              .formatted(line.call() + 1, shortened(found, line), FindingText.remark(finding, line))
              .stripTrailing());
    }
    lines.add(FindingText.advice(finding, found.log().calls()));
    lines.addAll(remarks(found));
    return lines;
  }

  /** Files that are named after a digest would push the remarks off the screen. */
  private static String shortened(Found found, Explanation.Line line) {
    return found
        .log()
        .calls()
        .get(line.call())
        .text()
        .replaceAll("([0-9a-f]{12})[0-9a-f]{20,}", "$1...");
  }

  /** Returns where else a finding's cause shows, what a real kill did, and why it is a note. */
  public static List<String> remarks(Found found) {
    List<String> lines = new ArrayList<>();
    if (found.event().failsCalls()) {
      OptionalInt exit = found.run().exit();
      lines.add(
          exit.isPresent()
              ? "Left to run, the command exits with " + exit.getAsInt() + "."
              : "The command did not end.");
    }
    if (found.event() == Event.FULL_DISK) {
      lines.add(
          found.needsSpaceBack()
              ? "The disk was full for that one call only, and then space came back. A disk that"
                  + " stays full may not show this."
              : "The disk stayed full: no space came back.");
    }
    found.otherReasons().stream()
        .limit(MAX_OTHER_FILES)
        .forEach(it -> lines.add("With the same cause: " + FindingText.of(it)));
    if (!found.otherFiles().isEmpty()) {
      lines.add(
          "The same happens to "
              + Excerpt.some(List.copyOf(found.otherFiles()), MAX_OTHER_FILES)
              + ".");
    }
    for (Event event : Event.values()) {
      if (event.failsCalls() && event != found.event() && found.follows(event)) {
        lines.add("The same happens after a " + event.toString().replace('-', ' ') + ".");
      }
    }
    found.realKill().map(CrashText::sentence).ifPresent(lines::add);
    if (found.isNote() && !found.harm().isDoubt() && !found.finding().state().isOnlyPosix()) {
      lines.add("If a command that has succeeded must never be undone, add --durable.");
    }
    found.acceptedBecause().ifPresent(reason -> lines.add("Accepted because: " + reason));
    return lines;
  }

  /** Says what a real kill did. */
  private static String sentence(RealKill kill) {
    String last = kill.calls().isEmpty() ? "the start" : kill.calls().getLast().text();
    String where = "after call %d (%s)".formatted(kill.calls().size(), last);
    return kill.reason()
        .map(reason -> "Confirmed with a real kill " + where + ": " + FindingText.of(reason))
        .orElse("In another run, a real kill " + where + " left another state, which passed.");
  }

  /** Returns the verdict of each event in rows of cells, below a row of headings. */
  public static List<List<String>> table(CrashResult result) {
    return Stream.concat(Stream.of(HEADINGS), Stream.of(Event.values()).map(it -> row(result, it)))
        .toList();
  }

  private static List<String> row(CrashResult result, Event event) {
    Tally tally = result.coverage().of(event::includes);
    if (!result.plan().events().isChosen(event)) {
      return List.of(event.toString(), "skipped", "", "", "");
    } else if (tally.work().total() == 0) {
      return List.of(event.toString(), "-", "no such call", "", "");
    }
    return List.of(
        event.toString(),
        result.verdict(event).name(),
        count(tally.work(), event.failsCalls() ? "failed call" : "state"),
        tally.shapes().done() + " of " + tally.shapes().total(),
        Excerpt.some(numbers(result, event).stream().map(Object::toString).toList(), MAX_UNTESTED));
  }

  /** Returns the numbers of the violations that an event can cause. */
  static List<Integer> numbers(CrashResult result, Event event) {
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
        lines.add("The test " + covered(coverage) + ".");
      }
      lines.add(
          "The simulated file system is "
              + (result.plan().isPosixBinding()
                  ? "any that POSIX allows"
                  : FileSystemKind.describe(result.plan().fileSystems()))
              + ".");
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
    if (!result.untested().isEmpty()) {
      lines.add(
          "Not tested: the command also changed %s. To test a file, name its folder with --data."
              .formatted(result.untested().text(MAX_UNTESTED)));
    }
    lines.addAll(result.review().notes());
    return lines;
  }

  private static List<String> rule(CrashResult result) {
    CrashPlan.Criterion criterion = result.plan().criterion();
    String end = criterion.isDurable() ? ", and new once the command has succeeded." : ".";
    return switch (criterion.kind()) {
      case CHECK, STAYING_CHECK -> List.of();
      case READ -> List.of("Rule: the output of --read must be old or new" + end);
      case OLD_OR_NEW ->
          List.of(
              "Rule: each file must be wholly old or wholly new" + end,
              "Only --read or --check can test that several files are consistent with each other.");
    };
  }
}
