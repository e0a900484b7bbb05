package io.mq.node.sim;

import io.mq.node.raft.Bootstrap;
import io.mq.node.raft.Credentials;
import io.mq.node.raft.Founding;
import io.mq.node.raft.Greeting;
import io.mq.node.raft.Input;
import io.mq.node.raft.Storage;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.storage.KnownPeers;
import io.mq.node.storage.Origin;
import io.mq.node.storage.Refusal;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The admission of peers for one machine, with the files and greetings of real nodes. Real links
 * also hang up on a stranger; these do not, so that the core alone must keep the rule.
 */
final class SimAdmission {

  private final Simulation sim;
  private final SimNode node;
  private final RandomGenerator random;

  /** The process of each peer that the current process has greeted. */
  private final Map<NodeId, SimProcess> greeted = new TreeMap<>();

  private Disk disk;
  private KnownPeers peers;
  private Storage storage;

  SimAdmission(Simulation sim, SimNode node) {
    this.sim = sim;
    this.node = node;
    this.random = sim.seeds.of("storage of " + node.id());
  }

  /** Returns true if the nodes of a run have the settings of servers, as in two of three runs. */
  static boolean needsAllFounders(Simulation sim) {
    return sim.seeds.of("founders").nextInt(3) != 0;
  }

  /** Writes the files that come before the log of a new directory. */
  void create(Disk empty) throws IOException {
    Origin origin = new Origin(random.nextLong(), sim.firstMembersAsKnownTo(node.id()));
    origin.create(empty);
    KnownPeers.create(empty, bootstrap(), Founding.of(origin.initial(), Founding.NO_BACKUP));
  }

  private Bootstrap bootstrap() {
    return needsAllFounders(sim) ? Bootstrap.ALL : Bootstrap.MAJORITY;
  }

  /** Records the start of a process. */
  Credentials start(Disk opened, SnapshotStore store) throws IOException {
    Origin origin = Origin.read(opened).orElseThrow(() -> new IOException("the origin is lost"));
    disk = opened;
    peers = KnownPeers.open(opened);
    greeted.clear();
    store.scrubber().watch(origin.on(opened));
    store.scrubber().watch(peers);
    Credentials credentials = peers.start(origin, random.nextLong(), bootstrap());
    storage = credentials.storage();
    return credentials;
  }

  /** Returns the storage of the current or last process. */
  Storage storage() {
    return storage;
  }

  boolean isStranger(NodeId peer, Storage presented) {
    return peers.isStranger(peer, presented);
  }

  /** Returns true if the current or last process has exchanged greetings with this process. */
  boolean hasMet(SimNode peer) {
    return peer.hasStarted() && greeted.get(peer.id()) == peer.process();
  }

  /** Lets two processes dial each other unless they have. Returns true if both still run. */
  boolean connect(SimNode peer) {
    if (node.isUp() && peer.isUp() && !hasMet(peer)) {
      greeted.put(peer.id(), peer.process());
      peer.admission().greeted.put(node.id(), node.process());
      greet(peer);
      peer.admission().greet(node);
      greet(peer);
    }
    return node.isUp() && peer.isUp();
  }

  private void greet(SimNode peer) {
    if (!node.isUp() || !peer.isUp()) {
      return;
    }
    String text = peers.greeting(peer.id(), node.replica().core().status(), false).encode();
    try {
      Input.Met met =
          peer.admission()
              .peers
              .meet(node.id(), Greeting.decode(text).orElseThrow(), peer.replica().core().status())
              .met();
      peer.process().event(() -> peer.replica().met(met));
    } catch (IOException e) {
      peer.failed(e);
    }
  }

  /** Greets after the current step, as a real node does on another thread. */
  private void greetAgain() {
    sim.scheduler.after(0, () -> sim.nodes.stream().filter(this::hasMet).forEach(this::greet));
  }

  /** Stores a decision of the core. Returns why the process must end, if it must. */
  Optional<String> record(ReplicaEvent event) throws IOException {
    if (event instanceof ReplicaEvent.Joined(boolean isFounder)) {
      node.joined();
      peers.joined(isFounder);
      greetAgain();
    } else if (event instanceof ReplicaEvent.Admitted(Founding founding)) {
      peers.admitted(founding);
      greetAgain();
    } else if (event instanceof ReplicaEvent.Refused(String reason)) {
      Refusal.write(disk, reason);
      return Optional.of(reason);
    }
    return Optional.empty();
  }
}
