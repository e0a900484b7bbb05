package io.mq.ctl.config;

import io.mq.shared.config.InitialState;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.json.Yaml;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a cluster, as in {@code docs/start/cluster-files.md}. Empty settings have their
 * defaults.
 *
 * @param heap the maximum heap of a node, such as 512m
 * @param jvmOptions additional flags for the nodes' JVMs
 * @param data the folder that contains the nodes' data directories
 * @param program started instead of mqnode
 */
public record ClusterFile(
    Optional<String> name,
    List<Node> nodes,
    Optional<NodeTiming> timing,
    Optional<NodeSnapshots> snapshots,
    Optional<String> heap,
    List<String> jvmOptions,
    Optional<String> data,
    Optional<OtherProgram> program,
    ClientSetup clients) {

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

    /** Returns a copy with the data directory relative to {@code base}. */
    NodeOverrides at(Path base) {
      return new NodeOverrides(
          timing, heap, jvmOptions, data.map(each -> base.resolve(each).normalize().toString()));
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

    private Node temporary() {
      NodeOverrides own =
          new NodeOverrides(
              overrides.timing(), overrides.heap(), overrides.jvmOptions(), Optional.empty());
      return new Node(ip, port, internalPort, own, initial);
    }

    private Node at(Path folder) {
      return new Node(ip, port, internalPort, overrides.at(folder), initial);
    }
  }

  /** Copies the lists. */
  public ClusterFile {
    nodes = List.copyOf(nodes);
    jvmOptions = List.copyOf(jvmOptions);
  }

  /** Creates a file that prepares nothing for clients. */
  public ClusterFile(
      Optional<String> name,
      List<Node> nodes,
      Optional<NodeTiming> timing,
      Optional<NodeSnapshots> snapshots,
      Optional<String> heap,
      List<String> jvmOptions,
      Optional<String> data,
      Optional<OtherProgram> program) {
    this(name, nodes, timing, snapshots, heap, jvmOptions, data, program, ClientSetup.NONE);
  }

  /** Returns a cluster with default settings. */
  public static ClusterFile ofSize(int nodes) {
    return new ClusterFile(
        Optional.empty(),
        Collections.nCopies(nodes, Node.ANY),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a copy with paths relative to {@code folder}. */
  ClusterFile at(Path folder) {
    return new ClusterFile(
        name,
        nodes.stream().map(node -> node.at(folder)).toList(),
        timing,
        snapshots,
        heap,
        jvmOptions,
        data.map(each -> folder.resolve(each).normalize().toString()),
        program.map(each -> each.at(folder)),
        clients.at(folder));
  }

  /**
   * Returns the settings for a temporary cluster. It keeps its data in its own folder, because the
   * folders that the file names may belong to a cluster that is in use.
   */
  public ClusterFile temporary() {
    return new ClusterFile(
        name,
        nodes.stream().map(Node::temporary).toList(),
        timing,
        snapshots,
        heap,
        jvmOptions,
        Optional.empty(),
        program,
        clients.temporary());
  }

  /** Returns a copy with TLS. */
  public ClusterFile withTls() {
    return with(clients.withTls());
  }

  /** Returns a copy with another program. */
  public ClusterFile with(OtherProgram other) {
    return new ClusterFile(
        name, nodes, timing, snapshots, heap, jvmOptions, data, Optional.of(other), clients);
  }

  /** Returns a copy with another set-up for clients. */
  public ClusterFile with(ClientSetup other) {
    return new ClusterFile(name, nodes, timing, snapshots, heap, jvmOptions, data, program, other);
  }

  /** Returns the file as YAML, without empty settings. */
  public String toYaml() {
    Map<String, Object> fields = new LinkedHashMap<>();
    name.ifPresent(name -> fields.put("name", name));
    boolean alike = nodes.stream().allMatch(Node.ANY::equals);
    fields.put("nodes", alike ? nodes.size() : nodes.stream().map(ClusterFile::fields).toList());
    timing.ifPresent(timing -> fields.put("timing", timing.fields()));
    snapshots.ifPresent(snapshots -> fields.put("snapshots", snapshots.fields()));
    putJvm(heap, jvmOptions, fields);
    data.ifPresent(data -> fields.put("data", data));
    fields.putAll(clients.fields());
    program.ifPresent(program -> fields.putAll(program.fields()));
    return Yaml.write(fields);
  }

  private static Map<String, Object> fields(Node node) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("ip", node.ip());
    node.port().ifPresent(port -> fields.put("port", port));
    node.internalPort().ifPresent(port -> fields.put("internal_port", port));
    NodeOverrides own = node.overrides();
    own.timing().ifPresent(timing -> fields.put("timing", timing.fields()));
    putJvm(own.heap(), own.jvmOptions(), fields);
    own.data().ifPresent(data -> fields.put("data", data));
    node.initial().ifPresent(initial -> fields.putAll(initial.fields()));
    return fields;
  }

  private static void putJvm(
      Optional<String> heap, List<String> jvmOptions, Map<String, Object> fields) {
    heap.ifPresent(size -> fields.put("heap", size));
    if (!jvmOptions.isEmpty()) {
      fields.put("jvm_options", jvmOptions);
    }
  }
}
