package io.mq.ctl.cluster.host;

import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.Progress;
import io.mq.node.main.EmbeddedNode;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * This machine, except that it starts mqnodes in this JVM for the commands that have the variable
 * from {@link #install}. All other nodes are processes, as usual.
 *
 * <p>If the election timeout of such a node is {@code 10m}, it votes only in elections that a
 * command has asked for. It has no pid, so an mqctl in another process takes it for down. It cannot
 * lose its power, and ignores the options of a JVM.
 */
public final class EmbeddedHost implements Host, NodeRunner {

  private static final String VARIABLE = "TEST_EMBEDS_NODES";
  private static final int NEVER_MILLIS = 590_000;
  private static final LocalHost PROCESSES = new LocalHost();
  private static final Host INSTANCE = new EmbeddedHost();
  private static final Map<Address, Started> NODES = new ConcurrentHashMap<>();

  private record Address(NodeId id, int port, int internalPort) {
    Address(NodeRecord node) {
      this(node.id(), node.port(), node.internalPort());
    }
  }

  private record Started(ClusterFolder folder, EmbeddedNode node) {}

  private EmbeddedHost() {}

  /** Returns the environment variables with which commands start their nodes in this JVM. */
  public static Map<String, String> install() {
    LocalHost.instance = INSTANCE;
    return Map.of(VARIABLE, "true");
  }

  /** Kills the nodes of all clusters below a folder, and forgets them. */
  public static void killAllIn(Path folder) {
    List<Started> nodes =
        NODES.values().stream().filter(it -> it.folder().path().startsWith(folder)).toList();
    nodes.forEach(it -> it.node().kill());
    NODES.values().removeAll(nodes);
    for (Started each : nodes) {
      if (!each.node().awaitEnd(0)) {
        throw new AssertionError("a node of " + each.folder().path() + " does not end");
      }
    }
  }

  /** Returns the latest life of a node, unless it runs as a process. */
  public static Optional<EmbeddedNode> find(NodeRecord node) {
    return node.process().isPresent()
        ? Optional.empty()
        : Optional.ofNullable(NODES.get(new Address(node))).map(Started::node);
  }

  @Override
  public NodeRecord start(
      ClusterFolder folder, ClusterState state, NodeRecord node, Map<String, String> environment) {
    if (!environment.containsKey(VARIABLE) || !state.runsMqnode()) {
      return PROCESSES.start(folder, state, node, environment);
    }
    // mqctl would take an earlier process that has not been reaped yet for this node.
    var _ = folder.nodeFolder(node.id()).resolve("pid").toFile().delete();
    NodeProgram program = new NodeProgram.Mqnode(Path.of("mqnode"), environment);
    folder.tls().prepare(state, node);
    List<String> command = program.command(folder, state, node);
    Map<String, String> variables = new TreeMap<>(state.setup().environment());
    variables.putAll(program.variables(folder, state, node));
    EmbeddedNode started =
        EmbeddedNode.start(
            command.subList(1, command.size()),
            variables,
            folder.logFile(node.id()),
            state.timing(node).filter(it -> it.electionMinMillis() >= NEVER_MILLIS).isPresent());
    NODES.put(new Address(node), new Started(folder, started));
    return node.with(Optional.empty());
  }

  @Override
  public void requireStartable(List<NodeRecord> nodes) {
    PROCESSES.requireStartable(nodes);
  }

  @Override
  public void detach(List<String> arguments, Map<String, String> environment, Path log)
      throws IOException {
    if (!environment.containsKey(VARIABLE)) {
      PROCESSES.detach(arguments, environment, log);
      return;
    }
    Thread.ofPlatform()
        .daemon()
        .name("detached-mqctl")
        .start(() -> {
          PrintWriter out = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
          try (Context context =
              new Context(environment, InputStream.nullInputStream(), out, out, Terminals.NONE)) {
            var _ = new CommandTree(context).run(arguments);
          }
        });
  }

  @Override
  public Map<NodeId, RunState> states(Collection<NodeRecord> nodes) {
    Map<NodeId, RunState> states = PROCESSES.states(nodes);
    for (NodeRecord node : nodes) {
      find(node)
          .filter(EmbeddedNode::isAlive)
          .ifPresent(
              it -> states.put(node.id(), it.isPaused() ? RunState.PAUSED : RunState.RUNNING));
    }
    return states;
  }

  @Override
  public boolean signal(NodeRecord node, Signal signal) {
    Optional<EmbeddedNode> running = find(node).filter(EmbeddedNode::isAlive);
    if (running.isEmpty()) {
      return PROCESSES.signal(node, signal);
    }
    switch (signal) {
      case TERM -> running.get().terminate();
      case KILL -> running.get().kill();
      case STOP -> running.get().pause();
      case CONT -> running.get().resume();
    }
    return true;
  }

  @Override
  public boolean awaitEnd(NodeRecord node, long timeoutMillis) {
    return find(node)
        .map(it -> it.awaitEnd(timeoutMillis))
        .orElseGet(() -> PROCESSES.awaitEnd(node, timeoutMillis));
  }

  @Override
  public void deleteData(
      ClusterFolder folder, ClusterState state, Collection<NodeId> nodes, Progress progress) {
    PROCESSES.deleteData(folder, state, nodes, progress);
  }

  @Override
  public void shutDown(
      ClusterFolder folder, ClusterState state, long graceMillis, Progress progress) {
    PROCESSES.shutDown(folder, state, graceMillis, progress);
  }

  @Override
  public NodeRunner runner() {
    return this;
  }

  @Override
  public String name() {
    return PROCESSES.name();
  }

  @Override
  public Optional<String> lacks(Ability ability) {
    return PROCESSES.lacks(ability);
  }

  @Override
  public boolean mayBeInProduction() {
    return PROCESSES.mayBeInProduction();
  }

  @Override
  public Route route() {
    return PROCESSES.route();
  }

  @Override
  public Scaling scaling() {
    return PROCESSES.scaling();
  }
}
