package io.mq.ctl.cli.help;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code mqctl version}. */
@Command(
    name = "version",
    description = "Print the version",
    footer = {"  mqctl version", "  mqctl version -o json"})
public final class VersionCommand extends BaseCommand {
  @Override
  protected ExitCode run() {
    if (isTable()) {
      out().println(Version.text());
    } else {
      printer().record(Map.of("version", Version.number()));
    }
    return ExitCode.OK;
  }
}
