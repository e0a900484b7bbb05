package io.mq.ctl.cli.help;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.shared.wire.Version;
import picocli.CommandLine.Command;

/** {@code mqctl man}. */
@Command(
    name = "man",
    description = "Print the manual page in roff format",
    footer = {"  mqctl man | man -l -", "  mqctl man > ~/.local/share/man/man1/mqctl.1"})
public final class ManCommand extends BaseCommand {
  @Override
  protected ExitCode run() {
    out().print(ManPage.of(commands(context()).model(), "mqctl " + Version.current()));
    return ExitCode.OK;
  }
}
