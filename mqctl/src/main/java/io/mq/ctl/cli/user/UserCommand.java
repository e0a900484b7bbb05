package io.mq.ctl.cli.user;

import io.mq.ctl.cli.base.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code mqctl user}, a group of commands. */
@Command(
    name = "user",
    description = {
      "Manage users and their rights",
      "",
      "Changes the users of a cluster that was started with --users, or with --file",
      "any file for mqnode --users. Running nodes reload it within two seconds."
    },
    footer = {"  mqctl user add shop --produce orders", "  mqctl user list --file users.yaml"})
public final class UserCommand extends CommandGroup {

  /** Returns the command with its subcommands. */
  public static CommandLine create() {
    return group(
        new UserCommand(),
        new UserAddCommand(),
        new UserListCommand(),
        new UserGrantCommand(),
        new UserRevokeCommand(),
        new UserSecretCommand(),
        new UserRotateCommand(),
        new UserRemoveCommand());
  }
}
