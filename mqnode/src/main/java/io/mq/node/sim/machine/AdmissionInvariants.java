package io.mq.node.sim.machine;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.replica.identity.DirectoryId;
import io.mq.node.replica.identity.Greeting;
import io.mq.node.replica.identity.KnownPeers;
import io.mq.node.replica.identity.Origin;
import io.mq.node.storage.FileNames;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the greetings and admissions of nodes against the disks that they really run on (lesson
 * 26). Several safeguards keep a wrong disk from doing harm, so the loss of one would not show in
 * lost messages.
 */
public final class AdmissionInvariants {

  /** A node with less free space does not record the starts of its peers. */
  private static final long ROOM_BYTES = 64 << 10;

  /** An admitted member's disk, and the latest start that the member has reported. */
  private record Admitted(SimDisk disk, DirectoryId.Sighting seen) {
    boolean excludes(DirectoryId other) {
      DirectoryId.Start last = other.sighting().start();
      return other.id() != seen.id()
          || (last.series() == seen.start().series() && last.number() < seen.start().number());
    }
  }

  private final Map<SimDisk, Map<NodeId, Admitted>> admitted = new LinkedHashMap<>();
  private final Set<SimDisk> refused = new LinkedHashSet<>();

  void refused(SimDisk disk) {
    refused.add(disk);
  }

  void started(NodeId node, SimDisk disk) {
    check(!refused.contains(disk), "a refused node stays refused (lesson 26)", node::toString);
  }

  /** Checks a node that has joined when it sends its first message. */
  void counts(SimProcess node) {
    check(
        node.disk().wasHarmed() || durablePeers(node).hasJoined(),
        "a node records that it has joined before it counts",
        node.id()::toString);
  }

  /** Checks that a power loss cannot take back what a node tells a peer. */
  void greets(SimProcess node, NodeId peer, String text) {
    if (node.disk().wasHarmed()) {
      return;
    }
    Greeting said = Greeting.decode(text).orElseThrow();
    Greeting.Status status = said.status();
    KnownPeers durable = durablePeers(node);
    check(
        said.directory().equals(durable.directory(node.data().origin()))
            && said.testimony().map(Greeting.Testimony::sighting).equals(durable.sighting(peer))
            && status.hasJoined() == durable.hasJoined()
            && status.claim().founding().equals(durable.founding()),
        "a greeting says only what is durable",
        () -> node.id() + " tells " + peer + ": " + text);
    // A peer that recorded the start of an old copy would take the right disk for a stranger.
    check(
        node.mayHaveTakenPart() || said.directory().sighting().start().nonce() != status.start(),
        "a start leaves no trace until the node takes part",
        node.id()::toString);
  }

  private static KnownPeers durablePeers(SimProcess node) {
    try {
      return KnownPeers.open(node.disk().forcedPart(FileNames.PEERS));
    } catch (IOException e) {
      throw new IllegalStateException("a disk without faults has failed", e);
    }
  }

  /** Checks a node that has no objection to the greeting of a peer. */
  void admits(SimProcess node, SimProcess peer, String text) {
    Greeting said = Greeting.decode(text).orElseThrow();
    check(
        knows(node.disk(), peer.id(), peer.disk())
            || !tellsApart(node.disk(), peer.id(), said.directory()),
        "a member is admitted only with the disk with which it joined (lesson 26)",
        () -> node.id() + " admits " + peer.id() + " with another disk, or an old copy");
    long own = node.data().origin().incarnation();
    boolean disowns = said.testimony().filter(it -> it.sighting().id() != own).isPresent();
    if (!said.status().hasJoined() || disowns) {
      return;
    }
    check(
        node.disk().wasHarmed() || durablePeers(node).sighting(peer.id()).isPresent(),
        "a member is recorded before it is admitted",
        () -> node.id() + " admits " + peer.id());
    Map<NodeId, Admitted> known = admitted.computeIfAbsent(node.disk(), _ -> new TreeMap<>());
    Admitted before = known.get(peer.id());
    if (before == null
        || (!before.excludes(said.directory()) && node.disk().usableBytes() >= ROOM_BYTES)) {
      known.put(peer.id(), new Admitted(peer.disk(), said.directory().sighting()));
    }
  }

  private Optional<Admitted> memory(SimDisk disk, NodeId peer) {
    return Optional.ofNullable(admitted.get(disk)).map(known -> known.get(peer));
  }

  /** Returns true if the node on a disk has admitted a peer that had joined with {@code its}. */
  public boolean knows(SimDisk disk, NodeId peer, SimDisk its) {
    return memory(disk, peer).filter(known -> known.disk.equals(its)).isPresent();
  }

  /** Returns true if the node on a disk has seen enough of a peer to tell that a copy is old. */
  public boolean tellsApart(SimDisk disk, NodeId peer, SimDisk copy) {
    try {
      Optional<Origin> origin = Origin.read(copy);
      return origin.isPresent()
          && tellsApart(disk, peer, KnownPeers.open(copy).directory(origin.get()));
    } catch (IOException e) {
      throw new IllegalStateException("a disk without faults has failed", e);
    }
  }

  private boolean tellsApart(SimDisk disk, NodeId peer, DirectoryId other) {
    return !disk.wasHarmed() && memory(disk, peer).filter(it -> it.excludes(other)).isPresent();
  }
}
