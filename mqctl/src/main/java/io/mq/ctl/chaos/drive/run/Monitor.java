package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.nemesis.Replicas;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.Breach;
import io.mq.ctl.chaos.events.RaftEvent;
import io.mq.ctl.chaos.store.RunEventFile;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Committed;
import io.mq.ctl.cluster.events.ClusterEvent.Left;
import io.mq.ctl.cluster.events.ClusterEvent.LinksChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.ClusterEvent.ProgramFailed;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.trigger.Facts;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.check.Sentence;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Checkpoint;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Follows the events of all nodes and polls their state. Writes everything to {@code events.jsonl},
 * and passes on what the rules of Raft need. Has threads of its own.
 */
final class Monitor implements AutoCloseable {

  private static final long POLL_MILLIS = 500;
  private static final int MAX_TERMS = 1_000;

  private final SystemUnderTest system;
  private final RunClock clock;
  private final Path file;
  private final BufferedWriter out;
  private final Consumer<RaftEvent> raft;
  private final boolean announcesElections;

  /** The first of each kind that a node has reported itself. */
  private final Map<Breach.Kind, Breach> breaches = new ConcurrentSkipListMap<>();

  /** The latest terms that have had a leader; also guards the two counts. */
  private final TreeSet<Long> ledTerms = new TreeSet<>();

  private int terms;
  private volatile SystemStatus last = new SystemStatus(List.of());
  final Replicas replicas = new Replicas();
  private final Thread poller;
  private int initialTerms = -1;
  private Runnable stopFollowing = () -> {};
  private boolean closed;

  /** Creates a monitor; {@link #start} starts it. */
  Monitor(SystemUnderTest system, RunClock clock, Path file, Consumer<RaftEvent> raft)
      throws IOException {
    this.raft = raft;
    this.announcesElections = system.traits().messages() != SystemUnderTest.Selectable.NONE;
    this.system = system;
    this.clock = clock;
    this.file = file;
    this.out = Files.newBufferedWriter(file);
    this.poller = Thread.ofVirtual().name("monitor").unstarted(this::pollRepeatedly);
    write(RunEventFile.header(clock.start(), system.nodes()));
  }

  void start() {
    stopFollowing = system.follow(this::event, this::checkpoint);
    poller.start();
  }

  private void pollRepeatedly() {
    poll();
    Threads.repeat(POLL_MILLIS, this::poll);
  }

  private void poll() {
    SystemStatus status = system.status();
    long nanos = clock.nanos();
    List<NodeId> present = status.nodes().stream().map(NodeStatus::id).toList();
    for (NodeStatus node : last.nodes()) {
      if (!present.contains(node.id())) {
        write(nanos, new Left(node.id()));
      }
    }
    status.nodes().forEach(node -> write(nanos, new Polled(node, Optional.empty())));
    for (NodeStatus node : status.nodes()) {
      if (node.claimsToLead()) {
        countElection(node.term());
      }
      node.state()
          .flatMap(NodeStatus.State::divergence)
          .ifPresent(it -> noteBreach(Breach.Kind.STATE_DIVERGED, it, nanos));
    }
    synchronized (ledTerms) {
      initialTerms = initialTerms < 0 ? terms : initialTerms;
    }
    replicas.see(status, nanos);
    last = status;
  }

  private void countElection(long term) {
    synchronized (ledTerms) {
      terms += term > 0 && ledTerms.add(term) ? 1 : 0;
      if (ledTerms.size() > MAX_TERMS) {
        ledTerms.removeFirst();
      }
    }
  }

  private void noteBreach(Breach.Kind kind, String words, long nanos) {
    breaches.putIfAbsent(kind, new Breach(kind, Sentence.data(words), nanos));
  }

  private void checkpoint(Checkpoint checkpoint) {
    raft.accept(
        new RaftEvent.Hashed(
            clock.nanosOf(Instant.parse(checkpoint.at())),
            checkpoint.node(),
            checkpoint.index(),
            Optional.ofNullable(checkpoint.stateHash()),
            Optional.ofNullable(checkpoint.entriesHash())));
  }

  private void event(TimedEvent timed) {
    if (timed.event() instanceof Committed) {
      return;
    }
    long nanos = clock.nanosOf(timed.at());
    write(nanos, timed.event());
    if (timed.event() instanceof RoleChanged role && role.leads()) {
      countElection(role.term());
      // The events of other programs come from answers to status, which may be torn.
      if (announcesElections) {
        raft.accept(new RaftEvent.Elected(nanos, role.node().toString(), role.term()));
      }
    }
    if (timed.event() instanceof ProgramFailed failed) {
      noteBreach(Breach.Kind.PROGRAM_FAILED, failed.text(), nanos);
    }
  }

  /** Records which links the active faults affect. */
  void changeLinks(List<FaultPlan> active) {
    write(clock.nanos(), new LinksChanged(links(active, true), links(active, false)));
  }

  private List<String> links(List<FaultPlan> active, boolean cut) {
    return active.stream()
        .flatMap(plan -> plan.directions(system.nodes(), cut).stream())
        .distinct()
        .toList();
  }

  private void write(long nanos, ClusterEvent event) {
    write(RunEventFile.line(new TimedEvent(nanos, event)));
  }

  private void write(String line) {
    synchronized (out) {
      if (closed) {
        return; // A thread that follows a node may deliver one more event after it was stopped.
      }
      try {
        out.write(line);
        out.write('\n');
      } catch (IOException e) {
        throw ClusterException.failed("cannot write " + file + ": " + e.getMessage() + ".");
      }
    }
  }

  List<Breach> breaches() {
    return List.copyOf(breaches.values());
  }

  /** Returns true if a node has ended by itself, or broken the protocol. */
  boolean hasProgramFailed() {
    return breaches.containsKey(Breach.Kind.PROGRAM_FAILED);
  }

  /** Returns a text such as {@code n3 leads term 5}. */
  String leadership() {
    return last.leader()
        .map(node ->
            system.nameOf(node.id()) + " leads" + (node.term() > 0 ? " term " + node.term() : ""))
        .orElse("no leader");
  }

  /** Returns the state that triggers test. Counts elections since the run began. */
  Facts facts() {
    synchronized (ledTerms) {
      return Facts.of(last, Math.max(0, terms - Math.max(0, initialTerms)));
    }
  }

  /** Stops all threads and polls the nodes a last time. */
  void finish() {
    stopThreads();
    poll();
  }

  private void stopThreads() {
    poller.interrupt();
    stopFollowing.run();
    Threads.join(poller);
  }

  @Override
  public void close() throws IOException {
    stopThreads();
    synchronized (out) {
      closed = true;
      out.close();
    }
  }
}
