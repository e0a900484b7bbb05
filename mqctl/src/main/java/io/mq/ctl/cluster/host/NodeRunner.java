package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import java.util.Collection;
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
