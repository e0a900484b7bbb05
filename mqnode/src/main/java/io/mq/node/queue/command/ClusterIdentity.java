package io.mq.node.queue.command;

/**
 * What tells the sessions and receipts of a cluster from those of another. Clients outlive a
 * cluster, and its successor at the same address counts log entries and messages from the same
 * numbers again.
 *
 * @param id the id of the founding; 0 until the cluster has one
 * @param isSuccessor true if the cluster was restored from a backup and has had this identity from
 *     its first request on. A receipt without a tag is then one of its predecessor
 */
public record ClusterIdentity(long id, boolean isSuccessor) {

  /** The identity of a cluster that some member still keeps at an older format. */
  public static final ClusterIdentity NONE = new ClusterIdentity(0, false);

  /** Above every log index, so that no session of a cluster without an identity has such an id. */
  private static final long LOWEST_SESSION = 1L << 48;

  /** Keeps the ids within 52 bits, which JavaScript reads exactly, and users get encrypted. */
  private static final long SESSION_RANGE = 1L << 51;

  /** Returns the id of the session that the log entry at an index opens. */
  public long session(long index) {
    return id == 0 ? index : LOWEST_SESSION + Math.floorMod(Hashes.of(id), SESSION_RANGE) + index;
  }

  /** Returns true if an entry up to an index can have opened a session, with or without this id. */
  public boolean mayHaveOpened(long session, long lastIndex) {
    return session <= lastIndex || (session > session(0) && session <= session(lastIndex));
  }

  /** Returns the {@link Receipt#tag} of this cluster. */
  public int tag() {
    return id == 0 ? Receipt.NO_TAG : 1 + Math.floorMod(id, Integer.MAX_VALUE);
  }

  /** Returns false if a receipt is known to be from another cluster. */
  public boolean mayHaveIssued(Receipt receipt) {
    return receipt.tag() == Receipt.NO_TAG ? !isSuccessor : receipt.tag() == tag();
  }
}
