package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.report.Report;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl chaos report}. */
@Command(
    name = "report",
    description = "Recreate the report.html of a run",
    footer = "  mqctl chaos report runs/latest")
final class ChaosReportCommand extends BaseCommand {

  @Parameters(paramLabel = "RUN", description = "Folder of a run")
  Path run;

  @Override
  protected ExitCode run() throws IOException {
    RunFolder folder = RunFolder.open(run);
    Report.write(folder);
    note("Wrote " + folder.report() + ".");
    return ExitCode.OK;
  }
}
