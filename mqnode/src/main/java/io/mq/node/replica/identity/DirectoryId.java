package io.mq.node.replica.identity;

import java.util.ArrayList;
import java.util.List;

/**
 * What tells a node's data directory from any other, and from an old copy of itself. Immutable.
 *
 * @param id random; drawn when the directory is created
 * @param starts the latest starts on this directory, the oldest first; empty if they are not known,
 *     as in a directory of an earlier release
 */
public record DirectoryId(long id, List<Start> starts) {

  /** How many starts a directory remembers. */
  public static final int MAX_STARTS = 32;

  /**
   * One start of a node. A copy that is started draws other nonces than its original did.
   *
   * @param series the nonce of the first recorded start. An earlier release drops the record, so
   *     that a directory may begin another series; starts of two series cannot be compared
   * @param number counts the starts of a series from 1
   * @param nonce random
   */
  public record Start(long series, long number, long nonce) {

    /** Stands for a start that is not known. */
    public static final Start UNKNOWN = new Start(0, 0, 0);
  }

  /**
   * What a node remembers of a peer's directory.
   *
   * @param id the directory with which the peer was first seen
   * @param start the latest start in which it was seen
   */
  public record Sighting(long id, Start start) {}

  /** Copies the list. */
  public DirectoryId {
    starts = List.copyOf(starts);
  }

  /** Returns this directory after one more start. */
  public DirectoryId started(long nonce) {
    Start last = sighting().start();
    List<Start> next = new ArrayList<>(starts);
    next.add(new Start(starts.isEmpty() ? nonce : last.series(), last.number() + 1, nonce));
    return new DirectoryId(id, next.subList(Math.max(0, next.size() - MAX_STARTS), next.size()));
  }

  /** Returns what a peer that meets this directory now remembers of it. */
  public Sighting sighting() {
    return new Sighting(id, starts.isEmpty() ? Start.UNKNOWN : starts.getLast());
  }

  /** Returns false if this is another directory than the one seen, or a copy from before then. */
  public boolean continues(Sighting seen) {
    Start start = seen.start();
    return id == seen.id()
        && (starts.isEmpty()
            || start.series() != starts.getFirst().series()
            || start.number() < starts.getFirst().number()
            || starts.contains(start));
  }
}
