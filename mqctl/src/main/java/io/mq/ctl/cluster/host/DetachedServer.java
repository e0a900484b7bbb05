package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.os.sidecar.Sockets;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A server that has left the process tree of its node, as under {@code pg_ctl} or {@code mongod
 * --fork}, so that the signals for the node do not reach it.
 */
public final class DetachedServer {

  /** Marks all that a node starts. Unlike its name or its port, no other cluster has the same. */
  static final String MARK = "MQ_NODE_FOLDER";

  private static final long POLL_MILLIS = 25;

  /** The children of a killed process may keep its port for a while. */
  private static final long END_MILLIS = 5_000;

  private DetachedServer() {}

  /** Returns true if the node's port accepts connections, but no process of the node has it. */
  public static boolean serves(ClusterState state, NodeId id) {
    NodeRecord node = state.node(id);
    return !node.servesAdminApi()
        && !state.isSandboxed()
        && !Threads.await(
            POLL_MILLIS,
            END_MILLIS,
            () -> mayOwnPort(node) || !FreePorts.isListening(node.host(), node.port()));
  }

  private static boolean mayOwnPort(NodeRecord node) {
    List<Path> tree =
        node.process().stream()
            .flatMap(process -> new LocalProcess(process).tree().stream())
            .map(DetachedServer::folder)
            .toList();
    return !tree.isEmpty() && (!Sockets.areVisible() || Sockets.mayListen(tree, node.port()));
  }

  /**
   * Stops the detached servers of a node that has stopped: with SIGTERM, and with SIGKILL after the
   * grace period. Touches only a process that listens on a port of the node and provably comes from
   * its command, and the wrappers and children of that process.
   *
   * @return true if there were any
   */
  public static boolean stop(ClusterFolder folder, NodeRecord node, long graceMillis) {
    if (node.servesAdminApi()) {
      return false;
    }
    List<LocalProcess> found =
        Stream.concat(node.chosenPort().stream(), node.chosenInternalPort().stream())
            .flatMap(Sockets::listeners)
            .flatMap(
                path -> ProcessHandle.of(Long.parseLong(path.getFileName().toString())).stream())
            .flatMap(listener -> origin(listener, folder, node).stream())
            .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
            .distinct()
            .flatMap(process -> LocalProcess.of(process).stream())
            .toList();
    found.forEach(process -> process.find().ifPresent(ProcessHandle::destroy));
    Threads.await(POLL_MILLIS, graceMillis, () -> found.stream().noneMatch(LocalProcess::isAlive));
    found.forEach(process -> process.signal(Signal.KILL));
    found.forEach(process -> process.awaitEnd(END_MILLIS));
    return !found.isEmpty();
  }

  /**
   * Returns the oldest marked process from which a listener descends. A server that sets its title
   * has overwritten the mark, and then counts if it works in the node's data folder.
   */
  private static Optional<ProcessHandle> origin(
      ProcessHandle listener, ClusterFolder folder, NodeRecord node) {
    String mark = MARK + "=" + mark(folder, node);
    return Stream.iterate(Optional.of(listener), Optional::isPresent, each -> each.get().parent())
        .map(Optional::get)
        .filter(process -> Sockets.variables(folder(process)).contains(mark))
        .reduce((_, older) -> older)
        .or(() ->
            Optional.of(listener).filter(_ -> worksIn(listener, folder.dataFolder(node.id()))));
  }

  /** Returns the value of {@link #MARK}. */
  static String mark(ClusterFolder folder, NodeRecord node) {
    return folder.nodeFolder(node.id()).toAbsolutePath().toString();
  }

  private static boolean worksIn(ProcessHandle process, Path data) {
    try {
      return Files.readSymbolicLink(folder(process).resolve("cwd")).startsWith(data.toRealPath());
    } catch (IOException e) {
      return false;
    }
  }

  private static Path folder(ProcessHandle process) {
    return Path.of("/proc", Long.toString(process.pid()));
  }
}
