package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.host.NodeProgram;
import io.mq.ctl.cluster.host.SidecarProcess;
import io.mq.ctl.cluster.host.ThisMachine;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.InitialState;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.config.OpenAccess;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What {@code cluster up} would start, without secrets.
 *
 * @param isNew whether the cluster would be created
 * @param needsSidecar whether the sidecar would be started
 * @param trouble the expected error, if the start would fail
 */
public record UpPlan(
    String name,
    boolean isNew,
    boolean needsSidecar,
    List<Node> nodes,
    Optional<ClusterException> trouble) {

  /** Stands for a secret. */
  public static final String SECRET = "(secret)";

  /** The current condition of a node. */
  public enum Condition {
    NEW,
    DOWN,
    RUNNING,
    PAUSED;

    /** Returns true if the node would be started. */
    public boolean isToBeStarted() {
      return this == NEW || this == DOWN;
    }
  }

  /**
   * One node.
   *
   * @param fields its settings and how it would be started, by name; null for what is chosen when
   *     the cluster is created and for defaults. {@link #SECRET} replaces secrets
   */
  public record Node(NodeId id, Condition condition, Map<String, Object> fields) {}

  /** Returns the nodes that would be started. */
  public List<NodeId> toBeStarted() {
    return nodes.stream().filter(node -> node.condition().isToBeStarted()).map(Node::id).toList();
  }

  /** Makes plans without changing anything. */
  record Planner(
      ClusterFolder folder,
      ClusterState state,
      NodeProgram program,
      Map<String, String> toolEnvironment) {

    /**
     * Returns the plan.
     *
     * @param settings of a new cluster; empty if it exists
     * @param fromBackup whether a new cluster restores a backup
     */
    UpPlan plan(Optional<ClusterFile> settings, boolean fromBackup) {
      List<Node> nodes =
          state.nodes().stream().map(node -> node(node, settings, fromBackup)).toList();
      Optional<ClusterException> trouble =
          nodes.stream()
              .filter(node -> node.condition().isToBeStarted())
              .flatMap(node -> portInUse(state.node(node.id())).stream())
              .findFirst()
              .or(() -> settings.isPresent() ? openToAll() : Optional.empty());
      boolean needsSidecar =
          state.program().filter(other -> !SidecarProcess.isRunning(other)).isPresent();
      return new UpPlan(state.name(), settings.isPresent(), needsSidecar, nodes, trouble);
    }

    private Node node(NodeRecord node, Optional<ClusterFile> settings, boolean fromBackup) {
      RunState runState = Host.of(state).state(node);
      Optional<ProcessIdentity> process = node.process().filter(_ -> runState != RunState.DOWN);
      Optional<InitialState> initial =
          settings.isPresent()
              ? settings.get().nodes().get(state.indexOf(node.id())).initial()
              : savedInitialState(node);
      List<String> restoreOptions = folder.restoreOptions(node);
      if (fromBackup) {
        restoreOptions = List.of("--restore", folder.backupFile().toString());
      } else if (settings.isPresent() && initial.isPresent()) {
        restoreOptions = List.of("--initial", folder.initialFile(node.id()).toString());
      }

      Condition condition = condition(runState, settings.isPresent());
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("node", node.id().toString());
      fields.put("state", condition.name().toLowerCase(Locale.ROOT));
      fields.put("starts", condition.isToBeStarted());
      fields.put("pid", process.map(ProcessIdentity::pid).orElse(null));
      fields.put("ip", node.ip());
      fields.put("port", node.chosenPort().orElse(null));
      fields.put("internal_port", node.chosenInternalPort().orElse(null));
      fields.put("data", node.overrides().data().orElse(folder.dataFolder(node.id()).toString()));
      fields.put("heap", state.heap(node).orElse(null));
      fields.put("jvm_options", state.jvmOptions(node));
      fields.put("timing", state.timing(node).map(NodeTiming::fields).orElse(null));
      fields.put("term", initial.map(InitialState::term).orElse(null));
      fields.put("log", initial.map(Planner::log).orElse(null));
      fields.put("folder", folder.nodeFolder(node.id()).toString());
      fields.put("environment", environment(node));
      fields.put("command", program.command(folder, state, node, restoreOptions));
      return new Node(node.id(), condition, fields);
    }

    /** As short as in a cluster file: the term stands for an entry that does nothing. */
    private static List<Object> log(InitialState initial) {
      return ((List<?>) initial.fields().get("log"))
          .stream()
              .map(entry -> (Map<?, ?>) entry)
              .<Object>map(entry -> entry.size() == 1 ? entry.get("term") : entry)
              .toList();
    }

    private static Condition condition(RunState runState, boolean isNew) {
      return switch (runState) {
        case DOWN -> isNew ? Condition.NEW : Condition.DOWN;
        case PAUSED -> Condition.PAUSED;
        case RUNNING, UNKNOWN -> Condition.RUNNING;
      };
    }

    private Optional<InitialState> savedInitialState(NodeRecord node) {
      Path file = folder.initialFile(node.id());
      if (node.hasData() || !Files.exists(file)) {
        return Optional.empty();
      }
      try {
        return Optional.of(InitialState.parse(Files.readString(file)));
      } catch (IOException e) {
        throw ClusterException.failed("cannot read " + file + ": " + e.getMessage() + ".");
      }
    }

    private Map<String, String> environment(NodeRecord node) {
      Map<String, String> variables = new LinkedHashMap<>();
      program.secrets(state).keySet().forEach(name -> variables.put(name, SECRET));
      for (String name : program.inherited()) {
        String value = toolEnvironment.getOrDefault(name, "");
        if (!value.isEmpty()) {
          variables.put(name, value);
        }
      }
      variables.putAll(program.environment(state, node));
      return variables;
    }

    /** An mqnode refuses to start if other machines could use it without credentials. */
    private Optional<ClusterException> openToAll() {
      boolean isGuarded =
          !state.kind().isMqnode()
              || state.isSandboxed()
              || !MqnodeCommands.isOpen(state)
              || OpenAccess.isAllowed(toolEnvironment.get(OpenAccess.VARIABLE));
      return state.nodes().stream()
          .filter(node -> !isGuarded && isReachableFromOutside(node.ip()))
          .findFirst()
          .map(node ->
              ClusterException.failed(
                  "%s would be open to all at %s; add --users, or set %s=true to allow that."
                      .formatted(node.id(), node.ip(), OpenAccess.VARIABLE)));
    }

    private static boolean isReachableFromOutside(String ip) {
      InetAddress address = new InetSocketAddress(ip, 0).getAddress();
      return address != null && !address.isLoopbackAddress();
    }

    private Optional<ClusterException> portInUse(NodeRecord node) {
      return Stream.of(node.chosenPort(), node.chosenInternalPort())
          .flatMap(Optional::stream)
          .flatMap(port -> ThisMachine.busyPort(state, node.ip(), port).stream())
          .findFirst()
          .map(busy -> busy.error(node.id()));
    }
  }
}
