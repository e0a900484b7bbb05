package io.mq.ctl.cli.help;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.shared.json.Json;
import io.mq.shared.wire.Version;
import picocli.CommandLine.Command;

/** {@code mqctl version}. */
@Command(
    name = "version",
    description = "Print the version and its commit",
    footer = {"  mqctl version", "  mqctl version -o json"})
public final class VersionCommand extends BaseCommand {
  @Override
  protected ExitCode run() {
    if (isTable()) {
      out().println(Version.of("mqctl"));
    } else {
      printer()
          .record(
              Json.object("version", Version.current(), "commit", Version.commit().orElse(null)));
    }
    return ExitCode.OK;
  }
}
