package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.ResultText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A command that prints the verdicts of runs or searches. */
abstract class JudgingCommand extends BaseCommand {

  /** Prints a verdict for people, or passes its fields to {@code records}. */
  final void print(RunResult result, Finding finding, Consumer<Map<String, Object>> records) {
    RunVerdict verdict = result.verdict();
    String folder = result.folder().path().toString();
    if (!isTable()) {
      Map<String, Object> record = new LinkedHashMap<>();
      record.put("folder", folder);
      record.putAll(result.asMap());
      records.accept(record);
      return;
    }
    List<String> lines =
        new ResultText(
                verdict.status(),
                List.of(),
                List.of(finding),
                List.of("  report: " + result.folder().report()))
            .lines(isVerbose());
    out().print(folder + ": ");
    lines.stream().limit(isQuiet() ? 1 : lines.size()).map(style()::text).forEach(out()::println);
    out().flush();
  }

  /** Prints the result of a search. */
  final void print(SearchResult result) {
    if (!isTable()) {
      printer().record(result.asMap());
      out().flush();
      return;
    }
    List<String> lines = isQuiet() ? result.quietLines() : result.lines(isVerbose());
    lines.forEach(line -> out().println(style().text(line)));
    out().flush();
  }

  /** Prints what several verdicts mean together, also with {@code -q}, but not among records. */
  final void conclude(String sentence) {
    if (isTable()) {
      out().println(sentence);
      out().flush();
    } else {
      note(sentence);
    }
  }
}
