package io.mq.ctl.cli.user;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.User;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl user rotate}. */
@Command(
    name = "rotate",
    description = {
      "Give a user a new secret and print it",
      "",
      "The previous secret stays valid until --finish, so that clients can change over."
    },
    footer = {
      "  mqctl user rotate shop",
      "  mqctl user rotate shop --finish",
      "  mqctl user rotate shop --now"
    })
final class UserRotateCommand extends UsersFileCommand {

  @Parameters(paramLabel = "USER", description = "Name of the user")
  String name;

  @Mixin SecretOption source;

  @Option(names = "--finish", description = "Only remove the previous secret")
  boolean finish;

  @Option(names = "--now", description = "Keep no previous secret, for example after a leak")
  boolean now;

  @Override
  protected ExitCode run() throws ConfigException, IOException {
    if (finish) {
      if (now || source.fromStdin) {
        throw ClusterException.usage("--finish excludes --now and --secret-stdin.");
      }
      editUser(name, user -> new User(name, user.secret(), Optional.empty(), user.topics()));
      note("Only the current secret of " + name + " is valid.");
      return ExitCode.OK;
    }
    String secret = source.newSecret(context().in());
    edit(
        false,
        users -> {
          User user = find(users, name);
          SecretOption.requireUnused(users, secret);
          users.set(users.indexOf(user), rotated(user, secret));
        });
    note(
        now
            ? "Only the new secret of " + name + " is valid."
            : "When all clients have the new secret, run mqctl user rotate " + name + " --finish.");
    if (!source.fromStdin) {
      printSecret(name, secret);
    }
    return ExitCode.OK;
  }

  private User rotated(User user, String secret) {
    if (!now && user.previousSecret().isPresent()) {
      throw ClusterException.failed(
          "user %s still has a previous secret; end that rotation with --finish, or use --now."
              .formatted(name));
    }
    return new User(name, Optional.of(secret), user.secret().filter(_ -> !now), user.topics());
  }
}
