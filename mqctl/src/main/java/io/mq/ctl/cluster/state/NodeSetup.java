package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Field;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.shared.config.OpenAccess;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the nodes of a cluster had at their first start, and get again at each later one.
 *
 * @param environment the variables of the first {@code cluster up}; a later command may set others
 */
public record NodeSetup(Description description, Map<String, String> environment) {

  /** That of a cluster which has nothing to remember. */
  public static final NodeSetup NONE = new NodeSetup(Description.DEFAULT, Map.of());

  public static final String SQS_VARIABLE = "MQ_SQS_CREDENTIALS";
  private static final List<String> REMEMBERED =
      List.of("MQ_HEAP", "MQ_TUNING", "MQ_JAVA_OPTS", SQS_VARIABLE, OpenAccess.VARIABLE);

  /**
   * The fields that only matter while a cluster is created. Its name and TLS are saved elsewhere,
   * because options and later commands change them, and the nodes keep the topics.
   */
  private static final List<Field<?>> NOT_KEPT = List.of(Fields.NAME, Fields.TLS, Fields.TOPICS);

  public static NodeSetup of(ClusterFile file, Map<String, String> toolEnvironment) {
    Map<String, String> environment = new TreeMap<>();
    boolean runsMqnode = file.program().map(OtherProgram::isMqnode).orElse(true);
    for (String name : runsMqnode ? REMEMBERED : List.<String>of()) {
      if (!toolEnvironment.getOrDefault(name, "").isEmpty()) {
        environment.put(name, toolEnvironment.get(name));
      }
    }
    return new NodeSetup(file.description().without(NOT_KEPT::contains), environment);
  }

  /** Returns true if the cluster file chose the shared port. */
  public boolean hasFixedPort() {
    return description.find(Fields.SHARED_PORT).isPresent();
  }

  public List<String> hostNames() {
    return description.get(Fields.HOST_NAMES);
  }

  public Optional<String> sqsCredentials() {
    return description.find(Fields.SQS_CREDENTIALS);
  }

  /** See {@link Fields#USERS}. */
  public Optional<String> users() {
    return description.get(Fields.USERS);
  }

  public NodeSetup withUsers(String file) {
    return new NodeSetup(description.with(Fields.USERS, Optional.of(file)), environment);
  }

  public NodeSetup withVariable(String name, String value) {
    Map<String, String> more = new TreeMap<>(environment);
    more.put(name, value);
    return new NodeSetup(description, more);
  }

  /** Returns a remembered variable, unless the running command has a value of its own. */
  public Optional<String> variable(String name, Map<String, String> toolEnvironment) {
    return Optional.ofNullable(environment.get(name))
        .filter(_ -> toolEnvironment.getOrDefault(name, "").isEmpty());
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return description + " " + environment.keySet();
  }
}
