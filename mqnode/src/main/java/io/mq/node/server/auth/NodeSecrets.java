package io.mq.node.server.auth;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The secrets in a node's environment. During a rotation it has two of a kind, and works with every
 * node that shares one of them. So one rolling restart adds the next secret, and a second one drops
 * the old.
 *
 * @param cluster authenticate nodes to each other
 * @param adminTokens authenticate administrators
 * @param sessionKey keys the numbers of sessions, which must outlast a rotation
 */
public record NodeSecrets(
    List<String> cluster, List<String> adminTokens, Optional<String> sessionKey) {

  public static final String CLUSTER_SECRET = "MQ_CLUSTER_SECRET";
  public static final String ADMIN_TOKEN = "MQ_ADMIN_TOKEN";

  private static final String NEXT_CLUSTER_SECRET = "MQ_NEXT_CLUSTER_SECRET";
  private static final String NEXT_ADMIN_TOKEN = "MQ_NEXT_ADMIN_TOKEN";
  private static final String SESSION_KEY = "MQ_SESSION_KEY";

  /** Reads the environment, which returns null for a variable that is not set. */
  public static NodeSecrets read(UnaryOperator<String> environment) {
    Optional<String> secret = value(environment, CLUSTER_SECRET);
    Optional<String> next = value(environment, NEXT_CLUSTER_SECRET);
    return new NodeSecrets(
        Stream.of(secret, next).flatMap(Optional::stream).distinct().toList(),
        Stream.of(ADMIN_TOKEN, NEXT_ADMIN_TOKEN)
            .flatMap(variable -> value(environment, variable).stream())
            .map(String::strip) // HTTP drops the spaces around a header's value.
            .toList(),
        value(environment, SESSION_KEY).or(() -> secret).or(() -> next));
  }

  /**
   * Returns a variable without the line breaks at its end, which come with every secret that is
   * made from a file or by {@code echo}. A blank variable counts as not set.
   */
  public static Optional<String> value(UnaryOperator<String> environment, String variable) {
    return Optional.ofNullable(environment.apply(variable))
        .filter(text -> !text.isBlank())
        .map(text -> text.replaceFirst("[\r\n]+\\z", ""));
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return cluster.size() + " cluster secrets and " + adminTokens.size() + " admin tokens";
  }
}
