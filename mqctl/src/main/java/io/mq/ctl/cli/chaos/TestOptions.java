package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.support.ClusterException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** The options with which the user's own tests are the workload. */
final class TestOptions {

  /** Each is a process, with a buffer for its output. */
  static final int MAX_CLIENTS = 64;

  /** A pattern that is found in both of these is found in any output. */
  private static final List<String> UNRELATED =
      List.of(
          "The quick brown fox jumps over the lazy dog: 1.",
          "Pack my box with five dozen liquor jugs: 2.");

  @Parameters(
      paramLabel = "COMMAND",
      arity = "0..*",
      description = "Your test, after --: it runs again and again instead of a workload")
  List<String> command = new ArrayList<>();

  @Option(
      names = "--tests",
      paramLabel = "DIR",
      description = "Run a folder of commands with the prefixes of Antithesis")
  Path template;

  @Option(
      names = "--test-timeout",
      paramLabel = "TIME",
      description = "Time after which a test is killed (default: " + TestPlan.DEFAULT_TIMEOUT + ")")
  TimeSpan timeout;

  @Option(
      names = "--tolerate",
      paramLabel = "REGEX",
      description = "Output with which a test may fail during faults")
  String tolerate;

  @Option(
      names = "--fragile",
      paramLabel = "REGEX",
      description =
          "With --back-within: the only test cases that may fail on an answer until the system is"
              + " back, or none (default: all)")
  String fragile;

  @Option(
      names = "--once-after",
      paramLabel = "TIME",
      description = "Run a test that cannot be repeated only once, so long after the faults")
  TimeSpan onceAfter;

  @Option(
      names = "--await-setup",
      paramLabel = "TIME",
      description = "Wait this long for a node to report setup_complete")
  TimeSpan awaitSetup;

  /** Returns the tests, if there are any, after checking that the other options fit. */
  Optional<TestPlan> plan(ParseResult parsed) {
    if (command.isEmpty() && template == null) {
      refuse(
          parsed,
          "needs --tests DIR or -- COMMAND",
          "--test-timeout",
          "--tolerate",
          "--fragile",
          "--once-after",
          "--await-setup");
      return Optional.empty();
    }
    List<String> words = parsed.originalArgs();
    int dashes = words.indexOf("--");
    // Otherwise a mistyped option value would be run as a program.
    if (!command.isEmpty() && (dashes < 0 || words.size() - dashes - 1 != command.size())) {
      throw ClusterException.usage(
          "unexpected argument \"%s\"; a test command goes after --."
              .formatted(command.getFirst()));
    }
    if (!command.isEmpty() && template != null) {
      throw ClusterException.usage("--tests and -- COMMAND exclude each other.");
    }
    if (template != null) {
      refuse(parsed, "does not apply to --tests", "--once-after");
    }
    refuse(
        parsed,
        "does not apply to your own tests",
        "--workload",
        "--maelstrom",
        "--rate",
        "--topics",
        "--sessions");
    return Optional.of(
        new TestPlan(
            List.copyOf(command),
            Optional.ofNullable(template).map(Path::toString),
            Path.of("").toAbsolutePath()));
  }

  private static void refuse(ParseResult parsed, String why, String... options) {
    for (String option : options) {
      if (parsed.hasMatchedOption(option)) {
        throw ClusterException.usage(option + " " + why + ".");
      }
    }
  }

  /** Returns the options that were given, after checking their values. */
  List<WorkloadPlan.Option> given() {
    List<WorkloadPlan.Option> given = new ArrayList<>();
    addTime(given, TestPlan.TIMEOUT, timeout);
    addTime(given, TestPlan.AWAIT_SETUP, awaitSetup);
    addTime(given, TestsWorkload.ONCE_AFTER, onceAfter);
    if (tolerate != null) {
      Predicate<String> excuses = pattern("--tolerate", tolerate).asPredicate();
      if (excuses.test("") || UNRELATED.stream().allMatch(excuses)) {
        throw ClusterException.usage(
            "--tolerate \"%s\" would excuse every failure; name the error, such as ConnectionError."
                .formatted(tolerate));
      }
      given.add(new WorkloadPlan.Option(TestsWorkload.TOLERATE, tolerate));
    }
    if (fragile != null) {
      given.add(
          new WorkloadPlan.Option(TestsWorkload.FRAGILE, pattern("--fragile", fragile).pattern()));
    }
    return given;
  }

  private static Pattern pattern(String option, String regex) {
    try {
      return Pattern.compile(regex);
    } catch (PatternSyntaxException e) {
      throw ClusterException.usage(
          "%s must be a regular expression; got \"%s\": %s."
              .formatted(option, regex, e.getDescription()));
    }
  }

  private static void addTime(List<WorkloadPlan.Option> given, String name, TimeSpan time) {
    DriverOptions.millis("--" + name, time)
        .ifPresent(_ -> given.add(new WorkloadPlan.Option(name, time.text())));
  }
}
