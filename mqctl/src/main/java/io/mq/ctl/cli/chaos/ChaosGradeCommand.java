package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.trial.Trial.Patience;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.chaos.words.report.JunitFile.Outcome;
import io.mq.ctl.chaos.words.report.Report;
import io.mq.ctl.checker.workload.Workload.Feature;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.output.Style;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.config.ConfigException;
import io.mq.shared.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl chaos grade}. */
@Command(
    name = "grade",
    description = {
      "Judge many programs with the same schedules",
      "",
      "Runs each cluster file without faults, then with kills, pauses, partitions and",
      "all of them, until a level fails. Writes grades.csv and grades.html, with links",
      "to the reports. The same command later grades only new and changed programs."
    },
    footer = "  mqctl chaos grade submissions --jobs 2")
final class ChaosGradeCommand extends BaseCommand {

  /** For queues. Other workloads use all of the idle time to converge, and so keep the default. */
  private static final Patience PATIENCE = new Patience(30_000, 7_000);

  private static final int MAX_SKIPPED = 10;
  private static final String FINISHED = "finished.jsonl";
  private static final String INPUTS = "inputs";
  private static final String CSV_HEADER = "program,passed,result,finding,seconds,report";

  /** The levels, in the order in which programs climb them. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  enum Level {
    CALM("without faults", 8, 4),
    KILL("with kills", 28, 6, "kill"),
    PAUSE("with pauses", 12, 4, "pause"),
    PARTITION("with partitions", 14, 4, "partition"),
    ALL("with all faults together", 20, 4, "kill", "pause", "partition", "one-way");

    private final String words;
    private final int seconds;
    private final int intervalSeconds;
    private final List<String> faults;

    Level(String words, int seconds, int intervalSeconds, String... faults) {
      this.words = words;
      this.seconds = seconds;
      this.intervalSeconds = intervalSeconds;
      this.faults = List.of(faults);
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * How far a program has got.
   *
   * @param name in the table, the CSV file and the saved grades, which scripts read
   */
  private record Result(Outcome outcome, String name, String words) {
    static final Result PASSED = new Result(Outcome.OK, "passed all", "passed all levels.");
    static final Result NO_START = new Result(Outcome.ERROR, "does not run", "does not run");

    static Result failed(Level level) {
      return new Result(Outcome.VIOLATION, "failed " + level, "failed " + level.words);
    }

    static Result undecided(Level level) {
      return new Result(
          Outcome.UNDECIDED, "not tested enough by " + level, "could not be judged " + level.words);
    }

    /** Returns the result of a saved grade. */
    static Result named(String name) {
      return Stream.of(Level.values())
          .flatMap(level -> Stream.of(PASSED, failed(level), undecided(level)))
          .filter(it -> it.name.equals(name))
          .findFirst()
          .orElse(NO_START);
    }
  }

  @Parameters(
      arity = "1..*",
      paramLabel = "DIR|FILE",
      description = "Cluster files, or folders that contain them at any depth")
  List<Path> programs;

  @Option(
      names = "--seeds",
      paramLabel = "N|A..B",
      description = "Seeds of the schedules; each level runs once for each (default: 1)")
  String seeds = "1";

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Programs to judge at the same time (default: 1)")
  int jobs = 1;

  @Option(
      names = "--runs",
      paramLabel = "DIR",
      description = "Folder for the results (default: grades)")
  Path runs = Path.of("grades");

  @Mixin JunitOption junit;

  @Override
  protected ExitCode run() throws Exception {
    return junit.around("chaos grade", this::gradeAll);
  }

  private ExitCode gradeAll() throws Exception {
    long[] each = SeedOptions.parse("--seeds", seeds);
    requireRange("--jobs", jobs, 1, Integer.MAX_VALUE);
    Files.createDirectories(runs);
    requireOwnResults();
    List<Path> files = files();
    List<Callable<Void>> tasks = tasks(files, each);
    try (ShutdownGuard _ = new ShutdownGuard();
        ExecutorService threads = Executors.newFixedThreadPool(jobs)) {
      try {
        for (Future<Void> program : threads.invokeAll(tasks)) {
          program.get();
        }
      } finally {
        threads.shutdownNow();
      }
    }
    Map<String, Map<String, Object>> grades = finished();
    grades.keySet().retainAll(files.stream().map(Path::toString).toList());
    Table table = new Table("program", "passed", "result", "finding", "seconds");
    StringBuilder csv = new StringBuilder(CSV_HEADER + "\n");
    for (Map<String, Object> grade : grades.values()) {
      grade.remove(INPUTS);
      List<Object> cells = new ArrayList<>(grade.values());
      csv.append(String.join(",", cells.stream().map(ChaosGradeCommand::quoted).toList()))
          .append('\n');
      if (isTable()) {
        cells.set(3, inOneLine(grade.get("finding").toString()));
      }
      table.add(cells.subList(0, 5).toArray());
    }
    LocalFiles.writeResult(runs.resolve("grades.csv"), csv);
    Report.writeGrades(runs.resolve("grades.html"), List.copyOf(grades.values()));
    printer().rows(table);
    note("Grades with links to the reports: " + runs.resolve("grades.html"));
    return ExitCode.OK;
  }

  /** Refuses to replace grades that a teacher has written, or has added columns to. */
  private void requireOwnResults() throws IOException {
    Path csv = runs.resolve("grades.csv");
    boolean ownsCsv = false;
    if (Files.exists(csv)) {
      try (BufferedReader in = Files.newBufferedReader(csv, StandardCharsets.ISO_8859_1)) {
        ownsCsv = CSV_HEADER.equals(in.readLine());
      }
    }
    Path other = Files.exists(csv) ? csv : runs.resolve("grades.html");
    if (!ownsCsv
        && Files.exists(other)
        && (other.equals(csv) || !Files.exists(runs.resolve(FINISHED)))) {
      throw ClusterException.usage(
          other + " is not as mqctl wrote it; move it away, or choose another --runs.");
    }
  }

  private List<Path> files() throws IOException {
    Submissions found = Submissions.find(programs, ChaosGradeCommand::isRun);
    if (!found.skipped().isEmpty()) {
      note(
          "Skipped %s without the field command: %s."
              .formatted(
                  count(found.skipped().size(), "YAML file"),
                  Excerpt.some(
                      found.skipped().stream().map(Path::toString).toList(), MAX_SKIPPED)));
    }
    return found.files();
  }

  private static boolean isRun(Path folder) {
    return folder != null
        && Files.exists(folder.resolve("history.jsonl"))
        && Files.exists(folder.resolve("schedule.yaml"));
  }

  /** Returns a task for each program that has no grade, or one that is out of date. */
  private List<Callable<Void>> tasks(List<Path> files, long[] each) throws IOException {
    Map<String, Map<String, Object>> finished = finished();
    Set<Path> leftOut =
        Stream.of(
                files.stream(),
                Stream.ofNullable(junit.path),
                Stream.of("", FINISHED, "grades.csv", "grades.html").map(runs::resolve))
            .flatMap(paths -> paths)
            .map(it -> it.toAbsolutePath().normalize())
            .collect(Collectors.toSet());
    List<Callable<Void>> tasks = new ArrayList<>();
    for (Path file : files) {
      ProgramFiles now = ProgramFiles.of(file, it -> leftOut.contains(it) || isRun(it));
      String inputs = now.checksum() + " " + seeds;
      Map<String, Object> grade = finished.get(file.toString());
      if (grade != null
          && (grade.containsKey(INPUTS)
              ? inputs.equals(grade.get(INPUTS))
              : now.newestMillis() <= gradedMillis(grade))) {
        junit.add(asCase(grade));
        continue;
      }
      if (grade != null) {
        note(file + " is graded again, because its files or the seeds have changed.");
      }
      tasks.add(() -> judge(file, inputs, each));
    }
    if (tasks.size() < files.size()) {
      note(count(files.size() - tasks.size(), "program") + " judged already, and unchanged since.");
    }
    return tasks;
  }

  /** Releases up to 0.9.0 saved no checksum, so only the age of their results can be compared. */
  private long gradedMillis(Map<String, Object> grade) {
    Path report = runs.resolve(grade.get("report").toString());
    return (Files.isRegularFile(report) ? report : runs.resolve(FINISHED)).toFile().lastModified();
  }

  /** Returns the grades of an earlier call, by program. */
  private Map<String, Map<String, Object>> finished() throws IOException {
    Map<String, Map<String, Object>> grades = new LinkedHashMap<>();
    Path file = runs.resolve(FINISHED);
    for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
      Map<String, Object> grade = Json.parse(line).fields();
      grades.put(grade.get("program").toString(), grade);
    }
    return grades;
  }

  /**
   * Spreadsheets run a cell that begins like a formula, even in quotes, unless an apostrophe leads.
   * A student's program must not control the terminal on which the teacher prints the file, either.
   */
  static String quoted(Object cell) {
    String text = cell.toString();
    String inert = text.matches("(?s)(\\s*[=+@-]|[\t\r]).*") ? "'" + text : text;
    String shown = Style.withoutOverrides(Style.escaped(inert.replace("\r\n", "\n")));
    return "\"" + shown.replace("\"", "\"\"") + "\"";
  }

  private Void judge(Path file, String inputs, long[] each)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    int passed = 0;
    Result result = Result.PASSED;
    String finding = "";
    String report = "";
    try {
      requireCommand(file);
      Subject.FromFile program =
          ChaosCommand.subject(this, Optional.of(ClusterSource.of(file))).orElseThrow();
      for (Level level : Level.values()) {
        RunResult worst = run(trial(program, level), each);
        RunVerdict verdict = worst.verdict();
        passed += verdict.status() == Status.OK ? 1 : 0;
        if (verdict.status() != Status.OK) {
          boolean failed = verdict.status() == Status.VIOLATION;
          result = failed ? Result.failed(level) : Result.undecided(level);
          finding = worst.reason();
        }
        // A later level that passes must not replace the report of the finding.
        if (verdict.status() != Status.OK || finding.isEmpty()) {
          report = runs.relativize(worst.folder().report()).toString();
        }
        if (verdict.status() == Status.VIOLATION) {
          break;
        }
      }
    } catch (ClusterException | ConfigException e) {
      result = Result.NO_START;
      finding = e.getMessage();
    }
    Map<String, Object> grade = new LinkedHashMap<>();
    grade.put("program", file.toString());
    grade.put("passed", passed + " of " + Level.values().length);
    grade.put("result", result.name());
    grade.put("finding", finding);
    grade.put("seconds", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
    grade.put("report", report);
    grade.put(INPUTS, inputs);
    synchronized (this) {
      Path finished = runs.resolve(FINISHED);
      if (!Files.exists(finished)) {
        LocalFiles.createPrivately(finished);
      }
      Files.writeString(finished, Json.write(grade) + "\n", StandardOpenOption.APPEND);
      note(file + " " + result.words() + (finding.isEmpty() ? "" : ": " + finding));
    }
    junit.add(asCase(grade));
    return null;
  }

  private static void requireCommand(Path file) {
    Optional<String> typo = Submissions.typo(file);
    if (typo.isPresent()) {
      throw ClusterException.usage(
          "the file has the unknown field \"" + typo.get() + "\"; did you mean command?");
    }
  }

  /** A program that does not start has its output in its finding, which ends with the reason. */
  static String inOneLine(String finding) {
    List<String> lines = finding.strip().lines().toList();
    return lines.size() < 2
        ? finding
        : lines.getFirst() + (lines.size() > 2 ? " [...] " : " ") + lines.getLast().strip();
  }

  private Case asCase(Map<String, Object> grade) {
    String result = grade.get("result").toString();
    String finding = grade.get("finding").toString();
    String report = grade.get("report").toString();
    List<String> details = new ArrayList<>(List.of("levels passed: " + grade.get("passed")));
    if (!report.isEmpty()) {
      details.add("report: " + runs.resolve(report));
    }
    return new Case(
        grade.get("program").toString(),
        Result.named(result).outcome(),
        result + (finding.isEmpty() ? "" : ": " + finding),
        details,
        Duration.ofSeconds(((Number) grade.get("seconds")).longValue()));
  }

  Trial trial(Subject.FromFile program, Level level) {
    Choices choices = new Choices(program, this::cluster);
    choices.faults = Optional.of(level.faults);
    choices.intervalMillis = Optional.of(level.intervalSeconds * 1_000L);
    choices.durationMillis = Optional.of(level.seconds * 1_000L);
    choices.patience = Optional.of(PATIENCE).filter(_ -> choices.workload().has(Feature.QUEUES));
    String name = program.path().getFileName().toString().replaceFirst("[.][^.]*$", "");
    return choices.trial(runs, name + "-" + level);
  }

  /** Runs a trial with each seed, and returns the first run that was not OK, or else the last. */
  private RunResult run(Trial trial, long[] each) throws IOException, InterruptedException {
    RunResult result = null;
    for (long seed : each) {
      result = ChaosCommand.launcher(this, trial).run(trial.withSeed(seed), _ -> {});
      if (result.wasInterrupted()) {
        throw new InterruptedException();
      }
      if (result.verdict().status() != Status.OK) {
        break;
      }
    }
    return result;
  }
}
