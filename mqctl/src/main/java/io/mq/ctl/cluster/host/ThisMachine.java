package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.os.sandbox.Entrance;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What only this machine has: ports that all clusters share, and processes that can be searched.
 */
public final class ThisMachine {

  private ThisMachine() {}

  /** Completes a saved state with what was started, but not saved because mqctl was killed. */
  static ClusterState recover(ClusterFolder folder, ClusterState saved) {
    if (Entrance.isInside()) {
      // All processes would seem to have ended, and the data of running nodes could be deleted.
      throw ClusterException.usage(
          "mqctl cannot control cluster %s from inside a sandbox; run it outside."
              .formatted(saved.name()));
    }
    ClusterState state = saved;
    for (NodeRecord node : saved.nodes()) {
      state = state.with(node.id(), find(folder, folder.nodeFolder(node.id()), node.process()));
    }
    return state.withSidecar(
        find(folder, folder.path(), saved.program().flatMap(ProgramState::process)));
  }

  /**
   * Returns the process that was started in a directory if it is alive, otherwise the saved one.
   */
  private static Optional<ProcessIdentity> find(
      ClusterFolder folder, Path directory, Optional<ProcessIdentity> saved) {
    Path log = directory.equals(folder.path()) ? folder.sidecarLogFile() : directory.resolve("log");
    return saved
        .flatMap(process -> new LocalProcess(process).recognize(log))
        .or(() -> pidFile(directory).flatMap(process -> new LocalProcess(process).recognize(log)))
        .or(() -> saved);
  }

  private static Optional<ProcessIdentity> pidFile(Path directory) {
    Path file = directory.resolve("pid");
    try {
      long pid = Long.parseLong(Files.readString(file).strip());
      // The file is written right after the start of the process.
      return Optional.of(new ProcessIdentity(pid, Files.getLastModifiedTime(file).toMillis()));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Returns the running processes that were started for a cluster but are not in its state. */
  public static List<ProcessIdentity> leftovers(ClusterFolder folder) {
    // Listed before the state is read, which contains processes that are started in between.
    List<ProcessIdentity> running;
    try (Stream<Path> entries = Files.list(folder.path())) {
      running =
          Stream.concat(Stream.of(folder.path()), entries.filter(Files::isDirectory).sorted())
              .flatMap(each -> find(folder, each, Optional.empty()).stream())
              .toList();
    } catch (IOException e) {
      return List.of();
    }
    try {
      Optional<ClusterState> state = Host.load(folder);
      return running.stream()
          .filter(process -> state.filter(known -> known.contains(process)).isEmpty())
          .toList();
    } catch (ClusterException e) {
      return running;
    }
  }

  /**
   * Returns the records of nodes that are about to join a running cluster.
   *
   * @param takenPorts those of all clusters on this machine
   */
  public static List<NodeRecord> place(
      ClusterState state, List<NodeId> ids, Set<Integer> takenPorts) {
    String ip = state.nodes().getFirst().ip();
    Iterator<Integer> ports = FreePorts.find(2 * ids.size(), Set.of(ip), takenPorts).iterator();
    List<NodeRecord> placed = new ArrayList<>();
    for (NodeId id : ids) {
      placed.add(NodeRecord.joining(id, ip, ports.next(), ports.next(), NodeOverrides.NONE));
    }
    return placed;
  }

  /** Returns false if a node runs on this machine and does not listen on one of its ports yet. */
  public static boolean mayListen(ClusterState cluster, NodeRecord node, int port) {
    return !runs(cluster) || cluster.isSandboxed() || FreePorts.isListening(node.host(), port);
  }

  /** A port at which a stopped node or proxy could not listen again. */
  public record BusyPort(int port, Optional<PortOwners.Owner> owner) {

    /** Returns the error of a node that needs this port. */
    public ClusterException error(NodeId node) {
      return ClusterException.failed(
          "port %s of %s is used by %s; stop that process first, because a node's ports do not change."
              .formatted(
                  port, node, owner.map(PortOwners.Owner::describe).orElse("another program")));
    }
  }

  /** Returns who uses a port; empty if it is free, or if the cluster runs elsewhere. */
  public static Optional<BusyPort> busyPort(ClusterState cluster, String ip, int port) {
    boolean isInside = cluster.isSandboxed() && !ip.equals(ProgramState.CONTROL_IP);
    return !runs(cluster) || isInside || FreePorts.isFree(ip, port)
        ? Optional.empty()
        : Optional.of(new BusyPort(port, PortOwners.find(port)));
  }

  /** Returns true if the nodes of a cluster are processes of this machine. */
  static boolean runs(ClusterState cluster) {
    return cluster.attachment().isEmpty();
  }
}
