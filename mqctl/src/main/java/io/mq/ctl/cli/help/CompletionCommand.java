package io.mq.ctl.cli.help;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.complete.Completions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
  protected ExitCode run() throws IOException {
    String script = "completion." + shell.name().toLowerCase(Locale.ROOT);
    try (InputStream in = Completions.class.getResourceAsStream(script)) {
      out().print(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
    return ExitCode.OK;
  }
}
