package io.mq.node.sim.machine;

import io.mq.node.replica.codec.DigestReport;
import io.mq.node.replica.identity.Admission;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.engine.Seeds;
import io.mq.node.sim.journal.Recorder;
import io.mq.node.sim.plan.FaultKind;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The connections between the running processes. As on real sockets, each node dials the peers that
 * it knows or that have dialed it, a connection begins with a greeting and its answer, and it opens
 * only if neither side objects. Messages arrive while one of a pair's two connections is open.
 */
public final class SimNetwork {

  private static final long REDIAL_NANOS = 200 * Scheduler.MILLIS;

  /** How long a greeting may wait in a backlog; longer than a node takes to restart. */
  private static final long LATE_NANOS = 1_500 * Scheduler.MILLIS;

  /** How long a removed member stays connected, to get its last messages. */
  private static final long LINGER_NANOS = Scheduler.SECONDS;

  private final Scheduler scheduler;
  private final Recorder recorder;
  private final SimLinks links;
  private final AdmissionInvariants admissions;
  private final RandomGenerator random;
  private final Map<NodeId, SimProcess> running = new TreeMap<>();

  // By the numbers of the node that dials and of the one that is dialed.
  private final boolean[][] isOpen;
  private final boolean[][] dialsAgain;

  SimNetwork(
      Scheduler scheduler,
      Recorder recorder,
      Seeds seeds,
      SimLinks links,
      AdmissionInvariants admissions,
      int machines) {
    this.scheduler = scheduler;
    this.recorder = recorder;
    this.links = links;
    this.admissions = admissions;
    this.random = seeds.of("dialing");
    this.isOpen = new boolean[machines + 1][machines + 1];
    this.dialsAgain = new boolean[machines + 1][machines + 1];
  }

  void started(SimProcess process) {
    for (NodeId peer : running.keySet()) {
      scheduler.after(0, () -> dial(peer, process.id()));
      scheduler.after(0, () -> dial(process.id(), peer));
    }
    running.put(process.id(), process);
  }

  /**
   * Ends the connections of a node.
   *
   * @param isNoticed true if they are closed, which tells the other nodes
   */
  void stopped(NodeId node, boolean isNoticed) {
    running.remove(node);
    for (NodeId peer : running.keySet()) {
      close(node, peer);
      links.dropSnapshots(node, peer);
      if (isNoticed) {
        reportClosed(peer, node);
      }
    }
  }

  /** Resets the connections between two nodes, which then dial again. */
  public void reset(NodeId one, NodeId other) {
    if (isConnected(one, other)) {
      close(one, other);
      reportClosed(one, other);
      reportClosed(other, one);
      dialLater(one, other);
      dialLater(other, one);
    }
  }

  private void close(NodeId one, NodeId other) {
    isOpen[one.number()][other.number()] = false;
    isOpen[other.number()][one.number()] = false;
    links.dropLinks(one, other);
  }

  private void reportClosed(NodeId told, NodeId gone) {
    scheduler.after(
        links.delayNanos(),
        () -> Optional.ofNullable(running.get(told)).ifPresent(it -> it.linkDown(gone)));
  }

  /** Lets a process dial its new members, and soon hang up on those that were removed. */
  void membersChanged(SimProcess process) {
    for (NodeId peer : running.keySet()) {
      scheduler.after(0, () -> dial(process.id(), peer));
      scheduler.after(
          LINGER_NANOS,
          () -> {
            if (process.isUp() && process.takesForRemoved(peer)) {
              reset(process.id(), peer);
            }
          });
    }
  }

  public boolean isConnected(NodeId one, NodeId other) {
    return isOpen[one.number()][other.number()] || isOpen[other.number()][one.number()];
  }

  private boolean dials(NodeId from, NodeId to) {
    return !from.equals(to)
        && running.containsKey(from)
        && running.containsKey(to)
        && (running.get(from).dials(to) || isOpen[to.number()][from.number()]);
  }

  /** Returns true if a node dials another, and its greetings can get through. */
  public boolean reaches(NodeId from, NodeId to) {
    return dials(from, to)
        && !isCut(from, to)
        && running.get(from).formats().overlap(running.get(to).formats());
  }

  private boolean isCut(NodeId one, NodeId other) {
    return links.isCut(one, other) || links.isCut(other, one);
  }

  private void dial(NodeId from, NodeId to) {
    if (dials(from, to) && !isOpen[from.number()][to.number()]) {
      greet(from, to, true);
      dialLater(from, to);
    }
  }

  private void dialLater(NodeId from, NodeId to) {
    if (!dialsAgain[from.number()][to.number()]) {
      dialsAgain[from.number()][to.number()] = true;
      scheduler.after(
          links.delayNanos() + random.nextLong(REDIAL_NANOS),
          () -> {
            dialsAgain[from.number()][to.number()] = false;
            dial(from, to);
          });
    }
  }

  /** Exchanges greetings with all peers of a node, in requests that open no connection. */
  void greetAgain(SimProcess process) {
    running.values().forEach(peer -> scheduler.after(0, () -> greetAgain(process, peer)));
  }

  /** TCP repeats a request for as long as a connection outlasts a cut. */
  private void greetAgain(SimProcess from, SimProcess to) {
    if (!from.isUp() || !to.isUp()) {
      return;
    }
    if (isConnected(from.id(), to.id()) && isCut(from.id(), to.id())) {
      scheduler.after(REDIAL_NANOS, () -> greetAgain(from, to));
    } else {
      greet(from.id(), to.id(), false);
    }
  }

  /** The greeting arrives even if its sender has ended by then. */
  private void greet(NodeId from, NodeId to, boolean connects) {
    if (reaches(from, to)) {
      SimProcess dialer = running.get(from);
      SimProcess dialed = running.get(to);
      String greeting = greeting(dialer, to);
      scheduler.after(
          links.delayNanos() + lateness(),
          () -> dialed.event(() -> answer(dialer, dialed, greeting, connects)));
    }
  }

  private String greeting(SimProcess process, NodeId peer) {
    String text = process.admission().greet(peer).orElseThrow();
    admissions.greets(process, peer, text);
    return text;
  }

  private long lateness() {
    return links.has(FaultKind.DELAY) && random.nextInt(8) == 0 ? random.nextLong(LATE_NANOS) : 0;
  }

  /** The dialed node answers with its own greeting even if it objects. */
  private void answer(SimProcess dialer, SimProcess dialed, String greeting, boolean connects) {
    NodeId from = dialer.id();
    Optional<Admission.Objection> objection =
        dialed.admission().dialedBy(from, dialed.takesForRemoved(from), Optional.of(greeting));
    if (objection.isEmpty()) {
      admissions.admits(dialed, dialer, greeting);
    }
    if (!dialed.isUp()) {
      return;
    }
    String answer = greeting(dialed, from);
    Runnable arrival =
        () -> dialer.event(() -> answered(dialer, dialed, objection, answer, connects));
    // The dialer gives up on an answer that takes as long as it waits between two attempts.
    long late = lateness() * REDIAL_NANOS / LATE_NANOS;
    if (late == 0) {
      arrival.run();
    } else {
      scheduler.after(late, arrival);
    }
  }

  private void answered(
      SimProcess dialer,
      SimProcess dialed,
      Optional<Admission.Objection> objection,
      String answer,
      boolean connects) {
    if (objection.isPresent()) {
      dialer.admission().refusedBy(dialed.id(), objection.get().code(), Optional.of(answer));
    } else if (dialer.admission().answered(dialed.id(), answer).isEmpty()) {
      admissions.admits(dialer, dialed, answer);
      if (connects && dialer.isUp() && dialed.isUp() && !isCut(dialer.id(), dialed.id())) {
        open(dialer, dialed);
      }
    }
  }

  private void open(SimProcess dialer, SimProcess dialed) {
    boolean wasConnected = isConnected(dialer.id(), dialed.id());
    isOpen[dialer.id().number()][dialed.id().number()] = true;
    if (!wasConnected) {
      dialer.linkUp(dialed);
      dialed.linkUp(dialer);
      dialLater(dialed.id(), dialer.id());
    }
  }

  void send(NodeId from, NodeId to, ByteBuffer message) {
    if (DigestReport.isReport(message)) {
      links.sendDigests(from, to, message, report -> deliver(from, to, report));
    } else {
      links.send(from, to, message, arrived -> deliver(from, to, arrived));
    }
  }

  void sendSnapshot(NodeId from, NodeId to, ByteBuffer message) {
    links.sendSnapshot(from, to, message, arrived -> deliver(from, to, arrived));
  }

  private boolean deliver(NodeId from, NodeId to, ByteBuffer message) {
    if (!isConnected(from, to)) {
      return false;
    }
    if (!DigestReport.isReport(message)) {
      recorder.arrived(to, from, message);
    }
    SimProcess receiver = running.get(to);
    receiver.event(() -> receiver.replica().received(from, message));
    return true;
  }
}
