package io.mq.ctl.config;

import io.mq.ctl.config.ClusterFile.Node;
import io.mq.ctl.config.ClusterFile.NodeOverrides;
import io.mq.ctl.config.OtherProgram.PeerPort;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.config.InitialState;
import io.mq.shared.config.NodeConfigReader;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads cluster files in YAML or, if the file name ends in {@code .json}, in JSON. Also accepts the
 * configuration files of nodes, with {@code addresses}.
 */
public final class ClusterFileReader {

  private static final int MAX_PORT = 65_535;

  /** The fields of a file. */
  public static final List<String> FIELDS =
      List.of(
          "name",
          "nodes",
          "addresses",
          "timing",
          "snapshots",
          "heap",
          "jvm_options",
          "data",
          "shared_port",
          "host_names",
          "sqs_credentials",
          "tls",
          "users",
          "topics",
          "command",
          "peers_dial",
          "ip_prefix",
          "env",
          "cwd",
          "keeps_data",
          "files",
          "needs",
          "disk_faults",
          "damage",
          "client",
          "peer",
          "one_by_one",
          "no_network_faults",
          "setup",
          "user",
          "leader_only",
          "workload",
          "version",
          "converge");

  /** The fields that only apply to other programs. */
  private static final List<String> PROGRAM_FIELDS =
      FIELDS.subList(FIELDS.indexOf("command") + 1, FIELDS.size());

  /** The fields that only apply to systems with a client. */
  private static final List<String> SYSTEM_FIELDS =
      FIELDS.subList(FIELDS.indexOf("client") + 1, FIELDS.size());

  /** The fields of each node. */
  public static final List<String> FIELDS_OF_NODE =
      List.of(
          "ip", "port", "internal_port", "timing", "heap", "jvm_options", "data", "term", "log");

  /** Fields of node configuration files that do not apply to a cluster. */
  private static final Set<String> NODE_CONFIG_FIELDS = Set.of("cluster_id", "limits", "node");

  private final Consumer<String> warnings;
  private final Set<String> readByCaller;

  /** A reader that reports ignored fields to {@code warnings}, one sentence each. */
  public ClusterFileReader(Consumer<String> warnings) {
    this(warnings, Set.of());
  }

  /** A reader that does not report fields that its caller reads. */
  ClusterFileReader(Consumer<String> warnings, Set<String> readByCaller) {
    this.warnings = warnings;
    this.readByCaller = readByCaller;
  }

  /** Reads a file. Relative paths in it are relative to its folder. */
  public ClusterFile read(Path file) throws ConfigException {
    boolean json = file.getFileName().toString().endsWith(".json");
    try {
      return parse(ConfigValue.read(file), json).at(file.toAbsolutePath().getParent());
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
    ConfigValue root = ConfigValue.parse(text, json, "nodes is required");
    warnOfUnknown(root, FIELDS);
    Optional<ConfigValue> name = root.field("name");
    if (name.isPresent() && !name.get().scalar().matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
      throw name.get().wrong("expected letters, digits, dots, dashes and underscores");
    }
    List<Node> nodes = nodes(root);
    ClusterFile file =
        new ClusterFile(
            name.map(ConfigValue::written),
            nodes,
            timing(root),
            snapshots(root),
            heap(root),
            jvmOptions(root),
            data(root),
            program(root),
            clients(root, nodes));
    boolean hasLogs = file.nodes().stream().anyMatch(node -> node.initial().isPresent());
    if (hasLogs && file.program().isPresent()) {
      throw new ConfigException(
          root.place() + "command and log exclude each other: only mqnode can start with a log");
    }
    return file;
  }

  private ClientSetup clients(ConfigValue root, List<Node> nodes) throws ConfigException {
    if (root.field("command").isEmpty()) {
      return ClientSetup.read(root, nodes);
    }
    for (String field : FIELDS.subList(FIELDS.indexOf("shared_port"), FIELDS.indexOf("command"))) {
      root.field(field)
          .ifPresent(found -> warnings.accept(found.place() + "applies to mqnode only, ignored."));
    }
    return ClientSetup.NONE;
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
    for (ConfigValue element : list.elements()) {
      read.add(node(element, addresses.isPresent(), taken));
    }
    return read;
  }

  private Node node(ConfigValue element, boolean isAddress, Set<String> taken)
      throws ConfigException {
    warnOfUnknown(element, FIELDS_OF_NODE);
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
        new NodeOverrides(timing(element), heap(element), jvmOptions(element), data(element));
    return new Node(host, port, internal, overrides, InitialState.read(element));
  }

  private static Optional<String> heap(ConfigValue fields) throws ConfigException {
    Optional<ConfigValue> heap = fields.field("heap");
    if (heap.isPresent() && !heap.get().text().matches("[1-9][0-9]*[kmgKMG]")) {
      throw heap.get().wrong("expected a size such as 512m or 2g");
    }
    return heap.map(value -> (String) value.value());
  }

  private static Optional<String> data(ConfigValue fields) throws ConfigException {
    Optional<ConfigValue> data = fields.field("data");
    if (data.isPresent() && (data.get().scalar().isBlank() || data.get().scalar().contains("\0"))) {
      throw data.get().wrong("expected a folder");
    }
    return data.map(ConfigValue::written);
  }

  private static Optional<Integer> port(
      ConfigValue element, String field, String host, Set<String> taken) throws ConfigException {
    Optional<ConfigValue> found = element.field(field);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    int port = found.get().number(1, MAX_PORT);
    if (!taken.add(host + ":" + port)) {
      throw found.get().wrong("another node uses the same port");
    }
    return Optional.of(port);
  }

  private Optional<NodeTiming> timing(ConfigValue root) throws ConfigException {
    Optional<ConfigValue> timing = root.field("timing");
    return timing.isPresent()
        ? Optional.of(NodeTiming.read(timing.get(), warnings))
        : Optional.empty();
  }

  private Optional<NodeSnapshots> snapshots(ConfigValue root) throws ConfigException {
    Optional<ConfigValue> snapshots = root.field("snapshots");
    return snapshots.isPresent()
        ? Optional.of(NodeSnapshots.read(snapshots.get(), warnings))
        : Optional.empty();
  }

  private static List<String> jvmOptions(ConfigValue root) throws ConfigException {
    List<String> options = new ArrayList<>();
    Optional<ConfigValue> list = root.field("jvm_options");
    if (list.isPresent()) {
      for (ConfigValue option : list.get().elements()) {
        if (option.text().isEmpty() || option.text().matches(".*\\s.*")) {
          throw option.wrong("expected one JVM flag without spaces");
        }
        options.add(option.text());
      }
    }
    return options;
  }

  private Optional<OtherProgram> program(ConfigValue root) throws ConfigException {
    Optional<ConfigValue> command = root.field("command");
    if (command.isEmpty()) {
      for (String field : PROGRAM_FIELDS) {
        Optional<ConfigValue> alone = root.field(field);
        if (alone.isPresent()) {
          throw new ConfigException(alone.get().place() + "requires the field command");
        }
      }
      return Optional.empty();
    }
    Optional<ConfigValue> dial = root.field("peers_dial");
    PeerPort peersDial = PeerPort.INTERNAL_PORT;
    if (dial.isPresent()) {
      peersDial =
          PeerPort.parse(dial.get().text())
              .orElseThrow(() -> dial.get().wrong("expected port, internal_port or both"));
    }
    return Optional.of(
        new OtherProgram(
            words(command.get()),
            text(root, "ip_prefix").orElse(""),
            peersDial,
            texts(root, "env"),
            text(root, "cwd"),
            isTrue(root, "keeps_data"),
            texts(root, "files"),
            texts(root, "needs"),
            DiskSettings.read(root),
            system(root)));
  }

  private Optional<OtherSystem> system(ConfigValue root) throws ConfigException {
    Optional<ConfigValue> client = root.field("client");
    if (client.isEmpty()) {
      for (String field : SYSTEM_FIELDS) {
        root.field(field)
            .ifPresent(
                alone -> warnings.accept(alone.place() + "requires the field client, ignored."));
      }
      return Optional.empty();
    }
    Optional<ConfigValue> setup = root.field("setup");
    Optional<ConfigValue> user = root.field("user");
    if (user.isPresent() && !user.get().text().matches("[A-Za-z_][A-Za-z0-9._-]{0,31}")) {
      throw user.get().wrong("expected the name of a user");
    }
    return Optional.of(
        new OtherSystem(
            words(client.get()),
            text(root, "peer").orElse(""),
            isTrue(root, "one_by_one"),
            text(root, "no_network_faults"),
            setup.isPresent() ? words(setup.get()) : List.of(),
            text(root, "user"),
            isTrue(root, "leader_only"),
            text(root, "workload"),
            version(root),
            converge(root)));
  }

  /** A number, such as the version of the file, has always been ignored. */
  private List<String> version(ConfigValue root) throws ConfigException {
    Optional<ConfigValue> found = root.field("version");
    if (found.isEmpty()) {
      return List.of();
    }
    if (String.valueOf(found.get().value()).matches("v?[0-9][\\w.+-]*")) {
      warnings.accept(found.get().place() + "expected a command that prints the version, ignored.");
      return List.of();
    }
    return words(found.get());
  }

  private static Optional<String> converge(ConfigValue root) throws ConfigException {
    Optional<String> time = text(root, "converge");
    if (time.isPresent() && !OtherSystem.isTimeToConverge(time.get())) {
      throw root.field("converge").orElseThrow().wrong("expected " + OtherSystem.TIMES_TO_CONVERGE);
    }
    return time;
  }

  private static Optional<String> text(ConfigValue root, String field) throws ConfigException {
    Optional<ConfigValue> found = root.field(field);
    return found.isPresent() ? Optional.of(found.get().text()) : Optional.empty();
  }

  private static boolean isTrue(ConfigValue root, String field) throws ConfigException {
    Optional<ConfigValue> found = root.field(field);
    String value = found.map(each -> each.value().toString()).orElse("false");
    if (!value.equals("true") && !value.equals("false")) {
      throw found.orElseThrow().wrong("expected true or false");
    }
    return value.equals("true");
  }

  private static Map<String, String> texts(ConfigValue root, String field) throws ConfigException {
    Map<String, String> texts = new LinkedHashMap<>();
    Optional<ConfigValue> found = root.field(field);
    if (found.isPresent()) {
      for (Map.Entry<String, ConfigValue> each : found.get().fields().entrySet()) {
        texts.put(each.getKey(), each.getValue().value() == null ? "" : each.getValue().scalar());
      }
    }
    return texts;
  }

  private static List<String> words(ConfigValue command) throws ConfigException {
    if (command.value() instanceof String text && !text.isBlank()) {
      return List.of(text.strip().split("\\s+"));
    }
    List<String> words = new ArrayList<>();
    for (ConfigValue word : command.elements()) {
      words.add(word.scalar());
    }
    if (words.isEmpty() || words.getFirst().isBlank()) {
      throw command.wrong("expected a program and its arguments");
    }
    return words;
  }

  private void warnOfUnknown(ConfigValue value, List<String> known) throws ConfigException {
    for (Map.Entry<String, ConfigValue> field : value.fields().entrySet()) {
      if (!known.contains(field.getKey()) && !readByCaller.contains(field.getKey())) {
        boolean forNodes = NODE_CONFIG_FIELDS.contains(field.getKey());
        warnings.accept(
            field.getValue().place()
                + (forNodes ? "applies to node configuration files only" : "unknown field")
                + ", ignored.");
      }
    }
  }
}
