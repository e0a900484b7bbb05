package io.mq.node.main;

import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.node.storage.LogContents;
import io.mq.node.storage.LogReader;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.storage.inspect.LogInspector;
import io.mq.shared.id.LogIndex;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mqnode inspect}. */
@Command(
    name = "mqnode inspect",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Verify and show every file of a data directory, without changing it.",
      "While the node runs, the end of the log may look incomplete."
    },
    footer = {"", "Exit codes: 0 intact, 1 failed, 2 wrong usage, 4 damaged."})
final class InspectCommand implements Callable<Integer> {

  private static final int DAMAGED = 4;

  private static final int TAIL = 100;

  private enum Format {
    TABLE,
    JSON
  }

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "The data directory of a node.")
  private Path directory;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "table or json (default: table).")
  private Format format = Format.TABLE;

  @Option(names = "--records", description = "Also print every record of the log (table only).")
  private boolean records;

  @Option(names = "--tail", description = "Print only the last 100 entries of the log, as JSON.")
  private boolean tail;

  @Override
  public Integer call() throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new IOException("data directory " + directory + " does not exist");
    }
    PrintWriter out = spec.commandLine().getOut();
    try (FileDisk disk = FileDisk.openReadOnly(directory)) {
      if (tail) {
        return printTail(LogReader.inspect(disk, LogReader.NO_LISTENER).contents(), out);
      }
      boolean intact =
          switch (format) {
            case TABLE -> LogInspector.inspect(disk, records, out);
            case JSON -> printJson(LogInspector.report(disk), out);
          };
      return intact ? ExitCode.OK : DAMAGED;
    }
  }

  /** Prints entries as {@code GET /admin/log} does. It reads no snapshot, which may be large. */
  private static int printTail(LogContents log, PrintWriter out) {
    List<Entry> all = log.entries();
    int skipped = Math.max(0, all.size() - TAIL);
    LogIndex after = log.markIfAny().map(SnapshotPoint::index).orElse(LogIndex.ZERO).plus(skipped);
    LogExcerpt excerpt = new LogExcerpt(after, all.subList(skipped, all.size()));
    out.println(
        Json.write(
            Json.object(
                "term", log.hardState.term().value(),
                "after", after.value(),
                "entries",
                    excerpt.summaries(Integer.MAX_VALUE).stream().map(Json::fields).toList())));
    out.flush();
    return log.damages.isEmpty() ? ExitCode.OK : DAMAGED;
  }

  private static boolean printJson(LogInspector.Report report, PrintWriter out) {
    out.println(Json.write(json(report)));
    out.flush();
    return report.isIntact();
  }

  private static Map<String, Object> json(LogInspector.Report report) {
    long start = report.mark().map(mark -> mark.index().value()).orElse(0L);
    return Json.object(
        "cluster", report.identity().clusterId(),
        "node", report.identity().nodeId(),
        "intact", report.isIntact(),
        "segments", report.segments().stream().map(InspectCommand::segment).toList(),
        "hardState",
            Json.object(
                "term", report.hardState().term().value(),
                "vote", report.hardState().vote().orElse(null),
                "certain", report.hardStateCertain()),
        "firstIndex", start + 1,
        "lastIndex", start + report.entries().size(),
        "readableBehindDamage", report.readableBehindDamage(),
        "snapshot",
            report
                .snapshot()
                .map(snapshot ->
                    Json.object(
                        "file", snapshot.name(),
                        "index", snapshot.point().index().value(),
                        "term", snapshot.point().term().value(),
                        "bytes", snapshot.payloadBytes(),
                        "members", snapshot.point().configuration().describe()))
                .orElse(null),
        "damages", report.damages().stream().map(Json::fields).toList(),
        "underRepair", report.underRepair().orElse(null),
        "setAside", report.setAside());
  }

  private static Map<String, Object> segment(LogContents.Segment segment) {
    return Json.object(
        "file", segment.name(),
        "usedBytes", segment.tail().end(),
        "sizeBytes", segment.sizeBytes(),
        "lastBatch", segment.tail().lastBatch(),
        "lastIndex", segment.last().value());
  }
}
