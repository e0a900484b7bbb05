package io.mq.ctl.cluster.config;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A cluster file that describes servers. Unlike on one machine, TLS and users are on unless it
 * turns them off, ports have fixed defaults, and nodes can have names.
 *
 * @param servers in the order of the nodes of {@code cluster}
 * @param users see {@link Fields#USERS}
 */
public record ServersFile(
    ClusterFile cluster, List<Server> servers, Tls tls, Optional<String> users) {

  private static final int PORT = 4001;
  private static final int INTERNAL_PORT = 5001;

  /** Where the systemd unit lets a node write. */
  public static final String DATA = "/var/lib/mqnode";

  /**
   * A node on a server.
   *
   * @param isNamed whether the file gives its name
   * @param data its data directory there
   */
  public record Server(NodeAddress address, boolean isNamed, String data) {}

  /**
   * Reads a file.
   *
   * @param naming returns the names of all servers; it gets those without one named by position
   */
  public static ServersFile read(Path file, Function<List<Server>, List<NodeId>> naming)
      throws ConfigException {
    return new ClusterFileReader(_ -> {}, List.of("node"))
        .read(file, (cluster, root) -> of(cluster, root, naming));
  }

  private static ServersFile of(
      ClusterFile cluster, ConfigValue root, Function<List<Server>, List<NodeId>> naming)
      throws ConfigException {
    if (cluster.program().isPresent()
        || cluster.nodes().stream().anyMatch(node -> node.initial().isPresent())) {
      throw new ConfigException("command, term and log apply to clusters on this machine only");
    }
    Optional<ConfigValue> topics = root.field(Fields.TOPICS.name());
    if (topics.isPresent()) {
      throw new ConfigException(
          topics.get().place()
              + "applies to clusters on this machine only; remove it, and run mqctl topic create");
    }
    ConfigValue list =
        root.field(root.field("nodes").isPresent() ? "nodes" : "addresses").orElseThrow();
    if (!(list.value() instanceof List)) {
      throw list.wrong("expected a list with the ip of each server");
    }
    requireAbsolute(root);
    List<Server> listed = new ArrayList<>();
    for (ConfigValue element : list.elements()) {
      listed.add(server(cluster, element, listed.size(), new NodeId(listed.size() + 1)));
    }
    List<NodeId> names = naming.apply(listed);
    List<Server> servers = new ArrayList<>();
    Set<String> used = new HashSet<>();
    for (ConfigValue element : list.elements()) {
      Server server = server(cluster, element, servers.size(), names.get(servers.size()));
      NodeAddress at = server.address();
      for (String unique :
          List.of(
              at.node().toString(), at.ip() + ":" + at.port(), at.ip() + ":" + at.internalPort())) {
        if (!used.add(unique)) {
          throw new ConfigException(element.place() + unique + " is used twice");
        }
      }
      servers.add(server);
    }

    return new ServersFile(
        cluster,
        servers,
        root.field("tls").isPresent() ? cluster.description().get(Fields.TLS) : Tls.REQUIRED,
        root.field("users").isPresent()
            ? cluster.description().get(Fields.USERS)
            : Optional.of(ClusterFile.OWN_USERS));
  }

  private static Server server(
      ClusterFile cluster, ConfigValue element, int index, NodeId unlessNamed)
      throws ConfigException {
    ClusterFile.Node node = cluster.nodes().get(index);
    if (element.field("ip").isEmpty() || node.ip().matches("0\\.0\\.0\\.0|\\[[0:]+]")) {
      throw new ConfigException(
          element.place()
              + "ip must be the name or address at which the other servers reach this one");
    }
    requireAbsolute(element);
    Optional<ConfigValue> name = element.field("node");
    NodeId id =
        name.isPresent()
            ? NodeId.parse(name.get().text())
                .orElseThrow(() -> name.get().wrong("expected a node name such as n2"))
            : unlessNamed;
    // A folder for each name, so that a successor on the same server starts with an empty one.
    String data =
        node.overrides()
            .data()
            .orElse(cluster.description().find(Fields.DATA).orElse(DATA) + "/" + id);
    return new Server(
        new NodeAddress(
            id, node.ip(), node.port().orElse(PORT), node.internalPort().orElse(INTERNAL_PORT)),
        name.isPresent(),
        data);
  }

  private static void requireAbsolute(ConfigValue fields) throws ConfigException {
    Optional<ConfigValue> data = fields.field("data");
    if (data.isPresent() && !data.get().scalar().matches("/[^\\p{Cntrl}]*")) {
      throw data.get().wrong("expected an absolute path on the server");
    }
  }
}
