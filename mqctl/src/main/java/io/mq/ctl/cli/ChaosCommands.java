package io.mq.ctl.cli;

import io.mq.ctl.chaos.ChaosRun;
import io.mq.ctl.chaos.HistoryVerdict;
import io.mq.ctl.chaos.RunFolder;
import io.mq.ctl.chaos.RunSpec;
import io.mq.ctl.chaos.RunVerdict.Status;
import io.mq.ctl.chaos.Schedule;
import io.mq.ctl.chaos.ScheduleFile;
import io.mq.ctl.chaos.ScheduleShrinker;
import io.mq.ctl.cluster.ClusterException;
import io.mq.ctl.report.Report;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.HistoryExport;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code mqctl chaos}, except {@link ChaosRunCommand}. The class itself is the
 * group.
 */
@Command(
    name = "chaos",
    description = "Inject faults under load and check for violations",
    footer = {
      "  mqctl chaos run -n 5 --faults kill,pause,partition --seed 1..3",
      "  mqctl chaos check history.jsonl"
    })
final class ChaosCommands extends CommandGroup {

  /** Returns the exit code for two results: a violation outweighs everything else. */
  static ExitCode worse(ExitCode a, ExitCode b) {
    if (a == ExitCode.VIOLATION || b == ExitCode.VIOLATION) {
      return ExitCode.VIOLATION;
    }
    return a == ExitCode.OK ? b : a;
  }

  @Command(
      name = "check",
      description = {
        "Check recorded histories for violations",
        "",
        "Each topic must be linearizable, with no message lost, duplicated, reordered or",
        "invented. Histories of registers, sets, counters, ids and locks are checked too;",
        "see docs/faults.md. Prints one line per file, and the fewest operations that",
        "prove a violation. Needs no cluster. Exit code 4 if any file has a violation,",
        "else 5 if any is undecided."
      },
      footer = "  mqctl chaos check runs/latest/history.jsonl")
  static final class Check extends BaseCommand {

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "Histories (JSON Lines)")
    List<Path> files;

    @Option(
        names = "--minimum",
        paramLabel = "N",
        description = "Acknowledged operations required for the verdict OK (default: 1)")
    int minimum = 1;

    @Override
    ExitCode run() throws Exception {
      CheckSettings settings = CheckSettings.DEFAULT.withMinimum(minimum);
      ExitCode worst = ExitCode.OK;
      for (Path file : files) {
        HistoryVerdict verdict = HistoryVerdict.check(requireFile(file), settings);
        print(verdict);
        worst = worse(worst, ExitCode.valueOf(verdict.report().verdict().name()));
      }
      return worst;
    }

    private void print(HistoryVerdict verdict) {
      if (verdict.history().truncated()) {
        note(verdict.file() + " is truncated; ignored its last line.");
      }
      if (isTable()) {
        out().println(style().text(verdict.line()));
        if (!isQuiet()) {
          verdict.evidence().forEach(line -> out().println("  " + style().text(line)));
          out().println("  " + verdict.counts());
        }
      } else {
        printer().item(verdict.asMap());
      }
      out().flush();
    }
  }

  @Command(
      name = "report",
      description = "Recreate the report.html of a run",
      footer = "  mqctl chaos report runs/latest")
  static final class WriteReport extends BaseCommand {

    @Parameters(paramLabel = "RUN", description = "Folder of a run")
    Path run;

    @Override
    ExitCode run() throws IOException {
      RunFolder folder = RunFolder.open(run);
      Report.write(folder);
      note("Wrote " + folder.report() + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "export",
      description = {
        "Convert a history for another checker",
        "",
        "edn is for Jepsen, with one map per line. porcupine is a JSON array of events",
        "for Porcupine, without failed operations."
      },
      footer = "  mqctl chaos export --format edn history.jsonl > history.edn")
  static final class Export extends BaseCommand {

    /** Output formats. */
    enum Format {
      EDN,
      PORCUPINE
    }

    @Option(
        names = "--format",
        required = true,
        paramLabel = "FORMAT",
        description = "edn or porcupine")
    Format format;

    @Parameters(paramLabel = "FILE", description = "History (JSON Lines)")
    Path file;

    @Override
    ExitCode run() throws IOException {
      switch (format) {
        case EDN -> {
          try (InputStream in = Files.newInputStream(file);
              HistoryReader reader = new HistoryReader(in, file.toString())) {
            HistoryExport.jepsen(reader, out());
          }
        }
        case PORCUPINE -> HistoryExport.porcupine(HistoryReader.read(file), out());
      }
      return ExitCode.OK;
    }
  }

  @Command(
      name = "shrink",
      description = {
        "Find the smallest schedule that still fails",
        "",
        "Removes faults from the schedule of a failed run for as long as the same kind",
        "of violation appears, and reports how often the smallest schedule fails. Writes",
        "schedule-small.yaml into the folder of the run."
      },
      footer = "  mqctl chaos shrink runs/latest --time 5m")
  static final class Shrink extends BaseCommand {

    @Parameters(paramLabel = "RUN", description = "Folder of a run with a violation")
    Path run;

    @Option(
        names = "--tries",
        paramLabel = "N",
        description = "Runs without a violation that rule out a smaller schedule (default: 2)")
    int tries = 2;

    @Option(
        names = "--repeat",
        paramLabel = "N",
        description = "Runs of the smallest schedule at the end (default: 5)")
    int repeat = 5;

    @Option(
        names = "--time",
        paramLabel = "TIME",
        description = "Time limit of the search (default: 10m)")
    TimeSpan time = TimeSpan.parse("10m");

    @Override
    ExitCode run() throws Exception {
      requireRange("--tries", tries, 1, Integer.MAX_VALUE);
      requireRange("--repeat", repeat, 1, Integer.MAX_VALUE);
      RunFolder folder = RunFolder.open(run.toRealPath());
      RunSpec spec = RunSpec.read(folder);
      List<String> kinds = Json.parse(Files.readString(folder.verdict())).texts("kinds");
      if (kinds.isEmpty()) {
        throw ClusterException.usage(run + " has no violation; there is nothing to shrink.");
      }
      Schedule failing = ScheduleFile.read(folder.schedule());
      Path runs = Files.createDirectories(folder.path().resolve("shrink"));
      ChaosLauncher launcher =
          new ChaosLauncher(
              this, spec, new ChaosRun.Settings("shrink", spec.workload(), 1, runs), this::note);
      ScheduleShrinker shrinker =
          new ScheduleShrinker(
              failing,
              schedule -> fails(launcher, schedule, kinds),
              tries,
              time.millis(),
              this::note);
      Path small = folder.path().resolve("schedule-small.yaml");
      ScheduleShrinker.Result result;
      try (ShutdownGuard _ = new ShutdownGuard()) {
        try {
          result = shrinker.shrink(repeat);
        } catch (InterruptedException e) {
          RunFolder.write(small, ScheduleFile.write(shrinker.smallest()));
          note("Interrupted; " + small + " has the smallest failing schedule so far.");
          throw e;
        }
      }
      RunFolder.write(small, ScheduleFile.write(result.schedule()));
      if (result.schedule().faults().isEmpty()) {
        note("No fault is needed: the violation appears without any.");
      }
      Map<String, Object> record = new LinkedHashMap<>();
      record.put("faults_before", failing.faults().size());
      record.put("faults_left", result.schedule().faults().size());
      record.put("failed", result.failures() + " of " + result.runs() + " runs");
      record.put("schedule", small.toString());
      record.put("again", spec.command(small.toString()));
      printer().record(record);
      return ExitCode.OK;
    }

    private static boolean fails(ChaosLauncher launcher, Schedule schedule, List<String> kinds)
        throws Exception {
      ChaosRun.Result result = launcher.run(schedule.seed().orElse(1), _ -> schedule);
      if (result.wasInterrupted()) {
        throw new InterruptedException();
      }
      return result.verdict().status() == Status.VIOLATION
          && !Collections.disjoint(result.verdict().kinds(), kinds);
    }
  }
}
