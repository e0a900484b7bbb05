package io.mq.ctl.cli.user;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.User;
import io.mq.shared.config.UsersFile;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl user add}. */
@Command(
    name = "add",
    description = {
      "Add a user and print its secret",
      "",
      "The secret is the user's bearer token. For AWS SDKs, the name is the access key",
      "and the secret is the secret key. Creates the file if it does not exist."
    },
    footer = {
      "  mqctl user add shop --produce orders --consume 'replies-*'",
      "  mqctl user add ops --manage '*' --file users.yaml",
      "  mqctl user add billing --consume orders --no-secret"
    })
final class UserAddCommand extends UsersFileCommand {

  @Parameters(paramLabel = "USER", description = "Name of the user")
  String name;

  @Mixin RightsOptions rights;
  @Mixin SecretOption source;

  @Option(names = "--no-secret", description = "Accept only a client certificate with this name")
  boolean noSecret;

  @Override
  protected ExitCode run() throws ConfigException, IOException {
    if (!UsersFile.isName(name)) {
      throw ClusterException.usage(
          "the name must have " + UsersFile.NAME_RULE + "; got \"" + name + "\".");
    }
    if (noSecret && source.fromStdin) {
      throw ClusterException.usage("--no-secret and --secret-stdin exclude each other.");
    }
    Optional<String> secret =
        noSecret ? Optional.empty() : Optional.of(source.newSecret(context().in()));
    User added = new User(name, secret, Optional.empty(), rights.topics());
    edit(
        true,
        users -> {
          if (users.stream().anyMatch(user -> user.name().equals(name))) {
            throw ClusterException.failed(
                "user " + name + " already exists; mqctl user grant gives it more rights.");
          }
          secret.ifPresent(text -> SecretOption.requireUnused(users, text));
          users.add(added);
        });
    note("Added user " + name + (rights.topics().isEmpty() ? ", without rights." : "."));
    secret.filter(_ -> !source.fromStdin).ifPresent(text -> printSecret(name, text));
    return ExitCode.OK;
  }
}
