package io.mq.node.sim.cluster;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.raft.Configuration;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.snapshot.KeptDamagedException;
import io.mq.node.storage.snapshot.KeptEntries;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the files with kept messages have what the queues need, and not much more: the rule
 * of {@code docs/operating/operations.md}.
 */
public final class DiskUse {

  /** The invariant that {@link #awaitBound} checks. */
  public static final String BOUND = "disk use follows the waiting messages";

  private static final String READABLE = "every node can read all waiting messages";

  /** The index at the end of a file with one block. */
  private static final int INDEX_BYTES = 21;

  private DiskUse() {}

  /** Waits until the files of all members are within the bound. Sends no request to any node. */
  public static void awaitBound(SimCluster sim) {
    long slackBytes = sim.settings.snapshots().everyBytes();
    sim.await(
        () ->
            sim.hasConverged()
                && members(sim).stream().allMatch(node -> isWithinBound(node, slackBytes)),
        BOUND);
    members(sim).forEach(DiskUse::checkReadable);
  }

  private static List<SimNode> members(SimCluster sim) {
    Configuration members = sim.leader().orElseThrow().replica().core().configuration();
    return sim.nodes.stream()
        .filter(node -> members.isMember(node.id()) && node.isUp() && !node.isUnusable())
        .toList();
  }

  private static boolean isWithinBound(SimNode node, long slackBytes) {
    long needed =
        bodies(node).stream().mapToLong(body -> body.size() + BodyRef.OVERHEAD_BYTES).sum();
    long used =
        node.disk().list().stream()
            .filter(FileNames::isKept)
            .mapToLong(name -> node.disk().size(name) - INDEX_BYTES)
            .sum();
    return 3 * used <= 4 * (needed + slackBytes);
  }

  private static void checkReadable(SimNode node) {
    long covered = node.contents().snapshot().index().value();
    try (KeptEntries.View kept = node.process().keptEntries()) {
      for (BodyRef body : bodies(node)) {
        check(
            body.index() > covered
                || SnapshotFiles.readMessage(kept, body).message().size() == body.size(),
            READABLE,
            () -> node.id() + " has another message as " + body);
      }
    } catch (KeptDamagedException e) {
      throw new InvariantViolation(READABLE, node.id() + ": " + e.getMessage());
    }
  }

  private static List<BodyRef> bodies(SimNode node) {
    List<BodyRef> bodies = new ArrayList<>();
    node.replica()
        .queues()
        .freeze()
        .forEachBody((index, position, size) -> bodies.add(new BodyRef(index, position, size)));
    return bodies;
  }
}
