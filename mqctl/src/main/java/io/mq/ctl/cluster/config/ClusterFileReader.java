package io.mq.ctl.cluster.config;

import io.mq.ctl.cluster.config.ClusterFile.Node;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.config.InitialState;
import io.mq.shared.config.NodeConfigReader;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads cluster files in YAML or, if the file name ends in {@code .json}, in JSON. Also accepts the
 * {@code addresses} of RRMQ. A file is refused if a part of it would have no effect.
 */
public final class ClusterFileReader {

  /** The fields of a file. */
  public static final List<String> FIELDS =
      Stream.concat(Stream.of("nodes", "addresses"), Fields.all().stream().map(Field::name))
          .toList();

  /** The fields of each node. */
  public static final List<String> FIELDS_OF_NODE =
      List.of(
          "ip", "port", "internal_port", "timing", "heap", "jvm_options", "data", "term", "log");

  /** How the addresses in a sandbox begin. A file may state the one that a node gets anyway. */
  private static final String SANDBOX_NETWORK = "10.77.0.";

  private final Consumer<String> warnings;
  private final List<String> fieldsOfNode;

  /** A reader that tells {@code warnings} how it has understood ambiguous relative paths. */
  public ClusterFileReader(Consumer<String> warnings) {
    this(warnings, List.of());
  }

  /** A reader whose caller reads further fields of each node. */
  ClusterFileReader(Consumer<String> warnings, List<String> readByCaller) {
    this.warnings = warnings;
    fieldsOfNode = Stream.concat(FIELDS_OF_NODE.stream(), readByCaller.stream()).toList();
  }

  /** Makes something of a parsed file. */
  interface Interpreter<T> {
    T apply(ClusterFile file, ConfigValue root) throws ConfigException;
  }

  /** Reads a file. Relative paths in it are relative to its folder. */
  public ClusterFile read(Path file) throws ConfigException {
    return read(file, (cluster, _) -> cluster);
  }

  <T> T read(Path file, Interpreter<T> interpreter) throws ConfigException {
    boolean json = file.getFileName().toString().endsWith(".json");
    try {
      ConfigValue root = root(ConfigValue.read(file), json);
      return interpreter.apply(cluster(root).at(file.toAbsolutePath().getParent(), warnings), root);
    } catch (NoSuchFileException e) {
      throw new ConfigException("cluster file " + file + " does not exist");
    } catch (IOException e) {
      throw new ConfigException("cannot read cluster file " + file + ": " + e.getMessage());
    } catch (InvalidPathException e) {
      throw new ConfigException(file + " has an invalid file name: " + e.getReason());
    } catch (ConfigException e) {
      throw new ConfigException(file + ", " + e.getMessage());
    }
  }

  /** Parses the text of a file. */
  public ClusterFile parse(String text, boolean json) throws ConfigException {
    return cluster(root(text, json));
  }

  /** Parses JSON that stands for a file in {@code folder}. */
  public ClusterFile parse(String json, Path folder) throws ConfigException {
    return parse(json, true).at(folder, warnings);
  }

  private static ConfigValue root(String text, boolean json) throws ConfigException {
    ConfigValue root = ConfigValue.parse(text, json, "nodes is required");
    requireStraightQuotes(root, text);
    return root;
  }

  /** A word processor's quotes would become part of a folder's name, a topic or an argument. */
  private static void requireStraightQuotes(ConfigValue value, String text) throws ConfigException {
    String written = value.written();
    if (written.matches("[\u2018\u201C\u201E].*")
        && !text.contains('"' + written.substring(0, 1))
        && !text.contains("'" + written.charAt(0))) {
      throw value.wrong(
          "expected straight quotes, in place of the typographic ones or around them");
    }
    for (ConfigValue part :
        switch (value.value()) {
          case Map<?, ?> _ -> value.fields().values();
          case List<?> _ -> value.elements();
          case null, default -> List.<ConfigValue>of();
        }) {
      requireStraightQuotes(part, text);
    }
  }

  private ClusterFile cluster(ConfigValue root) throws ConfigException {
    root.requireOnly(FIELDS);
    List<Node> nodes = nodes(root);
    ClusterFile file = new ClusterFile(Description.read(root), nodes);
    Optional<Integer> shared = file.description().find(Fields.SHARED_PORT);
    if (shared.isPresent()
        && nodes.stream()
            .anyMatch(node -> node.port().equals(shared) || node.internalPort().equals(shared))) {
      throw root.field(Fields.SHARED_PORT.name())
          .orElseThrow()
          .wrong("a node uses the same port as its own");
    }
    boolean hasLogs = file.nodes().stream().anyMatch(node -> node.initial().isPresent());
    if (hasLogs && file.program().isPresent()) {
      throw new ConfigException(
          root.place()
              + (file.program().get().isMqnode()
                  ? "log does not work in a sandbox; remove either that field or sandbox: true"
                  : "command and log exclude each other: only mqnode can start with a log"));
    }
    requireKnownNodes(root, file);
    requireInData(root, Fields.FILES, file.description().get(Fields.SANDBOX));
    requireInData(root, Fields.COPIES, false);
    requireInData(root, Fields.INPUTS, false);
    return file;
  }

  /** Rejects a file that would be written outside a node's own files, and would stay there. */
  private static void requireInData(ConfigValue root, Field<?> field, boolean mayBeAbsolute)
      throws ConfigException {
    Optional<ConfigValue> files = root.field(field.name());
    if (files.isEmpty()) {
      return;
    }
    for (Map.Entry<String, ConfigValue> file : files.get().fields().entrySet()) {
      String name = file.getKey();
      boolean isAbsolute = name.startsWith("/") || name.startsWith("{folder}");
      boolean leaves = name.contains("{folder}") || name.matches("(?s)(.*/)?\\.\\.(/.*)?");
      if (isAbsolute ? !mayBeAbsolute : leaves) {
        throw new ConfigException(
            "%s%s may lie outside the node's data folder; use a relative name without ..%s"
                .formatted(
                    file.getValue().place(),
                    name,
                    field.equals(Fields.FILES) ? ", or an absolute one with sandbox: true" : ""));
      }
    }
  }

  private static void requireKnownNodes(ConfigValue root, ClusterFile file) throws ConfigException {
    Description description = file.description();
    int containers = description.get(Fields.CONTAINERS).size();
    if (containers > 0 && containers != file.nodes().size()) {
      throw new ConfigException(root.place() + "containers needs one entry for each node");
    }
    Optional<NodeId> unknown =
        Stream.concat(
                description.get(Fields.PER_NODE).keySet().stream(),
                description.get(Fields.PUBLISH).stream().flatMap(port -> port.node().stream()))
            .filter(id -> id.number() > file.nodes().size())
            .findFirst();
    if (unknown.isPresent()) {
      throw new ConfigException(
          "%spublish or per_node names %s, but the last node is n%d"
              .formatted(root.place(), unknown.get(), file.nodes().size()));
    }
    for (Map.Entry<NodeId, NodeExtras> each : description.get(Fields.PER_NODE).entrySet()) {
      Optional<Integer> listed = file.nodes().get(each.getKey().number() - 1).port();
      Optional<Integer> own = each.getValue().port();
      if (listed.isPresent() && own.isPresent() && !listed.equals(own)) {
        throw new ConfigException(
            "%s%s has the port %d in nodes, and %d in per_node; remove one of them"
                .formatted(root.place(), each.getKey(), listed.get(), own.get()));
      }
    }
  }

  private List<Node> nodes(ConfigValue root) throws ConfigException {
    Optional<ConfigValue> nodes = root.field("nodes");
    Optional<ConfigValue> addresses = root.field("addresses");
    if (nodes.isPresent() == addresses.isPresent()) {
      throw new ConfigException(root.place() + "specify either nodes or addresses");
    }
    ConfigValue list = nodes.or(() -> addresses).orElseThrow();
    if (nodes.isPresent() && !(list.value() instanceof List)) {
      return Collections.nCopies(list.number(1, ClusterFile.MAX_NODES), Node.ANY);
    }
    int size = list.elements().size();
    if (size < 1 || size > ClusterFile.MAX_NODES) {
      throw list.wrong("expected 1 to " + ClusterFile.MAX_NODES + " nodes");
    }
    List<Node> read = new ArrayList<>();
    Set<String> taken = new HashSet<>();
    boolean isSandboxed = Fields.SANDBOX.read(root).orElseThrow();
    for (ConfigValue element : list.elements()) {
      read.add(node(element, addresses.isPresent(), isSandboxed ? new HashSet<>() : taken));
      String own = SANDBOX_NETWORK + read.size();
      if (isSandboxed && !List.of(Node.ANY.ip(), own).contains(read.getLast().ip())) {
        throw new ConfigException(
            element.fields().get("ip").place() + "a sandbox gives the node " + own + "; remove it");
      }
      for (Field<?> field : List.of(Fields.TIMING, Fields.HEAP, Fields.JVM_OPTIONS)) {
        Optional<ConfigValue> found = element.field(field.name());
        if (found.isPresent() && root.field(Fields.COMMAND.name()).isPresent()) {
          throw new ConfigException(found.get().place() + Description.ONLY_MQNODE);
        }
      }
    }
    return read;
  }

  private Node node(ConfigValue element, boolean isAddress, Set<String> taken)
      throws ConfigException {
    element.requireOnly(fieldsOfNode);
    Optional<ConfigValue> ip = element.field("ip");
    String host = ip.isPresent() ? NodeConfigReader.host(ip.get()) : Node.ANY.ip();
    Optional<Integer> port = port(element, "port", host, taken);
    Optional<Integer> internal = port(element, "internal_port", host, taken);
    if (isAddress) {
      if (port.isEmpty()) {
        throw new ConfigException(element.place() + "port is required");
      }
      internal = Optional.of(NodeConfigReader.internalPort(element, port.get()));
    }
    NodeOverrides overrides =
        new NodeOverrides(
            Fields.TIMING.read(element),
            Fields.HEAP.read(element),
            Fields.JVM_OPTIONS.read(element).orElseThrow(),
            Fields.DATA.read(element));
    return new Node(host, port, internal, overrides, InitialState.read(element));
  }

  private Optional<Integer> port(ConfigValue element, String field, String host, Set<String> taken)
      throws ConfigException {
    Optional<ConfigValue> found = element.field(field);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    int port = Syntaxes.PORT.read(found.get());
    if (!taken.add(host + ":" + port)) {
      throw found.get().wrong("another node uses the same port");
    }
    return Optional.of(port);
  }
}
