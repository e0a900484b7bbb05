package io.mq.ctl.cli.user;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.state.OwnUsers;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.User;
import io.mq.shared.config.UsersFile;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Option;

/** Base class of the commands that use a file of users. */
abstract class UsersFileCommand extends BaseCommand {

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "File of users (default: that of the cluster)")
  Path file;

  private Path path() {
    if (file != null) {
      return OwnUsers.upgraded(requireFile(file));
    }
    Cluster cluster = cluster();
    return cluster
        .folder()
        .usersFile(cluster.state())
        .orElseThrow(() ->
            ClusterException.usage(
                ("cluster %s has no file of users on this machine; name one with --file, or"
                        + " give a local cluster users with mqctl cluster up --users.")
                    .formatted(cluster.folder().name())));
  }

  List<User> users() throws ConfigException {
    return UsersFile.read(path());
  }

  /** Changes the file. For that of a cluster, returns when its running nodes use the new users. */
  void edit(boolean creates, Consumer<List<User>> change) throws ConfigException {
    UsersEditor.edit(path(), creates, change);
    if (file == null) {
      Cluster cluster = cluster();
      for (NodeHealth node : cluster.health().nodes()) {
        if (node.condition() != NodeHealth.Condition.DOWN) {
          reload(cluster, node);
        }
      }
    }
  }

  private void reload(Cluster cluster, NodeHealth node) {
    try {
      cluster.admin().reloadUsers(node.node());
    } catch (IOException e) {
      warn(node.id() + " does not use the change yet: " + e.getMessage() + ".");
    }
  }

  void editUser(String name, UnaryOperator<User> change) throws ConfigException {
    edit(
        false,
        users -> {
          User user = find(users, name);
          users.set(users.indexOf(user), change.apply(user));
        });
  }

  static User find(List<User> users, String name) {
    return users.stream()
        .filter(user -> user.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            ClusterException.failed(
                "there is no user " + name + "; mqctl user list shows all users."));
  }

  /** Prints nothing but the secret by default, so that a script can put it into a variable. */
  void printSecret(String name, String secret) {
    if (isTable()) {
      out().println(secret);
    } else {
      printer().record(Json.object("name", name, "secret", secret));
    }
  }
}
