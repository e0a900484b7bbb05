package io.mq.ctl.cli.user;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.Right;
import io.mq.shared.config.User;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code mqctl user list}. */
@Command(
    name = "list",
    description = {
      "List users and their rights, without their secrets",
      "",
      "Also checks the file: exit code 2 if nodes would reject it. A user has two",
      "secrets during a rotation, and none if it has only a certificate."
    },
    footer = {"  mqctl user list", "  mqctl user list --file users.yaml -o json"})
final class UserListCommand extends UsersFileCommand {

  @Override
  protected ExitCode run() throws ConfigException {
    Table table =
        new Table(
            Stream.concat(Stream.of("name", "secrets"), Stream.of(Right.values()).map(Right::word))
                .toArray(String[]::new));
    for (User user : users()) {
      List<Object> row = new ArrayList<>(List.of(user.name(), (long) user.secrets().size()));
      for (List<String> topics : user.topics().values()) {
        row.add(!isTable() ? topics : topics.isEmpty() ? null : String.join(" ", topics));
      }
      table.add(row.toArray());
    }
    printer().rows(table);
    return ExitCode.OK;
  }
}
