package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.verdict.HistoryVerdict;
import io.mq.ctl.chaos.workload.Options;
import io.mq.ctl.chaos.workload.Workloads;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.jepsen.HistoryFile;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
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
      "locks are checked too, also those that Jepsen wrote; see docs/faults.md. Prints",
      "one line per file, and the fewest operations that prove a violation. Needs no",
      "cluster. Exit code 4 if any file has a violation, else 5 if any is undecided."
    },
    footer = {
      "  mqctl chaos check runs/latest/history.jsonl",
      "  mqctl chaos check history.edn --consistency snapshot-isolation"
    })
final class ChaosCheckCommand extends BaseCommand {

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "Histories: our own, or Jepsen's EDN, JSON or logs")
  List<Path> files;

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description = "What must hold (default: what the file says or shows)",
      completionCandidates = ChaosRunCommand.WorkloadNames.class)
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
      names = "--minimum",
      paramLabel = "N",
      description = "Acknowledged operations required for the verdict OK (default: 1)")
  int minimum = 1;

  @Override
  protected ExitCode run() throws Exception {
    CheckSettings settings = CheckSettings.DEFAULT.withMinimum(minimum);
    Optional<String> name =
        Optional.ofNullable(workload).map(each -> Workloads.named(each).nameInHistory());
    Map<String, String> options =
        consistency == null
            ? Map.of()
            : Map.of(
                Options.CONSISTENCY,
                WorkloadOptions.level("--consistency", consistency).toString());
    ExitCode worst = ExitCode.OK;
    for (Path file : files) {
      History history = HistoryFile.read(requireFile(file), name, options);
      if (consistency != null && !WorkloadOptions.isOfTransactions(history.header().workload())) {
        throw ClusterException.usage(
            "--consistency needs a history of transactions, but %s has the workload %s."
                .formatted(file, history.header().workload()));
      }
      HistoryVerdict verdict = HistoryVerdict.check(file, history, settings);
      print(verdict);
      worst = ChaosCommand.worse(worst, ExitCode.valueOf(verdict.report().verdict().name()));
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
