package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.DiskMode;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.Credentials;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The saved state of a cluster, {@code cluster.json}. It contains the ports, so that nodes keep
 * theirs when they restart.
 *
 * @param secret with which nodes authenticate to each other
 * @param adminToken with which mqctl authenticates to nodes
 * @param setup the description of the cluster, from its file
 * @param program the proxies of a program that runs instead of mqnode
 * @param sharedPort a second client port, the same for all nodes; 0 for none
 * @param lastNumber the highest number of a node so far; numbers are never reused (lesson 26)
 */
public record ClusterState(
    String name,
    String clusterId,
    String secret,
    String adminToken,
    NodeSetup setup,
    Optional<ProgramState> program,
    int sharedPort,
    List<NodeRecord> nodes,
    int lastNumber,
    ClusterAccess access) {

  /** Raises {@code lastNumber} to that of the nodes, and gives their URLs the cluster's scheme. */
  public ClusterState {
    nodes = nodes.stream().map(node -> node.withSecure(access.tls().isUsed())).toList();
    for (NodeRecord node : nodes) {
      lastNumber = Math.max(lastNumber, node.id().number());
    }
  }

  /** Creates the state of mqnodes in plain text, with default settings. */
  public ClusterState(
      String name,
      String clusterId,
      String secret,
      String adminToken,
      int sharedPort,
      List<NodeRecord> nodes) {
    this(
        name,
        clusterId,
        secret,
        adminToken,
        NodeSetup.NONE,
        Optional.empty(),
        sharedPort,
        nodes,
        0,
        ClusterAccess.PLAIN);
  }

  /** Returns the state of a cluster that runs elsewhere, whose settings only its nodes know. */
  public static ClusterState attached(
      String name,
      String clusterId,
      String adminToken,
      List<NodeRecord> nodes,
      ClusterAccess access) {
    return new ClusterState(name, clusterId, "", adminToken, 0, nodes).with(access);
  }

  /** Returns what the cluster file said. */
  public Description description() {
    return setup.description();
  }

  /** Returns empty if the nodes are processes that mqctl starts on this machine. */
  public Optional<Attachment> attachment() {
    return access.attachment();
  }

  /** Returns the Helm release of a cluster on Kubernetes. */
  public Optional<HelmRelease> release() {
    return attachment().flatMap(Attachment::release);
  }

  public ClusterState with(ClusterAccess other) {
    return with(other, setup);
  }

  public ClusterState with(NodeSetup other) {
    return with(access, other);
  }

  private ClusterState with(ClusterAccess otherAccess, NodeSetup otherSetup) {
    return new ClusterState(
        name,
        clusterId,
        secret,
        adminToken,
        otherSetup,
        program,
        sharedPort,
        nodes,
        lastNumber,
        otherAccess);
  }

  /**
   * Returns a node.
   *
   * @throws ClusterException if the cluster does not have it
   */
  public NodeRecord node(NodeId id) {
    return nodes.stream()
        .filter(node -> node.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            ClusterException.usage(
                "cluster " + name + " has no node " + id + ", only " + names(nodeIds()) + "."));
  }

  public static String names(List<NodeId> ids) {
    NodeId first = ids.getFirst();
    NodeId last = ids.getLast();
    boolean consecutive = last.number() - first.number() == ids.size() - 1;
    return ids.size() > 2 && consecutive ? first + " to " + last : NodeNames.join(", ", ids);
  }

  /** Returns the ids of all nodes. */
  public List<NodeId> nodeIds() {
    return nodes.stream().map(NodeRecord::id).toList();
  }

  /** Returns the URL at which any running node answers. */
  public Optional<String> sharedUrl() {
    return sharedPort == 0
        ? Optional.empty()
        : Optional.of(nodes.getFirst().scheme() + nodes.getFirst().host() + ":" + sharedPort);
  }

  /** Returns the client URLs of all nodes. */
  public List<String> clientUrls() {
    return nodes.stream().map(NodeRecord::clientUrl).toList();
  }

  /** Returns a copy with another process of a node. */
  public ClusterState with(NodeId id, Optional<ProcessIdentity> process) {
    return with(node(id).with(process));
  }

  public ClusterState withSidecar(Optional<ProcessIdentity> process) {
    return with(program.map(each -> each.with(process)), nodes);
  }

  public ClusterState with(NodeRecord record) {
    return with(
        program,
        nodes.stream().map(node -> node.id().equals(record.id()) ? record : node).toList());
  }

  public ClusterState plus(List<NodeRecord> more) {
    return with(program, Stream.concat(nodes.stream(), more.stream()).toList());
  }

  public ClusterState without(Collection<NodeId> gone) {
    return with(program, nodes.stream().filter(node -> !gone.contains(node.id())).toList());
  }

  public ClusterState withNodes(List<NodeRecord> others) {
    return with(program, others);
  }

  private ClusterState with(Optional<ProgramState> program, List<NodeRecord> nodes) {
    return new ClusterState(
        name, clusterId, secret, adminToken, setup, program, sharedPort, nodes, lastNumber, access);
  }

  /** Returns the timing of a node; empty for the defaults of mqnode. */
  public Optional<NodeTiming> timing(NodeRecord node) {
    return node.overrides().timing().or(() -> description().find(Fields.TIMING));
  }

  public Optional<String> heap(NodeRecord node) {
    return node.overrides().heap().or(() -> description().find(Fields.HEAP));
  }

  public List<String> jvmOptions(NodeRecord node) {
    return Stream.concat(
            description().get(Fields.JVM_OPTIONS).stream(), node.overrides().jvmOptions().stream())
        .toList();
  }

  /** Returns the variables that give the JVM of an mqnode its heap and its flags. */
  public Map<String, String> jvmVariables(NodeRecord node) {
    Map<String, String> variables = new LinkedHashMap<>();
    heap(node).ifPresent(size -> variables.put("MQ_HEAP", size));
    description().find(Fields.TUNING).ifPresent(goal -> variables.put("MQ_TUNING", goal));
    List<String> options = jvmOptions(node);
    if (!options.isEmpty()) {
      variables.put("MQ_JAVA_OPTS", String.join(" ", options));
    }
    return variables;
  }

  /** Returns the position of a node in the configuration file. */
  public int indexOf(NodeId id) {
    return nodes.indexOf(node(id));
  }

  /** Returns the settings of clients: other programs need not redirect to their leader. */
  public ClientSettings clientSettings() {
    return runsMqnode()
        ? ClientSettings.DEFAULT.withCredentials(credentials())
        : ClientSettings.DEFAULT.askingForLeader();
  }

  /** Returns the credentials of all requests. Without another token, the admin token is used. */
  public Credentials credentials() {
    Credentials saved = access.credentials();
    return saved.token().isPresent() || adminToken.isBlank() || !runsMqnode()
        ? saved
        : saved.withToken(adminToken);
  }

  /** Returns true if the process is a node, or the sidecar. */
  public boolean contains(ProcessIdentity process) {
    return Stream.concat(
            nodes.stream().map(NodeRecord::process), program.stream().map(ProgramState::process))
        .flatMap(Optional::stream)
        .anyMatch(process::isSame);
  }

  /** Returns what the nodes run. */
  public NodeKind kind() {
    return NodeKind.of(program.map(ProgramState::program));
  }

  /** Returns true also for mqnode in a sandbox, whose {@link #kind} is that of another program. */
  public boolean runsMqnode() {
    return program.map(other -> other.program().isMqnode()).orElse(true);
  }

  /** Returns true if each node has a machine of its own in a sandbox. */
  public boolean isSandboxed() {
    return description().get(Fields.SANDBOX);
  }

  /** Returns what the cluster file says about disks. */
  public DiskMode disks() {
    return description().get(Fields.DISK_FAULTS);
  }
}
