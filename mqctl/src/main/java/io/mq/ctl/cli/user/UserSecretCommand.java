package io.mq.ctl.cli.user;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl user secret}. */
@Command(
    name = "secret",
    description = "Print the secret of a user",
    footer = "  mqctl user secret shop")
final class UserSecretCommand extends UsersFileCommand {

  @Parameters(paramLabel = "USER", description = "Name of the user")
  String name;

  @Override
  protected ExitCode run() throws ConfigException {
    Optional<String> secret = find(users(), name).secret();
    if (secret.isEmpty()) {
      throw ClusterException.failed(
          "user " + name + " has no secret; mqctl user rotate gives it one.");
    }
    printSecret(name, secret.get());
    return ExitCode.OK;
  }
}
