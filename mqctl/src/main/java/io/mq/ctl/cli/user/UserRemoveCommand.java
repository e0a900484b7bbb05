package io.mq.ctl.cli.user;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.shared.config.ConfigException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl user remove}. */
@Command(
    name = "remove",
    description = {
      "Remove users",
      "",
      "Their waits, subscriptions and move tasks end. Topics and messages stay."
    },
    footer = "  mqctl user remove shop")
final class UserRemoveCommand extends UsersFileCommand {

  @Parameters(arity = "1..*", paramLabel = "USER", description = "Users to remove")
  List<String> names;

  @Override
  protected ExitCode run() throws ConfigException {
    edit(false, users -> users.removeAll(names.stream().map(name -> find(users, name)).toList()));
    names.forEach(name -> note("Removed user " + name + "."));
    return ExitCode.OK;
  }
}
