package io.mq.ctl.chaos.drive.system;

import io.mq.ctl.chaos.drive.load.Connector;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.fault.Disks;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Machines;
import io.mq.ctl.cluster.fault.NodePoints;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.os.sidecar.RaftAnswers;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Checkpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A system under test: everything that the chaos engine knows about it. The nodes are running when
 * a run begins. One thread changes the nodes; {@link #status} and {@link #connect} are thread-safe.
 * Methods that change nodes throw a {@link ClusterException} if they fail.
 */
public interface SystemUnderTest extends Connector, AutoCloseable {

  /** The lease of injected faults. Implementations renew it until the fault is cleared. */
  long LEASE_MILLIS = 5_000;

  /** Which messages network faults can select by type. */
  enum Selectable {
    /** None: faults affect all messages. */
    NONE,
    /** Those of {@link MessageType#OF_MQNODE}. */
    OF_MQNODE,
    /** Any type that the nodes have sent. */
    ANY
  }

  /**
   * What a schedule depends on. Known before the nodes are started.
   *
   * @param nodes the initial number of nodes
   * @param offers decides which faults the system supports
   * @param keepsData whether a killed node still has its data when it starts again. If not, never
   *     more than a minority is down, and nodes get time to catch up
   * @param messages which messages network faults can select by type
   * @param firstNumber of the first node: 1 for n1
   */
  record Traits(int nodes, Offers offers, boolean keepsData, Selectable messages, int firstNumber) {

    /** Creates the traits of a system whose network faults affect all messages. */
    public Traits(int nodes, Offers offers, boolean keepsData) {
      this(nodes, offers, keepsData, Selectable.NONE, 1);
    }

    /** Returns true if the traffic of the clients passes through mqctl. */
    public boolean carriesClients() {
      return !offers.lacking().containsKey(Need.SANDBOX);
    }

    /** Returns true for mqnode, which injects faults into itself. */
    public boolean isMqnode() {
      return messages == Selectable.OF_MQNODE;
    }
  }

  /** What the nodes of mqnode do on request. */
  interface Admin {

    /** Transfers the leadership, and returns the new leader. */
    NodeId transferLeader();

    /** Asks a leader to hand over to a node, and returns false if it has not begun to. */
    boolean askForTransfer(NodeId leader, NodeId successor);

    /** Makes a node take a snapshot, and returns false if it has not. */
    boolean takeSnapshot(NodeId node);

    /** Makes nodes start an election at the same time, and returns those that did. */
    List<NodeId> startElections(List<NodeId> nodes);

    /** Makes nodes drop what they have not synced and exit, and returns those that ran. */
    List<NodeId> losePower(List<NodeId> nodes);
  }

  /** Returns the traits. */
  Traits traits();

  /** Returns the current nodes. */
  List<NodeId> nodes();

  /**
   * Returns the nodes on which faults act. They come first, and {@link Traits} counts only them.
   */
  default List<NodeId> targets() {
    return nodes();
  }

  /** Returns the nodes that a name stands for, such as {@code n1,n2}, or else the name itself. */
  default String nodesOf(String name) {
    return name;
  }

  /** Returns the name by which users know a node, such as that of its service. */
  default String nameOf(NodeId node) {
    return node.toString();
  }

  /** Returns the {@link #nameOf names} of all nodes. */
  default NodeNames names() {
    return new NodeNames(
        nodes().stream().collect(Collectors.toMap(NodeId::toString, this::nameOf)));
  }

  /** Returns true for the node in which the user's tests run. */
  default boolean hostsTests(NodeId node) {
    return false;
  }

  /** Returns the latest ends of nodes that mqctl has not caused. Quick and thread-safe. */
  default List<NodeExit> exits() {
    return List.of();
  }

  /** Is called before the first fault: a node that ends from now on is no job of the start-up. */
  default void endStartUp() {}

  /** Asks all nodes for their condition, their role and their term. */
  SystemStatus status();

  /**
   * Does the same cheaply, but may take answers that are a moment old. No verdict may rest on it.
   */
  default SystemStatus recentStatus() {
    return status();
  }

  /**
   * Returns the Raft states that members have reported since the last call, including their answers
   * to other callers. For one thread.
   *
   * @param since earlier ones are left out
   * @param often whether the nodes should be asked every few milliseconds for a while
   * @return empty if the nodes have no way to report any
   */
  default Optional<RaftAnswers.Batch> takeRaftStates(Instant since, boolean often) {
    return Optional.empty();
  }

  /**
   * Returns true if another command has started a node since the last call. It may have wiped the
   * node first. For one thread.
   */
  default boolean takeForeignStart() {
    return false;
  }

  /** Returns the nodes that may have no process, without asking them. */
  default List<NodeId> stopped() {
    return nodes();
  }

  /** Starts those nodes that are down, without waiting until they answer. */
  void start(List<NodeId> nodes);

  /**
   * Stops nodes and waits for their end.
   *
   * @param gracefully with SIGTERM instead of SIGKILL
   * @return the nodes that ran
   */
  List<NodeId> stop(List<NodeId> nodes, boolean gracefully);

  /**
   * Stops nodes gracefully, and returns those that ran. A system with {@link #points} must run
   * {@code afterSignal} once they have their signal, and before it waits for their end.
   */
  default List<NodeId> terminate(List<NodeId> nodes, Runnable afterSignal) {
    List<NodeId> stopped = stop(nodes, true);
    afterSignal.run();
    return stopped;
  }

  /** Pauses nodes and returns those that ran. They resume by themselves if this program ends. */
  List<NodeId> pause(List<NodeId> nodes);

  /** Returns true if a node that is stopped or paused still serves: the signal has missed it. */
  default boolean hasEscaped(NodeId node) {
    return false;
  }

  /** Returns which part of mqctl itself has failed, so that the system cannot be judged. */
  default Optional<String> ownFailure() {
    return Optional.empty();
  }

  /** Returns how mqctl has changed the system in a way that could itself cause a violation. */
  default Optional<String> distortion() {
    return Optional.empty();
  }

  /** Resumes those nodes that are paused. */
  void resume(List<NodeId> nodes);

  /** Injects faults that end soon after this program is killed. */
  Injection inject(FaultPlan plan);

  /**
   * Faults that were injected together.
   *
   * @param clear clears them; called again later if it fails
   * @param evidence what they have affected, once they are cleared; empty if that is not counted
   */
  record Injection(Runnable clear, Supplier<Optional<FaultEvidence>> evidence) {}

  /** Clears all faults that {@link #inject} has injected, even those of an earlier run. */
  void heal();

  /** Returns the disks, unless the nodes inject faults into them on their own. */
  default Optional<Disks> disks() {
    return Optional.empty();
  }

  /** Returns the machines of the nodes, if they run in a sandbox. */
  default Optional<Machines> machines() {
    return Optional.empty();
  }

  /** Returns the points that the nodes reach, if a sidecar can see any. */
  default Optional<NodePoints> points() {
    return Optional.empty();
  }

  /** Returns what has happened to the wall clock of a node, if a supervisor can move it. */
  default Optional<ClockRecord> clock(NodeId node) {
    return Optional.empty();
  }

  /** Returns the nodes that are known to have damaged data. */
  default Set<NodeId> damaged() {
    return disks().map(Disks::damaged).orElse(Set.of());
  }

  /** Returns the way to change the members, if the system has one. */
  default Optional<Members> members() {
    return Optional.empty();
  }

  /** Returns the nodes that are missing through no fault of the system; see {@link Members}. */
  default Set<NodeId> absent() {
    return members().map(Members::absent).orElse(Set.of());
  }

  /** Returns the admin API, if the system is mqnode. */
  default Optional<Admin> admin() {
    return Optional.empty();
  }

  /** Returns what a selector of a schedule means now: a node may have been replaced. */
  default String current(String selector) {
    return selector;
  }

  /**
   * Continues what is left to do after all faults were cleared, such as replacing lost nodes.
   *
   * @return what is still missing; empty if nothing is
   */
  default Optional<Obstacle> settle() {
    return Optional.empty();
  }

  /**
   * Passes on the events of the nodes, and hashes of committed entries if the nodes publish them.
   *
   * @return stops it
   */
  Runnable follow(Consumer<TimedEvent> events, Consumer<Checkpoint> checkpoints);

  /** Returns the version of the system, if there is a way to ask for it. */
  default Optional<String> version() {
    return Optional.empty();
  }

  /** Returns the line that most likely says why a node has ended, or an empty string. */
  String lastOutput(NodeId node);

  /** Returns the logs of the user's own programs, which can be followed cheaply. */
  default Map<NodeId, NodeLog> logs() {
    return Map.of();
  }

  /** Returns the regular expressions for the lines of those logs that mean a bug. */
  default List<String> bugPatterns() {
    return List.of();
  }

  /** Returns the offset in each of those logs at which the next {@link #keepLogs} begins. */
  default Map<NodeId, Long> logStarts() {
    return Map.of();
  }

  /** Returns the files on this machine in which the output of the nodes arrives. Thread-safe. */
  default Map<NodeId, Path> logFiles() {
    return Map.of();
  }

  /**
   * Copies what the nodes have printed since the last call, or since this object was created.
   *
   * @return the offset in each of the {@link #logFiles} at which its copy begins
   */
  Map<NodeId, Long> keepLogs(Path folder) throws IOException;

  /**
   * Deletes keys that a run has used, if the protocol of the system can.
   *
   * @return why that failed; empty if it succeeded
   */
  default Optional<String> delete(List<String> keys) {
    return Optional.empty();
  }

  @Override
  void close();
}
