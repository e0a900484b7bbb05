package io.mq.ctl.cluster.config;

import io.mq.shared.config.InitialState;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.json.Json;
import io.mq.shared.json.Yaml;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A parsed cluster file: the description of the cluster, and the nodes with which it starts.
 *
 * @param isTemporary whether the cluster is removed by the mqctl that starts it
 */
public record ClusterFile(Description description, List<Node> nodes, boolean isTemporary) {

  /** Stands for a file of users in the cluster's folder, which is empty at first. */
  public static final String OWN_USERS = "";

  /**
   * The settings of a node that differ from its cluster's.
   *
   * @param heap the maximum heap, such as 512m
   * @param jvmOptions flags for its JVM, after those of the cluster
   * @param data its data directory
   */
  public record NodeOverrides(
      Optional<NodeTiming> timing,
      Optional<String> heap,
      List<String> jvmOptions,
      Optional<String> data) {

    /** No differences. */
    public static final NodeOverrides NONE =
        new NodeOverrides(Optional.empty(), Optional.empty(), List.of(), Optional.empty());

    /** Copies the list. */
    public NodeOverrides {
      jvmOptions = List.copyOf(jvmOptions);
    }

    /** Returns a copy with another data directory. */
    public NodeOverrides withData(Optional<String> other) {
      return new NodeOverrides(timing, heap, jvmOptions, other);
    }
  }

  /** The maximum number of nodes in a cluster. */
  public static final int MAX_NODES = 31;

  /**
   * A node. Empty ports are chosen when the cluster starts for the first time.
   *
   * @param ip the host name or address to listen on
   * @param overrides settings that differ from the cluster's
   * @param initial the log before its first start
   */
  public record Node(
      String ip,
      Optional<Integer> port,
      Optional<Integer> internalPort,
      NodeOverrides overrides,
      Optional<InitialState> initial) {

    /** A node on the loopback address with any ports. */
    public static final Node ANY = new Node("127.0.0.1", Optional.empty(), Optional.empty());

    /** A node with the settings of the cluster. */
    public Node(String ip, Optional<Integer> port, Optional<Integer> internalPort) {
      this(ip, port, internalPort, NodeOverrides.NONE, Optional.empty());
    }

    private Node withData(Optional<String> data) {
      return new Node(ip, port, internalPort, overrides.withData(data), initial);
    }

    private Node at(Path folder) {
      return withData(overrides.data().map(data -> Syntaxes.absolute(data, folder)));
    }

    private Map<String, Object> fields() {
      Map<String, Object> fields = Json.object("ip", ip);
      port.ifPresent(number -> fields.put("port", number));
      internalPort.ifPresent(number -> fields.put("internal_port", number));
      fields.putAll(
          Description.DEFAULT
              .withOptional(Fields.TIMING, overrides.timing())
              .withOptional(Fields.HEAP, overrides.heap())
              .with(Fields.JVM_OPTIONS, overrides.jvmOptions())
              .withOptional(Fields.DATA, overrides.data())
              .fields());
      initial.ifPresent(state -> fields.putAll(state.fields()));
      return fields;
    }
  }

  /** Copies the list. */
  public ClusterFile {
    nodes = List.copyOf(nodes);
  }

  /** Creates the settings of a cluster that stays. */
  public ClusterFile(Description description, List<Node> nodes) {
    this(description, nodes, false);
  }

  /** Returns a cluster with default settings. */
  public static ClusterFile ofSize(int nodes) {
    return new ClusterFile(Description.DEFAULT, Collections.nCopies(nodes, Node.ANY));
  }

  /** Returns a file of users with an absolute path, unless it is {@link #OWN_USERS}. */
  public static String usersAt(String file, Path folder) {
    return file.equals(OWN_USERS) ? file : Syntaxes.absolute(file, folder);
  }

  public Optional<String> name() {
    return description.find(Fields.NAME);
  }

  /** See {@link Description#program}. */
  public Optional<OtherProgram> program() {
    return description.program();
  }

  /** Returns a copy with paths relative to {@code folder}. */
  ClusterFile at(Path folder, Consumer<String> warnings) {
    return new ClusterFile(
        RelativeWords.resolve(description, folder, warnings).at(folder),
        nodes.stream().map(node -> node.at(folder)).toList());
  }

  /**
   * Returns the settings for a temporary cluster. It has a data folder and ports of its own,
   * because those that the file names may belong to a cluster that is in use.
   */
  public ClusterFile temporary() {
    List<PublishedPort> ports =
        description.get(Fields.PUBLISH).stream().map(PublishedPort::anywhere).toList();
    return new ClusterFile(
        description.without(field -> field.is(Field.Trait.EXCLUSIVE)).with(Fields.PUBLISH, ports),
        nodes.stream().map(node -> node.withData(Optional.empty())).toList(),
        true);
  }

  /** Returns a copy with another value of a field. */
  public <T> ClusterFile with(Field<T> field, T value) {
    return new ClusterFile(description.with(field, value), nodes, isTemporary);
  }

  /** Returns a copy in which another program runs under the supervisor. */
  public ClusterFile supervised() {
    boolean lacksIt = program().filter(other -> !other.disks().isSupervised()).isPresent();
    return lacksIt ? with(Fields.DISK_FAULTS, DiskMode.ON) : this;
  }

  /** Returns a copy in which faults can move the clocks of another program. */
  public ClusterFile withOwnClocks() {
    return program().isPresent() ? with(Fields.CLOCK_FAULTS, true) : this;
  }

  /** Returns a copy with TLS. */
  public ClusterFile withTls() {
    return description.get(Fields.TLS) == Tls.OFF ? with(Fields.TLS, Tls.REQUIRED) : this;
  }

  /** Returns the file as YAML, without empty settings. */
  public String toYaml() {
    Map<String, Object> fields = new LinkedHashMap<>();
    name().ifPresent(name -> fields.put(Fields.NAME.name(), name)); // It stands before the nodes.
    boolean alike = nodes.stream().allMatch(Node.ANY::equals);
    fields.put("nodes", alike ? nodes.size() : nodes.stream().map(Node::fields).toList());
    fields.putAll(description.fields());
    return Yaml.write(fields);
  }
}
