package io.mq.ctl.search.model;

import java.util.List;

/**
 * What the user has asked for, apart from the time. The loop plans without knowing how much there
 * is, so its verdict does not depend on how the time is cut into calls.
 *
 * @param outageMillis how long each outage lasts; 0 to fit it to the tests
 * @param longMillis how long the long outages last
 * @param confirmations on how many new clusters each finding is tried
 * @param backWithinMillis the limit for coming back; 0 for a template, which has none
 * @param patientMillis that limit after an outage that sound clients are slow to get over
 * @param isDeep whether the files of dependencies are tried too
 */
public record Options(
    Selection selection,
    long outageMillis,
    long longMillis,
    int confirmations,
    long backWithinMillis,
    long patientMillis,
    boolean isDeep,
    Shard shard) {

  /** Creates those of a whole search. */
  public Options(
      Selection selection,
      long outageMillis,
      long longMillis,
      int confirmations,
      long backWithinMillis,
      long patientMillis,
      boolean isDeep) {
    this(
        selection,
        outageMillis,
        longMillis,
        confirmations,
        backWithinMillis,
        patientMillis,
        isDeep,
        Shard.WHOLE);
  }

  /** Returns the same for one shard. */
  public Options in(Shard other) {
    return new Options(
        selection,
        outageMillis,
        longMillis,
        confirmations,
        backWithinMillis,
        patientMillis,
        isDeep,
        other);
  }

  /** Returns the limit for coming back in a run, which may have been shortened. */
  public long limitMillis(Task.Script script) {
    return script.limitMillis() > 0 ? script.limitMillis() : limitMillis(script.moves());
  }

  /** Returns the limit for coming back from some moves. */
  public long limitMillis(List<Move> moves) {
    return moves.stream().anyMatch(Move::isSlowToEnd) ? patientMillis : backWithinMillis;
  }
}
