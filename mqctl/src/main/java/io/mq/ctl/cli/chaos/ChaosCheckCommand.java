package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.judge.HistoryVerdict;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.HistoryText;
import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.chaos.words.report.JunitFile.Outcome;
import io.mq.ctl.checker.jepsen.EdnParser;
import io.mq.ctl.checker.jepsen.HistoryFile;
import io.mq.ctl.checker.workload.Options;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.cli.base.ErrorHandler;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.search.ShardCheck;
import io.mq.ctl.search.store.Shards;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.Finding;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.config.ConfigException;
import io.mq.shared.history.History;
import io.mq.shared.history.Values;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl chaos check}. */
@Command(
    name = "check",
    description = {
      "Check recorded histories for violations",
      "",
      "Each topic must be linearizable, with no message lost, duplicated, reordered or",
      "invented. Histories of transactions, logs, registers, sets, counters, ids and",
      "locks are checked too, also those that Jepsen wrote. Prints one line per file,",
      "and the fewest operations that prove a violation. Needs no cluster. Exit code 4",
      "if any file has a violation, else 2 if any is refused, else 5 if any is",
      "undecided. The folder of a run is judged as the run was, with all of its",
      "evidence. The folders of the shards of a search get one verdict together. See",
      "docs/testing/histories.md and ci.md."
    },
    footer = {
      "  mqctl chaos check runs/latest",
      "  mqctl chaos check runs/*-shard*",
      "  mqctl chaos check history.edn --consistency snapshot-isolation"
    })
final class ChaosCheckCommand extends JudgingCommand {

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description =
          "Folders of runs or shards, or histories: our own, or Jepsen's EDN, JSON or logs")
  List<Path> files;

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description = "What must hold (default: what the file says or shows)",
      completionCandidates = DriverOptions.WorkloadNames.class)
  String workload;

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description =
          "Isolation of transactions: ${COMPLETION-CANDIDATES} (default: that of the file, else"
              + " the last)",
      completionCandidates = WorkloadOptions.Levels.class)
  String consistency;

  @Option(
      names = "--initial",
      paramLabel = "VALUE",
      description = "What each register contains at first, such as 0, or nil for nothing")
  String initial;

  @Option(
      names = "--total",
      paramLabel = "N",
      description = "Sum of the balances in a bank (default: all reads must agree)")
  Long total;

  @Option(
      names = "--negative-balances",
      paramLabel = "RULE",
      description = "Overdrafts in a bank: ${COMPLETION-CANDIDATES}")
  WorkloadOptions.Overdrafts negativeBalances;

  @Option(
      names = "--linearizable",
      description = "Forbid stale reads of a counter or in set-full; =false allows them")
  Boolean linearizable;

  @Option(
      names = "--minimum",
      paramLabel = "N",
      description = "Acknowledged operations required for the verdict OK (default: 1)")
  Integer minimum;

  @Mixin AcceptOption accept;
  @Mixin JunitOption junit;

  @Override
  protected ExitCode run() throws Exception {
    return junit.around("chaos check", this::checkAll);
  }

  private ExitCode checkShards(List<Path> folders) throws IOException, ConfigException {
    if (hasOptionsOfHistory()) {
      throw ClusterException.usage(
          "shards are judged with the options of their search; give only --accept and --junit.");
    }
    SearchResult result = ShardCheck.run(folders, accept.read("search"));
    for (Case each : result.cases(false)) {
      junit.add(each);
    }
    print(result);
    return ExitCode.valueOf(result.entries().getFirst().status().name());
  }

  private boolean hasOptionsOfHistory() {
    return workload != null || minimum != null || !options().isEmpty();
  }

  private ExitCode checkAll() throws IOException, ConfigException {
    Optional<String> name =
        Optional.ofNullable(workload).map(each -> Workloads.named(each).nameInHistory());
    Map<String, String> options = options();
    Set<ExitCode> verdicts = EnumSet.noneOf(ExitCode.class);
    Optional<ExitCode> refusal = Optional.empty();
    List<Path> shards = files.stream().filter(Shards::isSearch).toList();
    if (accept.path != null && shards.isEmpty()) {
      throw ClusterException.usage("--accept is only for the shards of a search; leave it out.");
    }
    // The first shard stands for them all.
    List<Path> items =
        Stream.concat(files.stream().filter(it -> !shards.contains(it)), shards.stream().limit(1))
            .toList();
    for (Path file : items) {
      try {
        if (shards.contains(file)) {
          verdicts.add(checkShards(shards));
        } else {
          verdicts.add(
              Files.isDirectory(file)
                  ? checkRun(RunFolder.open(file))
                  : check(file, name, options));
        }
      } catch (IOException | ClusterException e) {
        if (items.size() == 1 || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        ErrorHandler.print(e, err());
        junit.addError(file.toString(), e);
        refusal = Optional.of(ErrorHandler.exitCode(e));
      }
    }
    ExitCode mild = verdicts.contains(ExitCode.UNDECIDED) ? ExitCode.UNDECIDED : ExitCode.OK;
    return verdicts.contains(ExitCode.VIOLATION) ? ExitCode.VIOLATION : refusal.orElse(mild);
  }

  private ExitCode checkRun(RunFolder folder) throws IOException {
    if (hasOptionsOfHistory()) {
      throw ClusterException.usage(
          "%s is judged with the options of its run; to choose others, check %s."
              .formatted(folder.path(), folder.history()));
    }
    if (!Files.exists(folder.evidence())) {
      return checkWithoutEvidence(folder);
    }
    long startNanos = System.nanoTime();
    RunResult result = RunResult.judge(folder);
    Finding finding = result.finding();
    print(result, finding, printer()::item);
    Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
    junit.add(SeedRuns.asCase(folder.path().toString(), result, finding, time));
    return ExitCode.valueOf(result.verdict().status().name());
  }

  /**
   * Checks the history of a run from a release that saved no evidence. A sound history does not
   * make such a run OK: its faults may have had no effect, or its nodes may have broken an
   * invariant.
   */
  private ExitCode checkWithoutEvidence(RunFolder folder) throws IOException {
    ExitCode ofHistory = check(folder.history(), Optional.empty(), Map.of());
    JsonObject saved = folder.readVerdict();
    String status = saved.text("verdict", "");
    Outcome then = status.matches("OK|VIOLATION") ? Outcome.valueOf(status) : Outcome.UNDECIDED;
    note(folder.path() + " has no evidence.jsonl, so only its history was checked again.");
    if (then == Outcome.OK || ofHistory.name().equals(then.name())) {
      return ofHistory;
    }
    String reason = saved.text("reason", "the run did not finish");
    warn("the verdict of the whole run was " + then + ": " + style().text(reason));
    junit.add(new Case(folder.path().toString(), then, reason, List.of(), Duration.ZERO));
    return ExitCode.valueOf(then.name());
  }

  private Map<String, String> options() {
    Map<String, Object> given = new LinkedHashMap<>();
    if (consistency != null) {
      given.put(Options.CONSISTENCY, WorkloadOptions.level("--consistency", consistency));
    }
    if (initial != null) {
      given.put(Options.INITIAL, initialAsJson());
    }
    given.put(Options.TOTAL, total);
    given.put(Options.NEGATIVE_BALANCES, negativeBalances);
    given.put(Options.LINEARIZABLE, linearizable);
    Map<String, String> options = new LinkedHashMap<>();
    given.values().removeIf(Objects::isNull);
    given.forEach((option, value) -> options.put(option, value.toString()));
    return options;
  }

  private String initialAsJson() {
    try {
      return initial.equals("null") ? initial : Values.json(EdnParser.parseOne(initial));
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage(
          "--initial must be one EDN value, such as 0 or nil; got \"%s\".".formatted(initial));
    }
  }

  private ExitCode check(Path file, Optional<String> name, Map<String, String> options)
      throws IOException {
    long startNanos = System.nanoTime();
    History history = HistoryFile.read(file, name, options);
    options.keySet().forEach(option -> requireFit(option, file, history.header().workload()));
    HistoryVerdict verdict =
        HistoryVerdict.check(
            history, CheckSettings.DEFAULT.withMinimum(Objects.requireNonNullElse(minimum, 1)));
    print(file, verdict);
    junit.add(asCase(file, verdict, Duration.ofNanos(System.nanoTime() - startNanos)));
    ExitCode result = ExitCode.valueOf(verdict.report().verdict().name());
    if (result == ExitCode.VIOLATION
        && WorkloadOptions.isOfTransactions(history.header().workload())
        && history.header().options().containsKey(Options.JEPSEN)
        && consistency == null) {
      note(
          file
              + " does not say which isolation the system promises, so the strictest was checked;"
              + " choose another with --consistency.");
    }
    return result;
  }

  private static Case asCase(Path file, HistoryVerdict verdict, Duration time) {
    HistoryText text = new HistoryText(verdict);
    List<String> details = new ArrayList<>(text.evidence());
    details.add(text.counts());
    Outcome outcome = Outcome.valueOf(verdict.report().verdict().name());
    return new Case(file.toString(), outcome, text.line(file), details, time);
  }

  private static void requireFit(String option, Path file, String workload) {
    String needs =
        switch (option) {
          case Options.CONSISTENCY ->
              WorkloadOptions.isOfTransactions(workload) ? "" : "transactions";
          case Options.INITIAL ->
              workload.equals("lin-kv") || workload.equals("txn-rw-register") ? "" : "registers";
          case Options.LINEARIZABLE ->
              workload.equals("set-full") || workload.endsWith("-counter")
                  ? ""
                  : "set-full or a counter";
          default -> workload.equals("bank") ? "" : "a bank";
        };
    if (!needs.isEmpty()) {
      throw ClusterException.usage(
          "--%s needs a history of %s, but %s has the workload %s."
              .formatted(option, needs, file, workload));
    }
  }

  private void print(Path file, HistoryVerdict verdict) {
    HistoryText text = new HistoryText(verdict);
    if (verdict.history().truncated()) {
      note(file + " is truncated; ignored its last line.");
    }
    if (isTable()) {
      out().println(style().text(text.line(file)));
      if (!isQuiet()) {
        text.evidence().forEach(line -> out().println("  " + style().text(line)));
        out().println("  " + text.counts());
      }
    } else {
      printer().item(text.asMap(file));
    }
    out().flush();
  }
}
