package io.mq.node.sim;

import io.mq.node.storage.Identity;
import io.mq.node.storage.KnownPeers;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.Origin;
import io.mq.node.storage.Refusal;
import io.mq.node.storage.SegmentedLog;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A simulated server, whose supervisor starts a node on whatever disk is mounted. */
final class Server implements ServerProcess.Host {

  private static final long RESTART_MILLIS = 400;
  private static final int ORDERS = 6;

  final NodeId id;

  /** The directory that is there when no disk is mounted. */
  final Volume bare;

  ServerFiles files;

  /** What the next process runs. */
  Release release;

  /** Whether a script sends the order to found a cluster to each process that starts. */
  boolean hasBootScript;

  /** The disk that belongs to this server. */
  Volume own;

  /**
   * Whether the cluster may have taken another disk for its own: one was mounted before the node
   * had joined, or has joined in its place. The operator may then have to replace the server.
   */
  boolean isAmbiguous;

  /** Whether the disk with which it joined was emptied. */
  boolean isLost;

  private final Site site;
  private final ServerNetwork network;
  private final RandomGenerator random;
  private Volume mounted;
  private Optional<ServerProcess> process = Optional.empty();
  private boolean isOn = true;
  private boolean isStarting;

  Server(Site site, ServerNetwork network, NodeId id, ServerFiles files, Release release) {
    this.site = site;
    this.network = network;
    this.id = id;
    this.files = files;
    this.release = release;
    this.random = site.random("supervisor", id);
    this.bare = blank();
    this.own = blank();
    this.mounted = own;
    startSoon();
  }

  Volume blank() {
    return new Volume(new SimDisk(random));
  }

  Volume mounted() {
    return mounted;
  }

  boolean hasOwnDisk() {
    return mounted.equals(own);
  }

  /** Returns true if its disk has all that it has promised, and its peers accept it. */
  boolean isWhole() {
    return own.hasJoined && !isLost && !isAmbiguous;
  }

  /** Returns true if the node does not start on its own disk. */
  boolean isRefused() {
    return own.disk.settledFiles().contains(Refusal.FILE);
  }

  Optional<ServerProcess> process() {
    return process;
  }

  /** Stops the node and mounts a disk, on which the supervisor starts it again. */
  void mount(Volume volume) {
    exited(false, "stopped");
    mounted.disk.losePowerAfter(-1);
    mounted = volume;
  }

  void switchOff() {
    isOn = false;
    mount(own);
  }

  private void startSoon() {
    if (isOn && !isStarting) {
      isStarting = true;
      site.within(RESTART_MILLIS, random, this::start);
    }
  }

  private void start() {
    isStarting = false;
    if (!isOn) {
      return;
    }
    Identity identity = new Identity("simulated", id);
    try {
      if (Refusal.read(mounted.disk).isPresent()) {
        site.trace(id, () -> "exits, because it was refused");
        startSoon();
        return;
      }
      if (!SegmentedLog.isCreated(mounted.disk)) {
        files.create(mounted.disk, identity, random);
      }
      ServerProcess started = new ServerProcess(site, identity, mounted, release, this, random);
      process = Optional.of(started);
      site.trace(id, () -> "started: " + started.core().status().describe());
      network.started(id, started);
      if (hasBootScript) {
        runBootScript(started, ORDERS);
      }
    } catch (LogRefusedException e) {
      exited(false, e.getMessage());
    } catch (IOException e) {
      exited(SimNode.isPowerLoss(e), String.valueOf(e.getMessage()));
    }
  }

  /** Repeats the order, because a node takes it only when it has met the other founders. */
  private void runBootScript(ServerProcess node, int orders) {
    node.order();
    if (orders > 1 && node.isAlive()) {
      site.within(RESTART_MILLIS, random, () -> runBootScript(node, orders - 1));
    }
  }

  /** Returns true if this server's disk shows that a copy of a peer's disk is an old one. */
  boolean recognizes(NodeId peer, Volume copy) {
    try {
      SimDisk disk = copy.disk.copy();
      return KnownPeers.open(own.disk.copy())
          .isStranger(peer, KnownPeers.open(disk).storage(Origin.read(disk).orElseThrow()));
    } catch (IOException e) {
      throw new InvariantViolation("crashes do not damage durable data", id + ": " + e);
    }
  }

  @Override
  public void exited(boolean powerLost, String why) {
    site.trace(id, () -> "down: " + why);
    process.ifPresent(ServerProcess::die);
    site.counters().crashes += process.isPresent() ? 1 : 0;
    process = Optional.empty();
    network.stopped(id);
    if (powerLost) {
      mounted.disk.losePower();
    } else {
      mounted.disk.processDied();
    }
    startSoon();
  }

  @Override
  public void joined() {
    mounted.hasJoined = true;
    isAmbiguous |= hasOwnDisk() && mounted.isOfOrderedCluster;
    if (!hasOwnDisk() && !mounted.isOfOtherCluster) {
      isAmbiguous = true;
      own = mounted;
    }
  }

  @Override
  public boolean isInOrderedCluster(NodeId peer) {
    return network.process(peer).filter(it -> it.volume().isOfOrderedCluster).isPresent();
  }

  @Override
  public void greetAgain() {
    network.greetAgain(id);
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    network.send(id, to, message);
  }

  /** Returns the state in a few words. */
  String describe() {
    return process.map(running -> running.core().status().describe()).orElse(id + " down");
  }
}
