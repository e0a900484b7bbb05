package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.NodeExit;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.LogLine;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ErrorCause;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.id.NodeId;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Records the nodes that end by themselves during a run, and starts those again whose restart
 * policy leaves that to mqctl. Thread-safe.
 */
public final class ExitWatch {

  private static final long POLL_MILLIS = 100;
  private static final int MAX_RECORDED = 1_000;
  private static final int LAST_LINES = 30;
  private static final int MAX_LINE_CHARS = 300;

  /** A node that ends more often than this with no fault in between is in a crash loop. */
  private static final int MAX_RESTARTS = 2;

  private record Key(NodeId node, long atMillis) {
    Key(NodeExit exit) {
      this(exit.node(), exit.atMillis());
    }
  }

  private final SystemUnderTest system;
  private final RunClock clock;
  private final EvidenceLog evidence;
  private final Consumer<String> log;
  private final Set<NodeId> down = new TreeSet<>();
  private final Map<NodeId, Integer> exitsSinceFault = new HashMap<>();
  private Set<Key> seen;
  private int recorded;
  private long polledMillis;

  /** Begins to watch. Of the earlier exits, only those count after which a node is still down. */
  public ExitWatch(
      SystemUnderTest system, RunClock clock, EvidenceLog evidence, Consumer<String> log) {
    this.system = system;
    this.clock = clock;
    this.evidence = evidence;
    this.log = log;
    List<NodeExit> earlier = system.exits();
    this.seen = keys(earlier);
    Set<NodeId> stopped = new HashSet<>(earlier.isEmpty() ? List.of() : system.stopped());
    earlier.reversed().stream()
        .filter(
            exit -> stopped.remove(exit.node()) && exit.policy() != NodeExit.Policy.WAS_RESTARTED)
        .forEach(exit -> seen.remove(new Key(exit)));
  }

  private static Set<Key> keys(List<NodeExit> exits) {
    return exits.stream().map(Key::new).collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Looks for new exits, unless it has just done so. Call it often. mqnode is left to {@link
   * #poll}, because several faults make it stop itself and start it again when they end.
   *
   * @param isVictim whether an active fault may end a node, and starts it again afterwards
   */
  public synchronized void pollIfDue(Predicate<NodeId> isVictim) {
    if (clock.millis() - polledMillis >= POLL_MILLIS) {
      pollNow(isVictim);
    }
  }

  /** Does the same at once, as before a fault that would hide an exit. */
  public synchronized void pollNow(Predicate<NodeId> isVictim) {
    if (!system.traits().isMqnode()) {
      poll(isVictim);
    }
  }

  /** Notes a fault, which gives each node a new reason to end. */
  public synchronized void noteFault() {
    exitsSinceFault.clear();
  }

  /** Looks for new exits, while no fault is active. */
  public synchronized void poll() {
    poll(_ -> false);
  }

  /**
   * Keeps looking while the faults are over and the run waits for other things.
   *
   * @param isLost whether the run is lost for another reason than an exit
   * @param onLoss is called, again and again, once that holds or a node stays down
   * @return stops looking when it is closed
   */
  public ExecutorService inBackground(BooleanSupplier isLost, Runnable onLoss) {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("exits").factory());
    Runnable look =
        () -> {
          pollNow(_ -> false);
          if (!down().isEmpty() || isLost.getAsBoolean()) {
            onLoss.run();
          }
        };
    var _ = timer.scheduleWithFixedDelay(look, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    return timer;
  }

  private void poll(Predicate<NodeId> isVictim) {
    polledMillis = clock.millis();
    List<NodeExit> exits = system.exits();
    for (NodeExit exit : exits) {
      if (!seen.contains(new Key(exit))
          && !isVictim.test(exit.node())
          && !system.absent().contains(exit.node())) {
        handle(exit);
      }
    }
    seen = keys(exits);
  }

  private void handle(NodeExit exit) {
    int exits = exitsSinceFault.merge(exit.node(), 1, Integer::sum);
    boolean isRestarted =
        switch (exit.policy()) {
          case STAYS_DOWN -> false;
          case WAS_RESTARTED, RESTART -> true;
          case RESTART_UNLESS_LOOPING -> exits <= MAX_RESTARTS;
        };
    if (++recorded <= MAX_RECORDED || !isRestarted) {
      long time =
          exit.code().isPresent()
              ? clock.nanosOf(Instant.ofEpochMilli(exit.atMillis()))
              : clock.nanos();
      List<String> lines = exit.lastLines().get().stream().map(ExitWatch::printable).toList();
      evidence.add(
          new Exit(
              time,
              exit.node().toString(),
              exit.code().orElse(Exit.UNKNOWN),
              isRestarted,
              system.hostsTests(exit.node()),
              ErrorCause.around(lines, LAST_LINES).stream().map(String::strip).toList(),
              ErrorCause.ofExit(lines).map(ErrorCause::identity)));
    }
    log.accept(
        "%s ended by itself, and %s"
            .formatted(
                system.nameOf(exit.node()),
                isRestarted ? "its restart policy starts it again" : "stays down"));
    if (!isRestarted) {
      down.add(exit.node());
    } else if (exit.policy() != NodeExit.Policy.WAS_RESTARTED) {
      try {
        system.start(List.of(exit.node()));
      } catch (ClusterException e) {
        log.accept("cannot start " + system.nameOf(exit.node()) + ": " + e.getMessage());
      }
    }
  }

  private static String printable(String line) {
    return Excerpt.of(LogLine.printable(line), MAX_LINE_CHARS);
  }

  /** Returns the nodes that have ended by themselves, and that no policy starts again. */
  public synchronized Set<NodeId> down() {
    return Set.copyOf(down);
  }

  /** Forgets them, because they are about to be started once more. */
  public synchronized void forget() {
    down.clear();
  }
}
