package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.sandbox.Entrance;
import io.mq.ctl.os.sandbox.Overlays;
import io.mq.ctl.os.sandbox.SandboxConfig;
import io.mq.ctl.os.sidecar.Sockets;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Reaches the inside of a cluster's sandbox. The addresses of its nodes mean nothing to this
 * machine, so whatever connects to them must run there, or use a published port.
 */
public final class Inside {

  private static final int PORTS_FROM = 7_400;

  private Inside() {}

  /** Returns the {@code {port}} of a node whose file sets none. Files may use it as an id. */
  public static int defaultPort(NodeId node) {
    return PORTS_FROM + node.number();
  }

  /** Returns the {@code {internal_port}} of a node whose file sets none. */
  public static int defaultInternalPort(NodeId node) {
    return defaultPort(node) + 100;
  }

  /**
   * Returns the command line that runs a command on the clients' host; without a sandbox, the
   * command itself. It keeps the environment, the streams, the exit code and, if the sandbox has
   * it, the current folder. The command is killed if the process of the command line is.
   */
  public static List<String> onClients(
      ClusterFolder folder, ClusterState state, List<String> command) {
    return onNode(folder, state, NodeId.CLIENT, command);
  }

  /**
   * Does the same for a node: among its processes if it runs, and otherwise with its files. A
   * container must run, and passes on only the variables {@code MQ_*} and {@code ANTITHESIS_*}.
   */
  public static List<String> onNode(
      ClusterFolder folder, ClusterState state, NodeId node, List<String> command) {
    return state.isSandboxed() && !command.isEmpty()
        ? Entrance.command(
            folder.nodeFolder(node), new Containers(folder, state).enter(node, command))
        : command;
  }

  /** Returns true if the commands on a host would not run in this folder, although they should. */
  public static boolean lacks(
      ClusterFolder folder, ClusterState state, NodeId host, Path directory) {
    return state.isSandboxed()
        && Containers.of(state, host).isEmpty()
        && !Entrance.has(folder.nodeFolder(host), directory, host.equals(NodeId.CLIENT));
  }

  /**
   * Checks that tests can run in their folder. Elsewhere, they would fail for want of their files.
   *
   * @throws ClusterException if the sandbox lacks it
   */
  public static void requireFolderOfTests(
      ClusterFolder folder, ClusterState state, Path directory) {
    if (lacks(folder, state, Containers.ofTests(state).orElse(NodeId.CLIENT), directory)) {
      throw ClusterException.usage(
          "the sandbox does not have the folder %s, in which the tests run; start the cluster from there."
              .formatted(directory));
    }
  }

  /**
   * Returns a sentence about a file of this machine that a node has written, if the cluster has
   * other nodes. They did not see the change, although the system may rely on their reading it.
   */
  public static Optional<String> unsharedFile(ClusterFolder folder, ClusterState state) {
    if (state.nodeIds().size() < 2) {
      return Optional.empty();
    }
    try {
      for (NodeId node : state.nodeIds()) {
        SortedSet<Path> files = Overlays.changedFiles(folder.nodeFolder(node));
        if (!files.isEmpty()) {
          return Optional.of(
              "%s wrote its own copy of %s, which the other nodes did not see; if they must share it, add its folder to writable, and otherwise move it to {data}"
                  .formatted(Containers.nameOf(state, node), files.first()));
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot read the files of the sandbox: " + e.getMessage() + ".");
    }
  }

  /** Returns true if commands can run on a node, or on {@link NodeId#CLIENT}, of a sandbox. */
  public static boolean isUp(ClusterFolder folder, NodeId host) {
    return Entrance.process(folder.nodeFolder(host)).isPresent();
  }

  /** Returns the loopback address of this machine for each published port of a node. */
  public static Map<Integer, String> published(
      ClusterFolder folder, ClusterState state, NodeId node) {
    Map<Integer, String> addresses = new TreeMap<>();
    if (!state.isSandboxed() || !isUp(folder, NodeId.CLIENT)) {
      return addresses;
    }
    try {
      SandboxConfig.read(folder.path()).ports().stream()
          .filter(port -> port.node().equals(node))
          .forEach(port -> addresses.put(port.inside(), "127.0.0.1:" + port.outside()));
      return addresses;
    } catch (IOException e) {
      throw ClusterException.failed("cannot read the published ports: " + e.getMessage() + ".");
    }
  }

  /**
   * Returns true if a node accepts connections of clients. A stock configuration does not use
   * {@code {port}}, so any port counts unless the cluster file uses or sets that one.
   */
  public static boolean listens(ClusterFolder folder, ClusterState state, NodeRecord node) {
    if (!state.isSandboxed()) {
      return ThisMachine.mayListen(state, node, node.port());
    }
    if (!Containers.targets(state).contains(node.id())) {
      return true; // A spared service may be a job, or hold the tests.
    }
    boolean isKnown =
        node.port() != defaultPort(node.id())
            || state.program().orElseThrow().program().texts().stream()
                .anyMatch(text -> text.contains("{port}"));
    return Entrance.process(folder.nodeFolder(node.id())).stream()
        .flatMap(Sockets::listeningPorts)
        .anyMatch(port -> !isKnown || port == node.port());
  }
}
