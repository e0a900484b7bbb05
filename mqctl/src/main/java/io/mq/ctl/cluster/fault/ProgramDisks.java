package io.mq.ctl.cluster.fault;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Note;
import io.mq.ctl.cluster.events.ClusterEvent.Request;
import io.mq.ctl.cluster.events.ClusterEvent.Unconfirmed;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.ExitFile;
import io.mq.ctl.cluster.host.SupervisorClient;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.DataFolder;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.FileDamage;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/** The disks of a cluster that runs another program. */
public final class ProgramDisks extends Disks {

  /** Marks a node whose files were damaged. */
  private static final String DAMAGED = "damaged";

  private final Cluster cluster;
  private final ClusterState state;

  /** Returns the disks of a cluster that runs another program. */
  public ProgramDisks(Cluster cluster) {
    this.cluster = cluster;
    this.state = cluster.state();
  }

  @Override
  protected List<NodeId> nodes() {
    return state.nodeIds();
  }

  @Override
  protected String nameOf(NodeId node) {
    return cluster.nameOf(node);
  }

  @Override
  protected boolean isSupervised() {
    return state.disks().isSupervised();
  }

  @Override
  protected Optional<PowerLoss> losePowerOf(NodeId node, OptionalLong seed, Tells tells) {
    Optional<String> refusal = Containers.of(state, node).flatMap(Container::diskRefusal);
    if (refusal.isPresent()) {
      throw ClusterException.usage(refusal.get() + ".");
    }
    boolean isAlive = cluster.host().isAlive(cluster.state().node(node));
    if (isAlive) {
      new ExitFile(cluster.folder(), node).delete();
      cluster.actions().record(Verb.POWER_LOSS, List.of(node));
    }
    try {
      return SupervisorClient.losePower(state, node, seed, tells.hosts(state));
    } catch (ClusterException e) {
      if (isAlive) {
        cluster.actions().record(new Unconfirmed(node, Request.POWER_LOSS));
      }
      throw e;
    }
  }

  @Override
  public Optional<Path> folderOf(NodeId node) {
    return Optional.of(cluster.folder().dataFolder(node));
  }

  @Override
  protected void syncOf(NodeId node) {
    SupervisorClient.sync(state, node);
  }

  @Override
  protected DiskRecord recordOf(NodeId node, long sinceMillis) {
    DiskRecord record = SupervisorClient.record(state, node, sinceMillis);
    if (Containers.of(state, node)
        .filter(each ->
            each.data() == Container.Data.NONE
                || each.data() == Container.Data.UNKNOWN_AND_LEFT_ALONE)
        .isPresent()) {
      return record.withoutOutsideFiles();
    }
    if (record.losses().isEmpty()
        || !record.losses().stream().allMatch(PowerLoss::droppedNothing)
        || !Containers.hasUnusedVolumes(cluster.folder(), state, node)) {
      return record;
    }
    return record.withUnmodelled(
        ("%s wrote nothing to its volumes; name the folder of its data in x-mq.data.%1$s, or write"
                + " [] there if it has none")
            .formatted(Containers.of(state, node).orElseThrow().service()));
  }

  @Override
  protected boolean isDamaged(NodeId node) {
    return Files.exists(mark(node));
  }

  private Path mark(NodeId node) {
    return cluster.folder().nodeFolder(node).resolve(DAMAGED);
  }

  /** Holds the lock of the cluster, so that no other command starts a node meanwhile. */
  @Override
  public Map<NodeId, String> damage(
      Collection<NodeId> nodes, FileDamage damage, RandomGenerator random) {
    if (state.description().find(Fields.DAMAGE).isEmpty()) {
      throw ClusterException.usage(
          damage
              + " needs a cluster file with the fields command and damage, such as"
              + " damage: \"**/*.wal\".");
    }
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      return super.damage(nodes, damage, random);
    }
  }

  @Override
  protected void requireStopped(NodeId node, FileDamage damage) {
    if (cluster.host().isAlive(cluster.state().node(node))) {
      throw ClusterException.usage(
          "%s damages only stopped nodes; run mqctl kill %s first."
              .formatted(damage, nameOf(node)));
    }
  }

  @Override
  protected Optional<String> damageOf(NodeId node, FileDamage damage, RandomGenerator random)
      throws IOException {
    Optional<String> what =
        damage.apply(
            cluster.folder().dataFolder(node),
            state.description().get(Fields.DAMAGE),
            new DataFolder(cluster.folder(), state, node).madeByCluster(nameOf(node)),
            random);
    if (what.isPresent()) {
      ClusterFolder.writePrivately(mark(node), what.get() + "\n");
      String text = "fault add " + damage + " " + node;
      cluster.actions().record(new Note(ClusterEvent.Type.ACTION, Optional.of(node), text));
    }
    return what;
  }

  @Override
  protected String noFiles() {
    return "no file with data matches damage: \"%s\"; the pattern is relative to the data folder, and files that were there before the cluster are spared."
        .formatted(state.description().get(Fields.DAMAGE));
  }
}
