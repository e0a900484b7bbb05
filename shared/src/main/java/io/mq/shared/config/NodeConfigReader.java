package io.mq.shared.config;

import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Reads the configuration file of a node: the RRMQ form {@code {"addresses":[{"ip","port",
 * "internal_port"?}]}}, and optionally {@code cluster_id}, {@code timing}, {@code limits}, {@code
 * snapshots}, {@code host_names}, {@code shared_port}, {@code listen}, {@code forward}, {@code
 * fail_fast} and, in each address, {@code node}. Without {@code node} the addresses are those of
 * n1, n2, and so on. Any other field is refused.
 */
public final class NodeConfigReader {

  /** How the id of a cluster begins if the file has none, so that it depends on the addresses. */
  public static final String DERIVED_ID_PREFIX = "addresses-";

  private static final List<String> FIELDS =
      List.of(
          "addresses",
          "cluster_id",
          "timing",
          "limits",
          "snapshots",
          "host_names",
          "shared_port",
          "listen",
          "forward",
          "fail_fast");
  private static final List<String> ADDRESS_FIELDS = List.of("node", "ip", "port", "internal_port");

  /** Added to {@code port} if there is no {@code internal_port}. */
  private static final int INTERNAL_PORT_OFFSET = 10_000;

  private static final int MAX_PORT = 65_535;

  private NodeConfigReader() {}

  /**
   * Reads a file.
   *
   * @param index of this node's address, from 0
   */
  public static NodeConfig read(Path file, int index) throws ConfigException {
    try {
      return parse(ConfigValue.read(file), index);
    } catch (NoSuchFileException e) {
      throw new ConfigException("config " + file + " does not exist");
    } catch (IOException e) {
      throw new ConfigException("cannot read config " + file + ": " + e.getMessage());
    } catch (ConfigException e) {
      throw new ConfigException("config " + file + ": " + e.getMessage());
    }
  }

  /** Parses the text of a file; see {@link #read}. */
  public static NodeConfig parse(String text, int index) throws ConfigException {
    ConfigValue root = ConfigValue.parse(text, true, "addresses is required");
    root.requireOnly(FIELDS);
    List<NodeAddress> addresses = addresses(root);
    if (index < 0 || index >= addresses.size()) {
      throw new ConfigException(
          "INDEX must be from 0 to " + (addresses.size() - 1) + "; got " + index);
    }
    Optional<ConfigValue> clusterId = root.field("cluster_id");
    if (clusterId.isPresent() && clusterId.get().text().isBlank()) {
      throw clusterId.get().wrong("expected a name");
    }
    Set<String> hostNames = new HashSet<>();
    addresses.forEach(address -> hostNames.add(address.ip()));
    for (ConfigValue name : object(root, "host_names", List.of()).elements()) {
      hostNames.add(name.text());
    }
    Optional<ConfigValue> sharedPort = root.field("shared_port");
    Optional<ConfigValue> listen = root.field("listen");
    return new NodeConfig(
        addresses,
        addresses.get(index).node(),
        clusterId.isPresent() ? clusterId.get().text() : clusterId(addresses),
        NodeTiming.read(object(root, "timing", Map.of())),
        NodeLimits.read(object(root, "limits", Map.of())),
        NodeSnapshots.read(object(root, "snapshots", Map.of())),
        hostNames,
        sharedPort.isPresent()
            ? OptionalInt.of(sharedPort.get().number(1, MAX_PORT))
            : OptionalInt.empty(),
        listen.isPresent() ? Optional.of(host(listen.get())) : Optional.empty(),
        object(root, "forward", false).flag(),
        object(root, "fail_fast", false).flag());
  }

  private static ConfigValue object(ConfigValue root, String name, Object defaultValue)
      throws ConfigException {
    return root.field(name).orElse(new ConfigValue(name, root.line(), defaultValue, ""));
  }

  private static List<NodeAddress> addresses(ConfigValue root) throws ConfigException {
    ConfigValue list = required(root, "addresses");
    if (list.elements().isEmpty()) {
      throw list.wrong("expected at least one address");
    }
    List<NodeAddress> addresses = new ArrayList<>();
    Set<String> used = new HashSet<>();
    for (ConfigValue entry : list.elements()) {
      entry.requireOnly(ADDRESS_FIELDS);
      Optional<ConfigValue> name = entry.field("node");
      NodeId node = name.isPresent() ? node(name.get()) : new NodeId(addresses.size() + 1);
      String ip = host(required(entry, "ip"));
      int port = required(entry, "port").number(1, MAX_PORT);
      int internalPort = internalPort(entry, port);
      for (String unique : List.of(node.toString(), ip + ":" + port, ip + ":" + internalPort)) {
        if (!used.add(unique)) {
          throw new ConfigException(entry.place() + unique + " is used twice");
        }
      }
      addresses.add(new NodeAddress(node, ip, port, internalPort));
    }
    return addresses;
  }

  private static ConfigValue required(ConfigValue object, String name) throws ConfigException {
    return object
        .field(name)
        .orElseThrow(() -> new ConfigException(object.place() + name + " is required"));
  }

  private static NodeId node(ConfigValue name) throws ConfigException {
    return NodeId.parse(name.text())
        .orElseThrow(() -> name.wrong("expected a node name such as n2"));
  }

  /** Returns the internal port of an address, by default {@code port} + 10000. */
  public static int internalPort(ConfigValue address, int port) throws ConfigException {
    Optional<ConfigValue> given = address.field("internal_port");
    if (given.isPresent()) {
      return given.get().number(1, MAX_PORT);
    }
    if (port + INTERNAL_PORT_OFFSET > MAX_PORT) {
      throw new ConfigException(
          address.place()
              + "internal_port is required, because port + "
              + INTERNAL_PORT_OFFSET
              + " exceeds "
              + MAX_PORT);
    }
    return port + INTERNAL_PORT_OFFSET;
  }

  /** Returns a host name or address without {@code http://}, which some implementations add. */
  public static String host(ConfigValue ip) throws ConfigException {
    String host = ip.text().strip().replaceFirst("^http://", "").replaceFirst("/$", "");
    if (!host.matches("[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+\\]")) {
      throw ip.wrong("expected a host name or address");
    }
    return host;
  }

  /** Derives an id from the addresses, so that all nodes with the same file agree on it. */
  private static String clusterId(List<NodeAddress> addresses) {
    StringBuilder text = new StringBuilder();
    for (NodeAddress address : addresses) {
      text.append(address.ip())
          .append(':')
          .append(address.port())
          .append('/')
          .append(address.internalPort())
          .append('\n');
    }
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256")
              .digest(text.toString().getBytes(StandardCharsets.UTF_8));
      return DERIVED_ID_PREFIX + HexFormat.of().formatHex(digest, 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
