package io.mq.ctl.cluster.state;

import io.mq.ctl.config.ClientSetup;
import io.mq.ctl.config.ClusterFile;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the mqnodes of a cluster had at their first start, and get again at each later one.
 *
 * @param hasFixedPort whether the cluster file chose the shared port
 * @param sqsCredentials those of the cluster file
 * @param environment the variables of the first {@code cluster up}; a later command may set others
 * @param users see {@link ClientSetup#users}
 */
public record NodeSetup(
    boolean hasFixedPort,
    List<String> hostNames,
    Optional<String> sqsCredentials,
    Map<String, String> environment,
    Optional<String> users) {
  /** That of a cluster which has nothing to remember. */
  public static final NodeSetup NONE =
      new NodeSetup(false, List.of(), Optional.empty(), Map.of(), Optional.empty());

  public static final String SQS_VARIABLE = "MQ_SQS_CREDENTIALS";
  private static final List<String> REMEMBERED = List.of("MQ_HEAP", "MQ_JAVA_OPTS", SQS_VARIABLE);

  public static NodeSetup of(ClusterFile file, Map<String, String> toolEnvironment) {
    Map<String, String> environment = new TreeMap<>();
    for (String name : file.program().isEmpty() ? REMEMBERED : List.<String>of()) {
      if (!toolEnvironment.getOrDefault(name, "").isEmpty()) {
        environment.put(name, toolEnvironment.get(name));
      }
    }
    ClientSetup clients = file.clients();
    return new NodeSetup(
        clients.sharedPort().isPresent(),
        clients.hostNames(),
        clients.sqsCredentials(),
        environment,
        clients.users());
  }

  public NodeSetup withUsers(String file) {
    return new NodeSetup(hasFixedPort, hostNames, sqsCredentials, environment, Optional.of(file));
  }

  /** Returns a remembered variable, unless the running command has a value of its own. */
  public Optional<String> variable(String name, Map<String, String> toolEnvironment) {
    return Optional.ofNullable(environment.get(name))
        .filter(_ -> toolEnvironment.getOrDefault(name, "").isEmpty());
  }

  Map<String, Object> fields() {
    Map<String, Object> fields =
        Json.object(
            "hasFixedPort", hasFixedPort, "hostNames", hostNames, "environment", environment);
    sqsCredentials.ifPresent(pair -> fields.put("sqsCredentials", pair));
    users.ifPresent(file -> fields.put("users", file));
    return fields;
  }

  static NodeSetup read(JsonObject json) throws JsonException {
    Map<String, String> environment = new TreeMap<>();
    JsonObject variables = json.object("environment");
    for (String name : variables.fields().keySet()) {
      environment.put(name, variables.text(name));
    }
    return new NodeSetup(
        json.truth("hasFixedPort", false),
        json.texts("hostNames"),
        Optional.ofNullable(json.text("sqsCredentials", null)),
        environment,
        Optional.ofNullable(json.text("users", null)));
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return hostNames + " " + environment.keySet();
  }
}
