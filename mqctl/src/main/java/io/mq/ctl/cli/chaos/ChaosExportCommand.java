package io.mq.ctl.cli.chaos;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.shared.history.HistoryExport;
import io.mq.shared.history.HistoryReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl chaos export}. */
@Command(
    name = "export",
    description = {
      "Convert a history for another checker",
      "",
      "edn is for Jepsen's checkers Knossos and Elle, with one map per line. porcupine",
      "is a JSON array of events for Porcupine, without failed operations."
    },
    footer = "  mqctl chaos export --format edn history.jsonl > history.edn")
final class ChaosExportCommand extends BaseCommand {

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
  protected ExitCode run() throws IOException {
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
