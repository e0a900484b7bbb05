package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.verdict.HistoryVerdict;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.shared.check.CheckSettings;
import java.nio.file.Path;
import java.util.List;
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
      "invented. Histories of registers, sets, counters, ids and locks are checked too;",
      "see docs/faults.md. Prints one line per file, and the fewest operations that",
      "prove a violation. Needs no cluster. Exit code 4 if any file has a violation,",
      "else 5 if any is undecided."
    },
    footer = "  mqctl chaos check runs/latest/history.jsonl")
final class ChaosCheckCommand extends BaseCommand {

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "Histories (JSON Lines)")
  List<Path> files;

  @Option(
      names = "--minimum",
      paramLabel = "N",
      description = "Acknowledged operations required for the verdict OK (default: 1)")
  int minimum = 1;

  @Override
  protected ExitCode run() throws Exception {
    CheckSettings settings = CheckSettings.DEFAULT.withMinimum(minimum);
    ExitCode worst = ExitCode.OK;
    for (Path file : files) {
      HistoryVerdict verdict = HistoryVerdict.check(requireFile(file), settings);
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
