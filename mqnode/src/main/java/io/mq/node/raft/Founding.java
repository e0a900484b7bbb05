package io.mq.node.raft;

import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.Optional;

/**
 * The identity of a cluster's history. The cluster id cannot serve as one, because it comes from a
 * file that outlives the disks. Raft takes two entries with the same index and term for equal,
 * which holds only within one founding.
 *
 * <p>A field is 0 while it is unknown: in a node that joins, until it follows a leader, and for
 * good in a cluster that an earlier release founded.
 *
 * @param id a random number in the first entry of the log, known once that entry is committed
 * @param data the digest of the backup with which the cluster starts, or {@link #NO_BACKUP}
 * @param voters the first voters; see {@link #bits}
 */
public record Founding(long id, long data, long voters) {

  /** The data of a cluster that starts empty. */
  public static final long NO_BACKUP = 1;

  /** The founding of a directory that knows nothing of it. */
  public static final Founding UNKNOWN = new Founding(0, 0, 0);

  /**
   * What a node says of its place in a founding.
   *
   * @param hasEntries whether its log has, or had, an entry from a leader
   * @param hasFirstMembers whether its members are still the first voters
   */
  public record Claim(Founding founding, boolean hasEntries, boolean hasFirstMembers) {

    /** Returns the claim of a node with these members. */
    public static Claim of(Founding founding, boolean hasEntries, Configuration members) {
      return new Claim(founding, hasEntries, bits(members.members()) == founding.voters());
    }
  }

  /** Returns the founding of a new directory. A node without first voters joins another's. */
  public static Founding of(Configuration initial, long data) {
    return initial.voters().isEmpty() ? UNKNOWN : new Founding(0, data, bits(initial.voters()));
  }

  /** Returns one bit for each node. Numbers that differ by 64 share one. */
  private static long bits(Collection<NodeId> nodes) {
    long bits = 0;
    for (NodeId node : nodes) {
      bits |= bit(node);
    }
    return bits;
  }

  private static long bit(NodeId node) {
    return 1L << (node.number() % Long.SIZE);
  }

  /** Returns this founding with what a leader knows of it. */
  Founding following(Founding leader) {
    return new Founding(
        id == 0 ? leader.id : id,
        data == 0 ? leader.data : data,
        leader.voters == 0 ? voters : leader.voters);
  }

  Founding withId(long committed) {
    return new Founding(committed, data, voters);
  }

  /** Returns true if both ids are known, and differ. */
  public boolean isOtherThan(Founding other) {
    return differ(id, other.id);
  }

  private static boolean differ(long one, long other) {
    return one != 0 && other != 0 && one != other;
  }

  /** Returns why two nodes must not count for each other. Both arrive at the same sentence. */
  public static Optional<String> conflict(NodeId a, Claim ofA, NodeId b, Claim ofB) {
    if (a.number() > b.number()) {
      return conflict(b, ofB, a, ofA);
    }
    if (differ(ofA.founding.data, ofB.founding.data)) {
      return Optional.of(
          (a + " starts from " + ofA.founding.describeData())
              + (" and " + b + " from " + ofB.founding.describeData())
              + "; give the node that is wrong an empty data directory and the same --restore as"
              + " the others");
    }
    if (ofA.founding.isOtherThan(ofB.founding)) {
      return Optional.of(
          (a + " and " + b + " belong to two clusters that were founded under one name, ")
              + (ofA.founding.describeId() + " and " + ofB.founding.describeId())
              + "; stop the later one, and save its messages with mqnode backup");
    }
    return newcomerConflict(a, ofA, b, ofB).or(() -> newcomerConflict(b, ofB, a, ofA));
  }

  /** The log replaces neither the first snapshot nor the first members of a node that has none. */
  private static Optional<String> newcomerConflict(
      NodeId node, Claim claim, NodeId peer, Claim ofPeer) {
    if (claim.hasEntries) {
      return Optional.empty();
    }
    Founding own = claim.founding;
    if (ofPeer.hasEntries && ofPeer.founding.data == 0 && differ(own.data, NO_BACKUP)) {
      return Optional.of(
          (node + " starts from " + own.describeData() + ", and the cluster of " + peer)
              + (" has no record of its own start; give " + node)
              + " an empty data directory, and start it without --restore");
    }
    boolean isFounder = !ofPeer.hasEntries || (ofPeer.founding.voters & bit(node)) != 0;
    if (isFounder && ofPeer.hasFirstMembers && differ(own.voters, ofPeer.founding.voters)) {
      return Optional.of(
          (node + " and " + peer + " were first started with different lists of nodes;")
              + " correct the configuration file that is wrong, and give its node an empty data"
              + " directory");
    }
    return Optional.empty();
  }

  /** Returns the id in hexadecimal. */
  public String describeId() {
    return Long.toHexString(id);
  }

  private String describeData() {
    return data == NO_BACKUP ? "empty queues" : "backup " + Long.toHexString(data);
  }
}
