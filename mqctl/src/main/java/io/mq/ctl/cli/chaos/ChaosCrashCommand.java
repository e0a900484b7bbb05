package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.chaos.words.report.JunitFile.Outcome;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.crash.drive.CrashRun;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.plan.CommandInput;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.CrashPlan.Criterion;
import io.mq.ctl.crash.plan.CrashPlan.Events;
import io.mq.ctl.crash.plan.CrashPlan.Kind;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.crash.plan.Ignored;
import io.mq.ctl.crash.plan.Places;
import io.mq.ctl.crash.store.SavedStates;
import io.mq.ctl.crash.words.CrashJson;
import io.mq.ctl.crash.words.CrashPage;
import io.mq.ctl.crash.words.CrashText;
import io.mq.ctl.crash.words.DoubtText;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Escape;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.finding.AcceptReview;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.ResultText;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.config.ConfigException;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl chaos crash}. */
@Command(
    name = "crash",
    description = {
      "Check every state that a crash of one command can leave",
      "",
      "Runs the command on a copy of DIR, and builds each state that a kill, a full",
      "disk, a power loss or a failed sync can leave. In each, every file must be old",
      "or new as a whole, unless --read or --check decides. Everything that is",
      "written elsewhere is discarded. If time runs out, the same command continues.",
      "Needs no cluster and no root. Exit code 4 for a violation, 5 if undecided."
    },
    footer = {
      "  mqctl chaos crash --data . -- black code.py",
      "  mqctl chaos crash --data db --read './dump db' --skip power-loss -- ./load db",
      "  mqctl chaos crash --data db --check ./verify -- ./load db"
    })
final class ChaosCrashCommand extends BaseCommand {

  private static final int MAX_PLACES = 32;
  private static final int MAX_GLOBS = 1_000;
  private static final int MAX_JOBS = 64;
  private static final int MAX_DEFAULT_JOBS = 8;

  private static final Duration MAX_TIME = Duration.ofHours(24);

  /** The values of {@code --fs}. */
  enum FileSystems {
    LINUX,
    EXT4,
    XFS,
    BTRFS,
    POSIX;

    Set<FileSystemKind> kinds() {
      return this == LINUX || this == POSIX
          ? EnumSet.allOf(FileSystemKind.class)
          : EnumSet.of(FileSystemKind.valueOf(name()));
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Folder in which the command keeps its files (repeatable)")
  List<Path> data;

  @Option(
      names = "--writable",
      paramLabel = "PATH",
      description = "File or folder in which writes are real and stay (repeatable)")
  List<Path> writable = new ArrayList<>();

  @Option(
      names = "--allow-network",
      description = "Let the programs reach servers, which may get made-up data")
  boolean allowsNetwork;

  @Option(
      names = "--setup",
      paramLabel = "CMD",
      description = "Shell command that runs first; its files count as synced")
  String setup;

  @Option(
      names = "--read",
      paramLabel = "CMD",
      description = "Shell command that prints the data; its output must be old or new")
  String read;

  @Option(names = "--durable", description = "Require the new data once the command has succeeded")
  boolean isDurable;

  @Option(
      names = "--ignore",
      paramLabel = "GLOB",
      description = "Files or folders that the default rule leaves out (repeatable)")
  List<String> ignore = new ArrayList<>();

  @Option(
      names = "--check",
      paramLabel = "CMD",
      description =
          "Shell command that exits with 0 if a state is good; it gets $MQ_SAID and $MQ_EXIT")
  String check;

  @Option(
      names = "--check-stays",
      description =
          "Keep the check running: it reads lines \"DIR SAID\", and answers \"= ok\" or \"="
              + " REASON\"")
  boolean checkStays;

  @Option(
      names = "--check-timeout",
      paramLabel = "TIME",
      description = "When a check hangs (default: 20 times its usual time, at least 10s)")
  TimeSpan checkTimeout;

  @Option(
      names = "--only",
      converter = EventName.class,
      paramLabel = "EVENT",
      split = ",",
      description = "Events to test: ${COMPLETION-CANDIDATES} (default: all)")
  List<Event> only = new ArrayList<>();

  @Option(
      names = "--skip",
      converter = EventName.class,
      paramLabel = "EVENT",
      split = ",",
      description = "Events to leave out")
  List<Event> skip = new ArrayList<>();

  @Option(
      names = "--fs",
      paramLabel = "NAME",
      description = "Whose states count: ${COMPLETION-CANDIDATES} (default: linux)")
  FileSystems fileSystems = FileSystems.LINUX;

  @Option(names = "--time", paramLabel = "TIME", description = "Time for the test (default: 60s)")
  TimeSpan time = TimeSpan.parse("60s");

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Checks that run at once (default: one for each core, at most 8)")
  Integer jobs;

  @Option(
      names = "--runs",
      paramLabel = "DIR",
      description = "Parent of the folder of the results (default: runs)")
  Path runs;

  @Option(names = "--fresh", description = "Start again instead of continuing an unfinished test")
  boolean isFresh;

  @Mixin AcceptOption accept;

  @Mixin JunitOption junit;

  @Parameters(arity = "1..*", paramLabel = "COMMAND", description = "Command to test, after --")
  List<String> command;

  @Override
  protected ExitCode run() throws Exception {
    if (junit.path != null && data.stream().allMatch(Files::isDirectory)) {
      requireOutside("--junit", junit.path);
    }
    return junit.around("chaos crash", this::test);
  }

  private ExitCode test() throws IOException, InterruptedException, ConfigException {
    AcceptedFindings accepted = accept.read("crash");
    Places places = places();
    Path parent = parentOfResults();
    warnOfTakenOptions();
    CrashResult result;
    try (ShutdownGuard _ = new ShutdownGuard()) {
      CrashRun.End end = runWithInput(places, parent, accepted);
      result = end.result();
      Path folder =
          RunFolder.create(parent, "crash", LocalDateTime.now(ZoneId.systemDefault())).path();
      new SavedStates(folder).write(result, end.checkpoint(), rebuild(folder));
      CrashPage.write(result, folder, rebuild(folder));
      LocalFiles.writeResult(folder.resolve(AcceptReview.DRAFTS), result.review().drafts());
      print(result, folder);
      addCases(result, folder);
      out().flush();
    }
    if (result.wasInterrupted()) {
      throw new InterruptedException();
    }
    return ExitCode.valueOf(result.verdict().name());
  }

  private CrashRun.End runWithInput(Places places, Path parent, AcceptedFindings accepted)
      throws IOException, InterruptedException {
    // The input of a script or a shell is its further commands.
    boolean isOwn =
        !context().terminals().in() && !context().isShared() && context().in().equals(System.in);
    CommandInput input =
        new CommandInput(
            isOwn ? OptionalInt.of(0) : OptionalInt.empty(),
            duration("--time", time),
            warning -> warn("warning: " + warning + "."));
    while (true) {
      CrashRun.End end = CrashRun.run(plan(places, parent, input, accepted), progress());
      if (end.result().wasInterrupted() || !input.hasResumed()) {
        return end;
      }
      note("More standard input has come, so the test starts again.");
    }
  }

  private void warnOfTakenOptions() {
    List<String> words = spec.commandLine().getParseResult().originalArgs();
    if (!words.contains("--")
        && !words
            .subList(Math.max(0, words.size() - command.size()), words.size())
            .equals(command)) {
      warn(
          "warning: the command is \"%s\", and mqctl took the options after it; put -- before it if they are its own."
              .formatted(String.join(" ", command)));
    }
  }

  private Ignored ignored(Places places) {
    if (!ignore.isEmpty() && (check != null || read != null)) {
      throw ClusterException.usage(
          "--ignore applies only without --check and --read; let that command leave the files"
              + " out.");
    }
    requireRange("the number of --ignore", ignore.size(), 0, MAX_GLOBS);
    try {
      return new Ignored(ignore, places);
    } catch (PatternSyntaxException e) {
      throw ClusterException.usage(
          "--ignore takes a pattern such as '*.log'; got %s.".formatted(e.getPattern()));
    }
  }

  private Criterion criterion() {
    if (check != null && read != null) {
      throw ClusterException.usage("--check and --read exclude each other; give one of them.");
    } else if (check == null && checkStays) {
      throw ClusterException.usage("--check-stays needs --check.");
    } else if (check != null && isDurable) {
      throw ClusterException.usage(
          "--durable does not apply to --check; let the check require the new data if $MQ_EXIT is"
              + " 0.");
    } else if (check != null && check.isBlank()) {
      throw ClusterException.usage("--check is empty; give a command that fails on a bad state.");
    } else if (read != null && read.isBlank()) {
      throw ClusterException.usage(
          "--read is empty; give a command that prints the program's data.");
    } else if (check != null) {
      return new Criterion(checkStays ? Kind.STAYING_CHECK : Kind.CHECK, check, false);
    }
    return new Criterion(
        read == null ? Kind.OLD_OR_NEW : Kind.READ,
        Objects.requireNonNullElse(read, ""),
        isDurable);
  }

  private CrashPlan plan(
      Places places, Path parent, CommandInput input, AcceptedFindings accepted) {
    Events events = new Events(new TreeSet<>(only), new TreeSet<>(skip));
    if (Stream.of(Event.values()).noneMatch(events::isChosen)) {
      throw ClusterException.usage("--skip leaves no event to test; take one out of it.");
    }
    int cores = Math.min(Runtime.getRuntime().availableProcessors(), MAX_DEFAULT_JOBS);
    int workers = Objects.requireNonNullElse(jobs, cores);
    requireRange("--jobs", workers, 1, MAX_JOBS);
    return new CrashPlan(
        places,
        allowsNetwork,
        Optional.ofNullable(setup),
        command,
        input,
        ignored(places),
        accepted,
        criterion(),
        Optional.ofNullable(checkTimeout).map(span -> duration("--check-timeout", span)),
        events,
        fileSystems.kinds(),
        fileSystems == FileSystems.POSIX,
        duration("--time", time),
        workers,
        Optional.of(parent).filter(_ -> !isFresh),
        context().environment());
  }

  private Places places() throws IOException {
    if (data.size() > MAX_PLACES || writable.size() > MAX_PLACES) {
      throw ClusterException.usage(
          "--data and --writable can each be given %d times; name a folder that holds several."
              .formatted(MAX_PLACES));
    }
    List<Path> folders = new ArrayList<>();
    for (Path folder : data) {
      if (!Files.isDirectory(folder)) {
        throw ClusterException.usage(
            "--data must be a folder that exists; got %s. It may be empty.".formatted(folder));
      }
      folders.add(folder.toRealPath());
    }
    List<Path> places = new ArrayList<>();
    for (Path place : writable) {
      if (!Files.exists(place) || place.toRealPath().getNameCount() == 0) {
        throw ClusterException.usage(
            "--writable must be a file or folder that exists, other than /; got " + place + ".");
      }
      places.add(requireOutside("--writable", place).toRealPath());
    }
    return new Places(folders, places);
  }

  private static Duration duration(String option, TimeSpan span) {
    if (span.millis() <= 0 || span.millis() > MAX_TIME.toMillis()) {
      throw ClusterException.usage("%s must be 1ms to 24h; got %s.".formatted(option, span));
    }
    return Duration.ofMillis(span.millis());
  }

  /** With {@code --data .}, the usual place would be in the folder that must not change. */
  private Path parentOfResults() throws IOException {
    if (runs != null) {
      if (!canWriteIn(runs)) {
        throw ClusterException.usage("--runs must be a writable folder; got " + runs + ".");
      }
      return requireOutside("--runs", runs);
    }
    if (folderHolding(Path.of("runs")).isEmpty() && canWriteIn(Path.of("runs"))) {
      return Path.of("runs");
    }
    return requireOutside("--runs", context().clusters().home().clusters().resolveSibling("runs"));
  }

  private Path requireOutside(String option, Path path) throws IOException {
    Optional<Path> folder = folderHolding(path);
    if (folder.isPresent()) {
      throw ClusterException.usage(
          "%s lies in %s, which is never changed; choose another place with %s."
              .formatted(path, folder.get(), option));
    }
    return path;
  }

  private static boolean canWriteIn(Path path) {
    Path existing = path.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = existing.getParent();
    }
    return Files.isDirectory(existing) && Files.isWritable(existing);
  }

  private Optional<Path> folderHolding(Path path) throws IOException {
    Path real = LocalFiles.resolved(path).normalize();
    for (Path folder : data) {
      if (real.startsWith(folder.toRealPath())) {
        return Optional.of(folder);
      }
    }
    return Optional.empty();
  }

  private void print(CrashResult result, Path folder) {
    DoubtText.warnings(result).forEach(warning -> warn("warning: " + warning + "."));
    if (!isTable()) {
      Map<String, Object> record = Json.object("folder", folder.toString());
      record.putAll(CrashJson.fields(result, rebuild(folder)));
      printer().record(record);
      return;
    }
    List<String> lines = lines(result, folder);
    lines.stream().limit(isQuiet() ? 1 : lines.size()).map(style()::text).forEach(out()::println);
  }

  private List<Finding> findings(CrashResult result, Path folder) {
    return CrashText.findings(result, rebuild(folder));
  }

  private String rebuild(Path folder) {
    return "mqctl chaos rebuild "
        + (allowsNetwork ? "--allow-network " : "")
        + Escape.shell(folder.toString());
  }

  private List<String> lines(CrashResult result, Path folder) {
    List<String> after = new ArrayList<>();
    if (!result.coverage().isEmpty()) {
      after.add("");
      after.addAll(ResultText.table(CrashText.table(result)));
    }
    after.addAll(CrashText.furtherDoubts(result));
    after.addAll(CrashText.summary(result));
    after.addAll(result.review().offer(folder, isVerbose()));
    after.add("Report: " + folder.resolve("report.html"));
    if (result.verdict() != Status.OK) {
      after.add("Verdict: " + result.verdict());
    }
    return new ResultText(result.verdict(), List.of(), findings(result, folder), after)
        .lines(isVerbose());
  }

  /**
   * Adds a case for each violation, or else one for the whole test, and one for what is accepted.
   */
  private void addCases(CrashResult result, Path folder) throws IOException {
    String name = String.join(" ", command);
    if (result.verdict() != Status.VIOLATION) {
      Outcome outcome = Outcome.valueOf(result.verdict().name());
      junit.add(
          new Case(name, outcome, CrashText.reason(result), lines(result, folder), result.time()));
    }
    int number = result.verdict() == Status.VIOLATION ? 1 : 0;
    for (Finding finding : findings(result, folder)) {
      if (finding.status() == Status.VIOLATION || finding.accepted().isPresent()) {
        junit.add(
            Case.of(
                name + " [finding " + number + "]",
                finding,
                number == 1 && finding.accepted().isEmpty() ? result.time() : Duration.ZERO));
      }
      number++;
    }
  }
}
