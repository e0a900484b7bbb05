package io.mq.ctl.cli.user;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.Right;
import io.mq.shared.config.User;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code mqctl user revoke}. */
@Command(
    name = "revoke",
    description = {
      "Take rights from a user",
      "",
      "Name each topic as user list does. Waits and subscriptions that need it end."
    },
    footer = "  mqctl user revoke shop --consume orders")
final class UserRevokeCommand extends UsersFileCommand {

  @Parameters(paramLabel = "USER", description = "Name of the user")
  String name;

  @Mixin RightsOptions rights;

  @Override
  protected ExitCode run() throws ConfigException {
    Map<Right, List<String>> revoked = rights.required();
    editUser(name, user -> without(user, revoked));
    note("Changed the rights of " + name + ".");
    return ExitCode.OK;
  }

  private User without(User user, Map<Right, List<String>> revoked) {
    Map<Right, List<String>> left = new EnumMap<>(user.topics());
    revoked.forEach((right, topics) -> {
      List<String> held = user.topics().get(right);
      List<String> kept = held.stream().filter(each -> !topics.contains(each)).toList();
      for (String topic : topics) {
        if (!held.contains(topic)) {
          throw ClusterException.failed(
              "user %s was not granted %s on %s; mqctl user list shows its rights."
                  .formatted(name, right.word(), topic));
        }
        kept.stream()
            .filter(other -> User.covers(other, topic) || User.covers(topic, other))
            .forEach(other -> warn(name + " keeps " + right.word() + " on " + other + "."));
      }
      left.put(right, kept);
    });
    return new User(name, user.secret(), user.previousSecret(), left);
  }
}
