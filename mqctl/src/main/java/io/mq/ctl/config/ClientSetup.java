package io.mq.ctl.config;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a cluster file prepares for the clients of mqnodes.
 *
 * @param sharedPort empty if it is chosen when the cluster is created
 * @param hostNames that requests may be sent to, besides IP addresses and private names
 * @param sqsCredentials {@code ACCESS_KEY:SECRET_KEY}
 * @param topics the settings of each topic, with the names and values of {@code /v1}
 * @param users the file of users, or {@link #OWN_USERS}
 */
public record ClientSetup(
    Optional<Integer> sharedPort,
    List<String> hostNames,
    Optional<String> sqsCredentials,
    Map<String, Map<String, Object>> topics,
    Tls tls,
    Optional<String> users) {

  /** The values of the field {@code tls}: false, true and mutual. */
  public enum Tls {
    OFF,
    ON,
    MUTUAL
  }

  /** Stands for a file of users in the cluster's folder, which is empty at first. */
  public static final String OWN_USERS = "";

  /** The set-up of a file without these fields. */
  public static final ClientSetup NONE =
      new ClientSetup(
          Optional.empty(), List.of(), Optional.empty(), Map.of(), Tls.OFF, Optional.empty());

  private static final int MAX_PORT = 65_535;
  private static final int MAX_TOPICS = 1_000;

  static ClientSetup read(ConfigValue root, List<ClusterFile.Node> nodes) throws ConfigException {
    List<String> hostNames = new ArrayList<>();
    Optional<ConfigValue> names = root.field("host_names");
    for (ConfigValue name : names.isPresent() ? names.get().elements() : List.<ConfigValue>of()) {
      if (!name.text().matches("[A-Za-z0-9_.-]{1,253}")) {
        throw name.wrong("expected a host name without scheme and port");
      }
      hostNames.add(name.text());
    }
    Optional<ConfigValue> credentials = root.field("sqs_credentials");
    if (credentials.isPresent()
        && !(credentials.get().value() instanceof String pair
            && pair.matches("[!-~&&[^:/]]+:[!-~]+[\r\n]*"))) {
      // Without the value, which is a secret.
      throw new ConfigException(credentials.get().place() + "expected ACCESS_KEY:SECRET_KEY");
    }
    Optional<ConfigValue> topics = root.field("topics");
    return new ClientSetup(
        sharedPort(root, nodes),
        hostNames,
        credentials.map(pair -> ((String) pair.value()).strip()),
        topics.isPresent() ? topics(topics.get()) : Map.of(),
        tls(root),
        users(root));
  }

  private static Tls tls(ConfigValue root) throws ConfigException {
    Optional<ConfigValue> field = root.field("tls");
    return switch (field.isPresent() ? String.valueOf(field.get().value()) : "false") {
      case "false" -> Tls.OFF;
      case "true" -> Tls.ON;
      case "mutual" -> Tls.MUTUAL;
      default -> throw field.get().wrong("expected true, false or mutual");
    };
  }

  /** Returns a copy with TLS. */
  ClientSetup withTls() {
    return new ClientSetup(
        sharedPort, hostNames, sqsCredentials, topics, tls == Tls.OFF ? Tls.ON : tls, users);
  }

  private static Optional<String> users(ConfigValue root) throws ConfigException {
    Optional<ConfigValue> field = root.field("users");
    return switch (field.map(ConfigValue::value).orElse(false)) {
      case Boolean hasUsers -> Optional.of(OWN_USERS).filter(_ -> hasUsers);
      case String file when !file.isBlank() -> Optional.of(file);
      default -> throw field.orElseThrow().wrong("expected true, or the name of a file of users");
    };
  }

  /** Returns a copy with other users. */
  public ClientSetup withUsers(Optional<String> file) {
    return new ClientSetup(sharedPort, hostNames, sqsCredentials, topics, tls, file);
  }

  /** Returns a copy with paths relative to {@code folder}. */
  public ClientSetup at(Path folder) {
    return withUsers(
        users.map(
            file -> file.equals(OWN_USERS) ? file : folder.resolve(file).normalize().toString()));
  }

  private static Optional<Integer> sharedPort(ConfigValue root, List<ClusterFile.Node> nodes)
      throws ConfigException {
    Optional<ConfigValue> field = root.field("shared_port");
    if (field.isEmpty()) {
      return Optional.empty();
    }
    Optional<Integer> port = Optional.of(field.get().number(1, MAX_PORT));
    if (nodes.stream()
        .anyMatch(node -> node.port().equals(port) || node.internalPort().equals(port))) {
      throw field.get().wrong("a node uses the same port as its own");
    }
    return port;
  }

  /** Reads a list of names, or an object with the settings for each name. */
  private static Map<String, Map<String, Object>> topics(ConfigValue field) throws ConfigException {
    Map<String, Map<String, Object>> topics = new LinkedHashMap<>();
    if (field.value() instanceof List) {
      for (ConfigValue name : field.elements()) {
        topics.put(name.scalar(), Map.of());
      }
    } else {
      for (Map.Entry<String, ConfigValue> topic : field.fields().entrySet()) {
        Object value = topic.getValue().value();
        boolean isBare = value == null || value.equals("");
        topics.put(topic.getKey(), isBare ? Map.of() : settings(topic.getValue()));
      }
    }
    if (topics.size() > MAX_TOPICS) {
      throw field.wrong("expected at most " + MAX_TOPICS + " topics");
    }
    if (Stream.of("", ".", "..").anyMatch(topics::containsKey)) {
      throw field.wrong("the name of a topic must not be empty, . or ..");
    }
    return topics;
  }

  /** The nodes check names and ranges. Only what YAML leaves open is decided here: the types. */
  private static Map<String, Object> settings(ConfigValue topic) throws ConfigException {
    Map<String, Object> settings = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> setting : topic.fields().entrySet()) {
      ConfigValue value = setting.getValue();
      settings.put(
          setting.getKey(),
          switch (setting.getKey()) {
            case "attributes" -> texts(value);
            case "deadLetterTopic", "source", "deduplication" -> value.scalar();
            default ->
                value.value() instanceof Boolean
                    ? value.value()
                    : value.wholeNumber().isPresent() ? value.wholeNumber().get() : value.scalar();
          });
    }
    return settings;
  }

  private static Map<String, String> texts(ConfigValue object) throws ConfigException {
    Map<String, String> texts = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> each : object.fields().entrySet()) {
      texts.put(each.getKey(), each.getValue().scalar());
    }
    return texts;
  }

  /** Returns the set-up of a temporary cluster, which must not take the port of one in use. */
  ClientSetup temporary() {
    return new ClientSetup(Optional.empty(), hostNames, sqsCredentials, topics, tls, users);
  }

  /** Returns the fields of a file, without empty ones. */
  Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    sharedPort.ifPresent(port -> fields.put("shared_port", port));
    if (!hostNames.isEmpty()) {
      fields.put("host_names", hostNames);
    }
    sqsCredentials.ifPresent(pair -> fields.put("sqs_credentials", pair));
    if (tls != Tls.OFF) {
      fields.put("tls", tls == Tls.MUTUAL ? "mutual" : true);
    }
    users.ifPresent(file -> fields.put("users", file.equals(OWN_USERS) ? (Object) true : file));
    if (!topics.isEmpty()) {
      fields.put("topics", topics);
    }
    return fields;
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "port " + sharedPort + ", hosts " + hostNames + ", topics " + topics;
  }
}
