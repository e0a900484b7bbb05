package io.mq.node.sim.operator;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftCore;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.SimProcess;
import io.mq.node.sim.plan.FaultKind;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * What a careless operator does to a cluster on servers, and the accidents that come on top. It
 * stays within what mq promises to survive: most voters keep a whole disk, mounted or not, and a
 * disk from the past is used only where a peer can tell it from the right one.
 */
final class OperatorActions {

  private static final long LONGEST_MILLIS = 3_000;

  private enum Action {
    GROW,
    SHRINK,
    MISCONFIGURE,
    EMPTY_DISK,
    UNMOUNT,
    UNMOUNT_MANY,
    SWAP_DISKS,
    COPY_DISK,
    MOUNT_OLD_COPY,
    REVERT_AT_THE_WORST_MOMENT,
    MOUNT_EARLIER_DISK,
    CRASH,
    PARTITION,
    BACK_UP,
    INSTALL_BOOT_SCRIPTS,
    BOOT_WITHOUT_DISKS
  }

  private final Site site;
  private final ServerCluster cluster;
  private final RandomGenerator random;
  private final Map<NodeId, Volume> earlierDisks;
  private final Map<NodeId, Volume> copies = new TreeMap<>();

  /** Each operator has some of the bad habits, so that they come often enough to add up. */
  private final List<Action> habits = new ArrayList<>(List.of(Action.UNMOUNT));

  private Optional<Volume> fromThePast = Optional.empty();
  private boolean isStopped;

  /**
   * Creates an operator.
   *
   * @param earlierDisks those of the cluster that ran under this name before
   */
  OperatorActions(Site site, ServerCluster cluster, Map<NodeId, Volume> earlierDisks) {
    this.site = site;
    this.cluster = cluster;
    this.earlierDisks = earlierDisks;
    this.random = site.seeds.of("actions");
    for (Action action : Action.values()) {
      if (random.nextInt(3) != 0) {
        habits.add(action);
      }
    }
    if (random.nextBoolean()) {
      misconfigure(any());
    }
  }

  /** Starts nothing more, and ends the partition. */
  void stop() {
    isStopped = true;
    site.partition(List.of());
    cluster.servers.forEach(server -> server.hasBootScript = false);
  }

  /** Does one thing, or nothing if that would go beyond the promises now. */
  void act() {
    Action action = habits.get(random.nextInt(habits.size()));
    Server victim = any();
    boolean isDone =
        switch (action) {
          case GROW -> !isPastMounted() && (hasId() || !hasBootScripts()) && cluster.grow();
          case SHRINK -> cluster.shrink(victim);
          case MISCONFIGURE -> misconfigure(victim);
          case EMPTY_DISK -> empty(victim);
          case UNMOUNT -> mountForAWhile(victim, victim.bare);
          case UNMOUNT_MANY -> unmountMany();
          case SWAP_DISKS -> swap(victim, any());
          case COPY_DISK -> copy(victim);
          case MOUNT_OLD_COPY -> mountOldCopy(victim);
          case REVERT_AT_THE_WORST_MOMENT -> revertAtTheWorstMoment();
          case MOUNT_EARLIER_DISK -> mountFromThePast(victim, earlierDisks.get(victim.id()));
          case CRASH -> crash(victim);
          case PARTITION -> partition(someServers());
          case BACK_UP -> backUp();
          case INSTALL_BOOT_SCRIPTS -> installBootScripts();
          case BOOT_WITHOUT_DISKS -> bootWithoutDisks();
        };
    if (isDone) {
      site.counters.fault(FaultKind.OPERATOR);
      site.trace("op", () -> "did " + action + " at " + victim.id());
    }
  }

  private Server any() {
    return cluster.servers.get(random.nextInt(cluster.servers.size()));
  }

  /** Sets up a server with another backup, none, or another list of nodes, for a while. */
  private boolean misconfigure(Server victim) {
    if (cluster.isOrdered() || cluster.servers.size() == 1) {
      return false;
    }
    ServerFiles right = cluster.files;
    ServerFiles wrong =
        switch (random.nextInt(3)) {
          case 0 -> new ServerFiles(right.initial(), otherBackup(right.backup()));
          case 1 ->
              new ServerFiles(right.initial(), right.backup().isEmpty() ? List.of("x") : List.of());
          default -> new ServerFiles(ServerCluster.members(victim.id().number()), right.backup());
        };
    cluster.setUp(victim, wrong);
    later(() -> {
      if (!cluster.isOrdered()) {
        cluster.setUp(victim, right);
      }
    });
    return true;
  }

  /** It has as many messages, so that Raft takes the two for the same. */
  private static List<String> otherBackup(List<String> backup) {
    return backup.isEmpty() ? List.of("x") : backup.stream().map(it -> "other " + it).toList();
  }

  private boolean empty(Server victim) {
    if (!victim.hasOwnDisk()) {
      return false;
    }
    if (site.invariants.isFounded() || victim.own.hasJoined) {
      Optional<Configuration> members = cluster.leader().map(it -> it.core().configuration());
      if (members.filter(now -> cluster.survives(now.voters(), victim)).isEmpty()) {
        return false;
      }
      victim.isLost = true;
    }
    copies.remove(victim.id());
    cluster.setUp(victim, victim.files);
    return true;
  }

  private boolean unmountMany() {
    boolean any = false;
    for (Server server : cluster.servers) {
      any |= random.nextInt(4) != 0 && mountForAWhile(server, server.bare);
    }
    return any;
  }

  private boolean swap(Server one, Server other) {
    boolean areInUse = one.hasOwnDisk() && other.hasOwnDisk() && one.isUp() && other.isUp();
    return areInUse
        && !one.equals(other)
        && mountForAWhile(one, other.own)
        && mountForAWhile(other, one.own);
  }

  private boolean copy(Server victim) {
    if (!victim.hasOwnDisk() || !victim.own.hasJoined) {
      return false;
    }
    victim.mount(victim.own);
    copies.put(victim.id(), victim.own.copy());
    return true;
  }

  private boolean mountOldCopy(Server victim) {
    Volume copy = copies.get(victim.id());
    return copy != null
        && cluster.servers.stream()
            .allMatch(other ->
                other.equals(victim)
                    || site.admissions.tellsApart(other.own.disk, victim.id(), copy.disk))
        && mountFromThePast(victim, copy.copy());
  }

  /**
   * Cuts off as many voters as can be spared, so that they miss messages. Then joins them with a
   * node that has those messages, but on a copy of its disk that lacks them.
   */
  private boolean revertAtTheWorstMoment() {
    Optional<RaftCore> leader = cluster.leader().map(SimProcess::core);
    List<NodeId> followers = new ArrayList<>();
    leader.ifPresent(core -> followers.addAll(core.configuration().voters()));
    leader.flatMap(RaftCore::leader).ifPresent(followers::remove);
    if (followers.size() < 2 || !copy(cluster.server(followers.getLast()))) {
      return false;
    }
    Server victim = cluster.server(followers.getLast());
    List<NodeId> side = new ArrayList<>(followers.subList(0, followers.size() / 2));
    site.scheduler.after(700 * Scheduler.MILLIS, () -> partition(side));
    site.scheduler.after(
        900 * Scheduler.MILLIS,
        () -> {
          if (!isStopped && mountOldCopy(victim)) {
            side.add(victim.id());
            partition(side);
          }
        });
    return true;
  }

  /** A majority of disks from the past is a whole cluster, which nobody can tell from the right. */
  private boolean mountFromThePast(Server victim, Volume old) {
    if (old == null || old.voters < 2 || isPastMounted() || !mountForAWhile(victim, old)) {
      return false;
    }
    fromThePast = Optional.of(old);
    if (old.isOfOtherCluster && cluster.isOrdered()) {
      // It tells empty directories that they replace lost ones, and they must believe that.
      cluster.servers.forEach(server -> server.isAmbiguous |= !server.own.hasJoined);
    }
    return true;
  }

  private boolean isPastMounted() {
    return cluster.servers.stream().anyMatch(it -> fromThePast.equals(Optional.of(it.mounted())));
  }

  private boolean mountForAWhile(Server server, Volume wrong) {
    if (!server.hasOwnDisk() || wrong.equals(server.own)) {
      return false;
    }
    server.isAmbiguous |= cluster.isOrdered() && !server.own.hasJoined;
    server.mount(wrong);
    later(() -> {
      if (!server.hasOwnDisk()) {
        site.trace("op", () -> "mounts the disk of " + server.id());
        mountOwn(server);
      }
    });
    return true;
  }

  /** Gives a server its disk back, and so the one that has got it in a swap. */
  void mountOwn(Server server) {
    server.mount(server.own);
    for (Server other : cluster.servers) {
      if (!other.equals(server) && other.mounted().equals(server.own)) {
        other.mount(other.own);
      }
    }
  }

  /** Backs up the right disks, often along with any others that lie around. */
  private boolean backUp() {
    if (!site.invariants.isFounded()) {
      return false;
    }
    List<Volume> strays = new ArrayList<>(earlierDisks.values());
    for (Server server : cluster.servers) {
      if (!server.hasOwnDisk() && server.mounted().isOfOrderedCluster) {
        strays.add(server.mounted());
      }
    }
    strays.removeIf(_ -> random.nextBoolean());
    OfflineBackups.take(site, cluster, strays);
    return true;
  }

  /** The nodes of earlier releases do not stop a second founding, so these must be gone. */
  private boolean installBootScripts() {
    if (!site.invariants.isFounded()
        || !cluster.founders().stream().allMatch(it -> it.own.hasJoined || it.isLost)
        || !cluster.servers.stream().allMatch(it -> it.release.runsBesideCurrent())
        || !cluster.servers.stream().allMatch(this::wouldNoticeSecondFounding)) {
      return false;
    }
    cluster.servers.forEach(server -> server.hasBootScript = true);
    return true;
  }

  private boolean hasBootScripts() {
    return cluster.servers.getFirst().hasBootScript;
  }

  private boolean hasId() {
    return cluster.leader().filter(it -> it.data().peers().founding().id() != 0).isPresent();
  }

  /** A node without an id tells a second founding only by the disks that it has met before. */
  private boolean wouldNoticeSecondFounding(Server server) {
    Volume own = server.own;
    return own.hasId
        || (!own.hasJoined && hasId())
        || cluster.founders().stream()
            .allMatch(
                it -> it.equals(server) || site.admissions.knows(own.disk, it.id(), it.own.disk));
  }

  /** The founders boot first after a power cut, without their disks, and then meet the others. */
  private boolean bootWithoutDisks() {
    List<Server> founders = cluster.founders();
    if (!founders.stream().allMatch(Server::hasOwnDisk) || !installBootScripts()) {
      return false;
    }
    site.partition(founders.stream().map(it -> it.id()).toList());
    site.scheduler.after(1_200 * Scheduler.MILLIS, () -> site.partition(List.of()));
    for (Server server : founders) {
      Volume bare = server.blank();
      server.mount(bare);
      site.scheduler.after(
          LONGEST_MILLIS * Scheduler.MILLIS,
          () -> {
            if (server.mounted().equals(bare) && !server.hasOwnDisk()) {
              mountOwn(server);
            }
          });
    }
    return true;
  }

  private boolean crash(Server victim) {
    if (random.nextBoolean()) {
      victim.mounted().disk.losePowerAfter(random.nextInt(12));
    } else {
      victim.exited(random.nextBoolean(), "crashed");
    }
    return true;
  }

  private List<NodeId> someServers() {
    return cluster.servers.stream().filter(_ -> random.nextBoolean()).map(it -> it.id()).toList();
  }

  private boolean partition(List<NodeId> side) {
    if (!isStopped) {
      site.partition(side);
      later(() -> site.partition(List.of()));
    }
    return !isStopped;
  }

  private void later(Runnable undo) {
    site.within(LONGEST_MILLIS, random, undo);
  }
}
