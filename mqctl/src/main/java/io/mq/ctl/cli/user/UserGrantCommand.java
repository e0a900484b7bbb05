package io.mq.ctl.cli.user;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.Right;
import io.mq.shared.config.User;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code mqctl user grant}. */
@Command(
    name = "grant",
    description = "Give a user more rights",
    footer = "  mqctl user grant shop --consume orders --manage 'shop-*'")
final class UserGrantCommand extends UsersFileCommand {

  @Parameters(paramLabel = "USER", description = "Name of the user")
  String name;

  @Mixin RightsOptions rights;

  @Override
  protected ExitCode run() throws ConfigException {
    Map<Right, List<String>> granted = rights.required();
    editUser(
        name,
        user -> {
          Map<Right, List<String>> all = new EnumMap<>(user.topics());
          granted.forEach((right, more) ->
              all.put(right, Stream.concat(all.get(right).stream(), more.stream()).toList()));
          return new User(name, user.secret(), user.previousSecret(), all);
        });
    note("Changed the rights of " + name + ".");
    return ExitCode.OK;
  }
}
