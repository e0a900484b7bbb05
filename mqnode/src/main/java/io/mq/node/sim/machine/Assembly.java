package io.mq.node.sim.machine;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.Rules;
import io.mq.node.replica.Answer;
import io.mq.node.replica.Build;
import io.mq.node.replica.Replica;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.Disk;
import io.mq.node.tools.offline.OneFounding;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The replaceable parts of a simulated node. Tests override a method to plant a bug and check that
 * the simulator detects it.
 */
public class Assembly {

  /** Nodes without planted bugs. */
  public static final Assembly SOUND = new Assembly();

  /** Returns the rules of the Raft core. */
  public Rules rules() {
    return Rules.SOUND;
  }

  /** Returns the rules on who counts. */
  public AdmissionRules admissionRules() {
    return AdmissionRules.SOUND;
  }

  /** Wraps the version of a node. */
  public Build build(Build build) {
    return build;
  }

  /** Returns what keeps an offline backup from mixing two clusters. */
  public OneFounding oneFounding() {
    return OneFounding.SOUND;
  }

  /** Returns the settings of the Raft core. */
  public RaftSettings settings(RaftSettings settings) {
    return settings;
  }

  /** Wraps the disk. */
  public Disk disk(Disk disk) {
    return disk;
  }

  /**
   * Returns the identity with which a node opens its disk.
   *
   * @throws IOException if the disk fails
   */
  public Identity identity(Disk disk, Identity own) throws IOException {
    return own;
  }

  /**
   * Wraps a replica's environment.
   *
   * @param persisted reports a durable write to the replica
   */
  public ReplicaEnvironment environment(
      NodeId self, ReplicaEnvironment environment, LongConsumer persisted) {
    return environment;
  }

  /** Wraps the connections for snapshots. */
  public Links snapshotLinks(Links links) {
    return links;
  }

  /** Wraps the snapshot events for the replica. */
  public Consumer<SnapshotEvent> snapshotEvents(Consumer<SnapshotEvent> events) {
    return events;
  }

  /** Returns the hard state that a starting node uses. */
  public HardState restored(HardState hardState) {
    return hardState;
  }

  /** Returns the log entries that a starting node uses. */
  public List<Entry> restored(List<Entry> entries) {
    return entries;
  }

  /**
   * Changes the files of a node before it starts, as a wrong recovery would.
   *
   * @throws IOException if the disk fails
   */
  public void beforeOpening(Disk disk, Identity identity, LogSettings settings)
      throws IOException {}

  /** Returns true if nodes may take snapshots. Most planted bugs show sooner without them. */
  public boolean takesSnapshots() {
    return this == SOUND;
  }

  /** Returns true if a node continues after a disk failure. */
  public boolean survivesDiskFailure() {
    return false;
  }

  /** Wraps the state machine. */
  public QueueState queues(QueueState queues) {
    return queues;
  }

  /** Delivers a tick. Quiet ticks are only counted, as in production. */
  public void tick(Replica replica) {
    if (replica.quietTicks() > 0) {
      replica.passQuietTicks(1);
    } else {
      replica.tick();
    }
  }

  /** Returns a client's command as it reaches the replica. */
  public Command command(Command command) {
    return command;
  }

  /** Returns the client that gets the answer to a request that waits for messages. */
  public Consumer<Answer> waiting(long waitMillis, Consumer<Answer> client) {
    return client;
  }

  /** Returns a replica's answer as it reaches the client. */
  public Answer answer(Answer answer) {
    return answer;
  }

  /**
   * Returns true if clients share requests. Most planted bugs show sooner with fewer clients.
   *
   * @param isDrawn true for the seeds that do so without a planted bug
   */
  public boolean sharesRequests(boolean isDrawn) {
    return isDrawn && this == SOUND;
  }

  /**
   * Returns true if the run has additional clients that prefetch.
   *
   * @param isDrawn true for the seeds that have them without a planted bug
   */
  public boolean prefetches(boolean isDrawn) {
    return isDrawn && this == SOUND;
  }

  /**
   * Returns true if a run with snapshots has a client that leaves a few messages of each batch
   * behind, and checks the size of the nodes' files.
   *
   * @param isDrawn true for the seeds that do so without a planted bug
   */
  public boolean leavesStragglers(boolean isDrawn) {
    return isDrawn && this == SOUND;
  }

  /** Returns the answers to the operations of a shared request, as its reply lists them. */
  public List<Answer> answers(List<Answer> answers) {
    return answers;
  }

  /** Returns the number for the retry of an operation whose shared request left it unknown. */
  public long sequenceAfterSharing(long sequence) {
    return sequence;
  }
}
