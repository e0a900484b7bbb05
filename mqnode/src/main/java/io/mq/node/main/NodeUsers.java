package io.mq.node.main;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.auth.NodeSecrets;
import io.mq.node.server.auth.Signature;
import io.mq.node.server.auth.UserDirectory;
import io.mq.shared.config.ConfigException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Who may use the client port of a node.
 *
 * @param directory empty if the node has no users
 * @param isOpenToAll true if it has none, and other machines can reach it
 */
record NodeUsers(
    Authenticator authenticator, Optional<UserDirectory> directory, boolean isOpenToAll) {

  /** Reads the users, if the node has any, and logs who gets in without being one of them. */
  static NodeUsers load(Node.Options options, boolean isLoopback, Consumer<String> log)
      throws StartFailedException {
    if (options.users().isEmpty()) {
      if (!isLoopback) {
        log.accept(
            "is open to all: anyone who reaches "
                + options.config().selfAddress().clientUrl()
                + " can read, purge and delete every topic"
                + (options.sqsCredentials().isPresent()
                    ? ", because " + MqNode.SQS_VARIABLE + " protects only the SQS API"
                    : "")
                + "; start all nodes with --users FILE");
      }
      return new NodeUsers(Authenticator.OPEN, Optional.empty(), !isLoopback);
    }
    if (options.secrets().cluster().isEmpty()) {
      throw new StartFailedException(
          "--users needs "
              + NodeSecrets.CLUSTER_SECRET
              + ", or any process on this machine could act as a node; set it to the same random"
              + " text on all nodes");
    }
    Optional<Signature> sqsKey = options.sqsCredentials().map(Signature::ofPair);
    Authenticator authenticator = new Authenticator(options.secrets(), sqsKey);
    try {
      UserDirectory directory =
          new UserDirectory(options.users().get(), authenticator::setUsers, log);
      if (sqsKey.isPresent()) {
        log.accept(
            "the key in "
                + MqNode.SQS_VARIABLE
                + " has all rights, unless a user has its name; unset it when no client needs it");
      }
      return new NodeUsers(authenticator, Optional.of(directory), false);
    } catch (ConfigException e) {
      throw new StartFailedException(e.getMessage(), e);
    }
  }
}
