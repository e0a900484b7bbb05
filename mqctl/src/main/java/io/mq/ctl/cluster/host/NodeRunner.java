package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.Launcher;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Starts and stops the nodes of a {@link Host}. Callers hold the cluster's lock. */
public interface NodeRunner {

  /**
   * Starts a node that outlives mqctl, without waiting until it answers.
   *
   * @param environment that of mqctl, which may name the program
   * @return its record, which the caller saves
   */
  NodeRecord start(
      ClusterFolder folder, ClusterState state, NodeRecord node, Map<String, String> environment);

  /**
   * Checks what can be known before nodes that are down are started, so that a start does not fail
   * halfway.
   *
   * @throws io.mq.ctl.support.ClusterException if one of them could not start
   */
  default void requireStartable(List<NodeRecord> nodes) {}

  /**
   * Runs mqctl with some arguments, and lets it outlive this process.
   *
   * @param log where its errors go
   */
  default void detach(List<String> arguments, Map<String, String> environment, Path log)
      throws IOException {
    List<String> shell =
        new ArrayList<>(
            List.of("/bin/sh", "-c", "\"$0\" \"$@\" >&2 &", Launcher.of("mqctl").toString()));
    shell.addAll(arguments);
    ProcessBuilder builder =
        new ProcessBuilder(ChildProcess.inNewSession(shell))
            .redirectError(Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    builder.start().onExit().join(); // Only then is it out of the reach of Ctrl-C.
  }

  /** Sends a signal to a node. Returns false if it was down. */
  boolean signal(NodeRecord node, Signal signal);

  /** Waits until a node is down, and ends what it has left running. Returns false on timeout. */
  boolean awaitEnd(NodeRecord node, long timeoutMillis);

  /** Deletes the data of stopped nodes, and nothing else. */
  void deleteData(
      ClusterFolder folder, ClusterState state, Collection<NodeId> nodes, Progress progress);

  /** Frees what a cluster holds although all its nodes are stopped, except for its data. */
  void shutDown(ClusterFolder folder, ClusterState state, long graceMillis, Progress progress);

  /** Deletes the data of a cluster that is shut down, and what else the host has of it. */
  default void purge(ClusterFolder folder, ClusterState state, Progress progress) {
    deleteData(folder, state, state.nodeIds(), progress);
  }
}
