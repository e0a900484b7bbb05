package io.mq.node.sim.faults;

import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.SimOptions;
import io.mq.node.storage.inspect.LogInspector;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Flips bits in files, cuts them and deletes them, on only so many disks at a time that a majority
 * stays intact. What {@code mqnode inspect} finds on a disk decides whether it is intact.
 */
public record DiskDamage(SimCluster sim) {

  /** Returns true if a run may damage disks. */
  public static boolean occursIn(SimOptions options) {
    return options.has(FaultKind.BIT_ROT)
        || options.has(FaultKind.CUT_FILE)
        || options.has(FaultKind.DELETED_FILE);
  }

  /** Returns true if a node's disk has no damage now. */
  public static boolean isIntact(SimNode node) {
    if (node.isSwapped() || !node.hasJoined()) {
      return false;
    }
    return !node.disk().wasHarmed()
        || (!node.isDamaged() && inspect(node).filter(LogInspector.Report::isIntact).isPresent());
  }

  private static Optional<LogInspector.Report> inspect(SimNode node) {
    try {
      return Optional.of(LogInspector.report(node.disk()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns false if the victim must be spared, or has nothing to damage. */
  boolean inject(FaultKind kind, SimNode victim, RandomGenerator random) {
    return !victim.isSwapped()
        && mayHarm(victim)
        && switch (kind) {
          case BIT_ROT -> victim.disk().rot();
          case CUT_FILE -> cut(victim, random);
          case DELETED_FILE -> delete(victim, random);
          default -> throw new IllegalArgumentException(kind + " damages no file");
        };
  }

  /** Cuts a file at any offset. If it is open, its node is killed first. */
  private boolean cut(SimNode victim, RandomGenerator random) {
    Optional<String> file = pick(victim, random);
    if (file.isPresent() && victim.disk().isOpen(file.get())) {
      sim.crashed(victim, false, "killed");
    }
    file.ifPresent(victim.disk()::cut);
    return file.isPresent();
  }

  /** Deletes a file, and half of the time kills the node before it can notice. */
  private boolean delete(SimNode victim, RandomGenerator random) {
    Optional<String> file = pick(victim, random);
    if (file.isPresent() && victim.isUp() && random.nextBoolean()) {
      sim.crashed(victim, false, "killed");
    }
    file.ifPresent(victim.disk()::lose);
    return file.isPresent();
  }

  /** Picks a file of an intact disk: one that lacks several may no longer be recognisable. */
  private Optional<String> pick(SimNode victim, RandomGenerator random) {
    Optional<LogInspector.Report> report = inspect(victim).filter(LogInspector.Report::isIntact);
    if (report.isEmpty()) {
      return Optional.empty();
    }
    List<String> files = new ArrayList<>(victim.disk().settledFiles());
    // Until the log starts after a snapshot, the node has acknowledged nothing that needs it.
    report
        .get()
        .snapshot()
        .filter(snapshot -> !Optional.of(snapshot.point()).equals(report.get().mark()))
        .ifPresent(snapshot -> files.remove(snapshot.name()));
    return files.isEmpty()
        ? Optional.empty()
        : Optional.of(files.get(random.nextInt(files.size())));
  }

  /** Returns true if a majority stays intact without the victim. */
  boolean mayHarm(SimNode victim) {
    long others = sim.nodes.stream().filter(node -> node != victim && !isIntact(node)).count();
    // With membership changes there may be only three voters.
    int voters = sim.options.has(FaultKind.MEMBER_CHANGE) ? 3 : sim.firstMembers.voters().size();
    return others < (voters - 1) / 2;
  }
}
