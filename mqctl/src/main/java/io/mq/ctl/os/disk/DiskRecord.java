package io.mq.ctl.os.disk;

import io.mq.shared.fault.Effect;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a supervisor has seen and done, oldest first.
 *
 * @param hits how many calls each kind of fault has affected, at any time
 * @param unmodelled why a power loss could not drop all that a real one might
 */
public record DiskRecord(
    List<Syncs> syncs,
    List<PowerLoss> losses,
    List<Hits> hits,
    List<String> unmodelled,
    List<Trail> trails) {

  /** The length of the periods in which syncs are counted. */
  public static final long PERIOD_MILLIS = 100;

  /** The number of syncs in the period that begins at a time since the epoch. */
  public record Syncs(long atMillis, int count) {}

  /** The number of calls that an effect, such as {@code slow-force}, has affected. */
  public record Hits(String effect, long calls) {}

  /**
   * The last calls on the data folder, before a trap sprang, a call failed, or the program ended.
   *
   * @param point the name of the trap's point, or empty
   * @param error how the last of the calls has failed, if it has
   */
  public record Trail(long atMillis, String point, List<String> calls, Optional<DiskError> error) {
    /** Returns true if it was noted because the program ended. */
    public boolean isOfEnd() {
      return point.isEmpty() && error.isEmpty();
    }
  }

  /** Returns a copy with one more reason in {@link #unmodelled}. */
  public DiskRecord withUnmodelled(String reason) {
    return new DiskRecord(
        syncs,
        losses,
        hits,
        Stream.concat(unmodelled.stream(), Stream.of(reason)).toList(),
        trails);
  }

  /** Returns a copy for a node that has no data, so that no file outside its folder matters. */
  public DiskRecord withoutOutsideFiles() {
    return new DiskRecord(
        syncs,
        losses,
        hits,
        unmodelled.stream().filter(each -> !OutsideFiles.isDoubt(each)).toList(),
        trails);
  }

  /** Returns the number of calls that an effect has affected. */
  public long hits(Effect.Type effect) {
    return hits.stream()
        .filter(each -> each.effect().equals(effect.toString()))
        .mapToLong(Hits::calls)
        .sum();
  }
}
