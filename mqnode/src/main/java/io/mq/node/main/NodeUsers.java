package io.mq.node.main;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.auth.NodeSecrets;
import io.mq.node.server.auth.Signature;
import io.mq.node.server.auth.UserDirectory;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.OpenAccess;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Who may use the client port of a node.
 *
 * @param directory empty if the node has no users
 * @param isOpenToAll true if clients need no credentials, and other machines can reach it
 */
record NodeUsers(
    Authenticator authenticator, Optional<UserDirectory> directory, boolean isOpenToAll) {

  /** The end of a sentence that refuses to be open. */
  static final String ADVICE =
      "start all nodes with --users FILE, or set " + OpenAccess.VARIABLE + "=true to allow that";

  /**
   * Reads the users, if the node has any, and logs who gets in without being one of them.
   *
   * @throws IOException if the node would be open to other machines without being told
   */
  static NodeUsers load(Node.Options options, boolean isLoopback, Consumer<String> log)
      throws IOException {
    Optional<Signature> sqsKey = options.sqsCredentials().map(Signature::ofPair);
    if (options.users().isEmpty() && sqsKey.isEmpty()) {
      boolean isOpenToAll = options.isOpen() && !isLoopback;
      if (isOpenToAll) {
        String danger =
            "open to all: anyone who reaches %s:%d can read, purge and delete every topic"
                .formatted(options.config().listenIp(), options.config().selfAddress().port());
        if (!options.mayBeOpen()) {
          throw new IOException("this node would be " + danger + "; " + ADVICE);
        }
        log.accept("is " + danger);
      }
      return new NodeUsers(Authenticator.OPEN, Optional.empty(), isOpenToAll);
    }
    Authenticator authenticator = new Authenticator(options.secrets(), sqsKey);
    if (options.users().isEmpty()) {
      return new NodeUsers(authenticator, Optional.empty(), false);
    }
    if (options.secrets().cluster().isEmpty()) {
      throw new IOException(
          "--users needs "
              + NodeSecrets.CLUSTER_SECRET
              + ", or any process on this machine could act as a node; set it to the same random"
              + " text on all nodes");
    }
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
      throw new IOException(e.getMessage(), e);
    }
  }
}
