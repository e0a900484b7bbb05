package io.mq.ctl.cli.help;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.complete.Completions;
import io.mq.ctl.support.Resources;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl completion}. */
@Command(
    name = "completion",
    description = {
      "Print a completion script for bash, zsh or fish",
      "",
      "Completes commands, options, files, and existing nodes, topics and clusters."
    },
    footer = {
      "  source <(mqctl completion bash)                 in ~/.bashrc",
      "  source <(mqctl completion zsh)                  in ~/.zshrc, after compinit",
      "  mqctl completion fish > ~/.config/fish/completions/mqctl.fish"
    })
public final class CompletionCommand extends BaseCommand {

  /** Supported shells. */
  enum Shell {
    BASH,
    ZSH,
    FISH
  }

  @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish")
  Shell shell;

  @Override
  protected ExitCode run() {
    String script = "completion." + shell.name().toLowerCase(Locale.ROOT);
    out().print(Resources.text(Completions.class, script));
    return ExitCode.OK;
  }
}
