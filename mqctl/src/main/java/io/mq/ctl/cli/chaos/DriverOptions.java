package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.checker.workload.Availability;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.support.ClusterException;
import java.util.ArrayList;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The options of {@code chaos run} and {@code search} that say what the load is and demands. */
final class DriverOptions {

  private static final long MIN_MILLIS = 100;
  private static final long MAX_MILLIS = 24 * 3_600_000;

  @Option(
      names = {"-c", "--clients"},
      paramLabel = "N",
      description =
          "Number of clients (default: 8, in a search 3, and at least one for each node; of your"
              + " tests: 1, or 4 with --tests)")
  Integer clients;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Total operations per second (default: 400, in a search 150; 0: unlimited)")
  Integer rate;

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description =
          "What the clients do: ${COMPLETION-CANDIDATES} (default: that of the cluster file, else"
              + " queue)",
      completionCandidates = WorkloadNames.class)
  String workload;

  @Option(
      names = "--topics",
      paramLabel = "N",
      description = "Number of topics or keys (default: 3; sets: 16)")
  Integer topics;

  @Option(
      names = "--sessions",
      paramLabel = "WHO",
      description = "Clients that use sessions: all, half or none (default: half)")
  WorkloadPlan.Sessions sessions;

  @Option(
      names = "--availability",
      paramLabel = "SHARE",
      description = "Requests that must succeed: total, or a number from 0 to 1")
  String availability;

  @Option(
      names = "--back-within",
      paramLabel = "TIME",
      description =
          "Limit for coming back after the faults; until then, tests may fail (default of a"
              + " search: 60s)")
  TimeSpan backWithin;

  @Option(
      names = "--converge",
      paramLabel = "TIME",
      description =
          "Longest wait for the nodes to converge at the end (default: that of the cluster"
              + " file, else 10s)")
  String converge;

  @Mixin WorkloadOptions workloadOptions;

  @Mixin TestOptions testOptions;

  /** The values of --workload, for help and completion. */
  static final class WorkloadNames extends ArrayList<String> {
    WorkloadNames() {
      super(Workloads.names());
    }
  }

  /** Checks the options that were given, and adds them to the choices. */
  void choose(Choices choices, ParseResult parsed, boolean isMaelstrom) {
    choices.tests = testOptions.plan(parsed);
    choices.workload = Optional.ofNullable(workload);
    Workload chosen = choices.workload();
    if (choices.tests.isEmpty() && chosen.name().equals(TestsWorkload.NAME)) {
      throw ClusterException.usage("instead of --workload tests, give -- COMMAND or --tests DIR.");
    }
    int mostClients =
        choices.tests.isPresent() ? TestOptions.MAX_CLIENTS : WorkloadPlan.MAX_CLIENTS;
    choices.clients = inRange("-c", clients, 1, mostClients);
    choices.rate = inRange("--rate", rate, 0, Integer.MAX_VALUE);
    choices.topics = inRange("--topics", topics, 1, Integer.MAX_VALUE);
    if (availability != null && Availability.parse(availability).isEmpty()) {
      throw ClusterException.usage(
          "--availability must be total or a number from 0 to 1; got \"" + availability + "\".");
    }
    if (converge != null && !Durations.isTimeToConverge(converge)) {
      throw ClusterException.usage(
          "--converge must be %s; got \"%s\".".formatted(Durations.TIMES_TO_CONVERGE, converge));
    }
    if (backWithin != null && choices.tests.flatMap(TestPlan::template).isPresent()) {
      throw ClusterException.usage(
          "--back-within does not apply to --tests, whose commands wait by themselves.");
    }
    choices.options.addAll(workloadOptions.of(chosen.name(), isMaelstrom));
    choices.options.addAll(testOptions.given());
    choices.sessions = Optional.ofNullable(sessions);
    choices.availability = Optional.ofNullable(availability);
    choices.converge = Optional.ofNullable(converge);
    choices.backWithinMillis = millis("--back-within", backWithin);
  }

  /** Adds the defaults of commands that stop nodes to see what follows. */
  static void tolerateOutages(Choices choices) {
    // A trial is short, and its only node may be down for most of it.
    choices.minimum = Optional.of(1);
    if (choices.backWithinMillis.isEmpty() && choices.tests.flatMap(TestPlan::template).isEmpty()) {
      choices.backWithinMillis = Optional.of(choices.defaultPatience().recoveryMillis());
    }
  }

  /** Returns the value of an option, after checking that it is neither a moment nor for ever. */
  static Optional<Long> millis(String option, TimeSpan time) {
    if (time != null && (time.millis() < MIN_MILLIS || time.millis() > MAX_MILLIS)) {
      throw ClusterException.usage("%s must be from 100ms to 24h; got %s.".formatted(option, time));
    }
    return Optional.ofNullable(time).map(TimeSpan::millis);
  }

  /** Returns the value of an option, which must be in a range if it is given. */
  static Optional<Integer> inRange(String option, Integer value, int min, int max) {
    if (value != null) {
      BaseCommand.requireRange(option, value, min, max);
    }
    return Optional.ofNullable(value);
  }
}
