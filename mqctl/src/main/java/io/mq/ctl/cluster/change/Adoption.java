package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.RunningNode;
import io.mq.ctl.cluster.host.ThisMachine;
import io.mq.ctl.cluster.state.ClusterAccess.Tls;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.NodeSetup;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Adds running mqnodes to the state of a cluster, for the deprecated {@code cluster adopt}. Without
 * a state, it makes one from their configuration. It never stops a process.
 */
public final class Adoption {

  /** A node that its cluster's state now knows. */
  public record Adopted(NodeId node, long pid) {}

  private Adoption() {}

  /**
   * Adopts nodes.
   *
   * @param pids of the nodes to consider; all if it is empty
   * @param byHand whether they were started by hand, and not by mqctl for this cluster
   * @throws ClusterException if a node does not fit; nothing is adopted then
   */
  public static List<Adopted> adopt(ClusterFolder folder, List<Long> pids, boolean byHand) {
    List<RunningNode> nodes =
        ThisMachine.findNodes(pids).stream()
            .filter(node -> byHand || node.belongsTo(folder))
            .toList();
    if (nodes.isEmpty()) {
      return List.of();
    }
    try {
      // Before the lock, which creates the folder.
      Optional<ClusterState> rebuilt =
          folder.exists() ? Optional.empty() : Optional.of(rebuild(folder, nodes, byHand));
      if (byHand && rebuilt.isEmpty()) {
        throw ClusterException.usage("cluster " + folder.name() + " exists; choose another name.");
      }
      try (ClusterLock _ = ClusterLock.take(folder)) {
        return add(folder, Host.load(folder).or(() -> rebuilt).orElseThrow(), nodes);
      }
    } catch (IOException | ConfigException e) {
      throw ClusterException.failed(
          "cannot adopt the nodes of " + folder.name() + ": " + e.getMessage() + ".");
    }
  }

  private static List<Adopted> add(
      ClusterFolder folder, ClusterState known, List<RunningNode> nodes)
      throws IOException, ConfigException {
    ClusterState state = known;
    List<Adopted> adopted = new ArrayList<>();
    for (RunningNode node : nodes) {
      if (!state.contains(node.process())) {
        NodeId id = node.config().self();
        confirm(state, node);
        state = state.with(state.node(id).with(Optional.of(node.process())).withData());
        adopted.add(new Adopted(id, node.process().pid()));
      }
    }
    if (folder.exists()) {
      folder.save(state);
    } else {
      folder.write(state);
    }
    return adopted;
  }

  /** Returns what the node says about itself, if it is the one that the state has at its port. */
  private static AdminState confirm(ClusterState state, RunningNode node)
      throws IOException, ConfigException {
    try (AdminClient admin = new AdminClient(state)) {
      NodeRecord record = state.node(node.config().self());
      AdminState said = admin.state(record);
      if (said.pid() != node.process().pid() || !said.clusterId().equals(state.clusterId())) {
        throw new IOException(
            "pid " + node.process().pid() + " is not " + record.id() + " of " + state.clusterId());
      }
      return said;
    }
  }

  private static ClusterState rebuild(ClusterFolder folder, List<RunningNode> nodes, boolean byHand)
      throws IOException, ConfigException {
    RunningNode first = nodes.getFirst();
    NodeConfig config = first.config();
    Map<NodeId, RunningNode> running = new TreeMap<>();
    for (RunningNode node : nodes) {
      running.put(node.config().self(), node);
    }
    List<NodeRecord> records = new ArrayList<>();
    for (NodeAddress address : config.addresses()) {
      Optional<RunningNode> node = Optional.ofNullable(running.get(address.node()));
      Path link = folder.dataFolder(address.node());
      Optional<Path> data =
          Files.isSymbolicLink(link) ? Optional.of(Files.readSymbolicLink(link)) : Optional.empty();
      if (byHand) {
        data =
            Optional.of(
                node.orElseThrow(
                        () -> new IOException("the pid of " + address.node() + " is missing"))
                    .data());
      }
      NodeOverrides own =
          new NodeOverrides(
              Optional.empty(),
              node.orElse(first).variable("MQ_HEAP"),
              List.of(),
              data.map(Path::toString));
      records.add(
          new NodeRecord(
                  address.node(),
                  address.ip(),
                  address.port(),
                  address.internalPort(),
                  Optional.empty(),
                  own,
                  Optional.empty())
              .withData());
    }
    ClusterState state =
        new ClusterState(
            folder.name(),
            config.clusterId(),
            secret(first, "MQ_CLUSTER_SECRET"),
            secret(first, "MQ_ADMIN_TOKEN").strip(),
            config.sharedPort().orElse(0),
            records);
    state = folder.tls().with(state.with(setup(config, nodes)), tls(nodes, byHand));
    requireAllMembers(state, nodes);
    return state;
  }

  /** Returns what the clients of a node rely on, so that it is still there after a restart. */
  private static NodeSetup setup(NodeConfig config, List<RunningNode> nodes)
      throws IOException, ConfigException {
    Optional<Path> users = Optional.empty();
    for (RunningNode each : nodes) { // During a move to users, only some nodes have them.
      users = users.isPresent() ? users : each.users();
    }
    RunningNode node = nodes.getFirst();
    return new NodeSetup(
        Description.DEFAULT
            .with(Fields.TIMING, config.timing())
            .with(Fields.SNAPSHOTS, config.snapshots())
            .with(Fields.FORWARD, config.forwards())
            .with(Fields.FAIL_FAST, config.failsFast())
            .with(Fields.HOST_NAMES, node.config().hostNames().stream().sorted().toList())
            .withOptional(Fields.SQS_CREDENTIALS, node.variable(NodeSetup.SQS_VARIABLE))
            .with(Fields.USERS, users.map(Path::toString)),
        Map.of());
  }

  /** Returns the strictest mode of the nodes, or the step before it if some have no TLS yet. */
  private static Tls tls(List<RunningNode> nodes, boolean byHand) throws IOException {
    TreeSet<Tls> modes = new TreeSet<>(nodes.stream().map(RunningNode::tls).toList());
    if (byHand && modes.last() != Tls.OFF) {
      throw new IOException("they use TLS with files that mqctl did not make");
    }
    return modes.size() > 1 && modes.contains(Tls.OFF) ? Tls.STARTING : modes.last();
  }

  /** A configuration file does not change when nodes are added by hand. */
  private static void requireAllMembers(ClusterState state, List<RunningNode> nodes)
      throws IOException, ConfigException {
    for (RunningNode node : nodes) {
      for (AdminState.Member member : confirm(state, node).members()) {
        if (!member.suffrage().equals("none")
            && !state.nodeIds().contains(NodeId.parse(member.node()).orElseThrow())) {
          throw new IOException("their configuration lacks the member " + member.node());
        }
      }
    }
  }

  private static String secret(RunningNode node, String variable) throws IOException {
    return node.variable(variable)
        .orElseThrow(() -> new IOException("they were started without " + variable));
  }
}
