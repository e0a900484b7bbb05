package io.mq.ctl.search.model;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.os.disk.DiskError;
import io.mq.shared.json.JsonText;
import java.util.Optional;

/**
 * Identifies an attempt in all calls and all shards of a search, and from one release to the next.
 *
 * @param error present if its outage has several errors of the disk, and this is not the first
 * @param isSeries whether it strikes its point many times in a row
 * @param pass 1 for the first form of the attempt; later forms are harsher or longer
 */
public record AttemptId(Place place, Optional<DiskError> error, boolean isSeries, int pass)
    implements JsonText, Comparable<AttemptId> {

  private static final String LATER = "|2";
  private static final String SERIES = "|pool";

  /** Returns the first attempt at a place. */
  public static AttemptId of(Place place) {
    return new AttemptId(place, Optional.empty(), false, 1);
  }

  /** Returns the first attempt of an outage at a point. */
  public static AttemptId of(PointId point, Outage outage) {
    return of(new Place.AtPoint(point, outage));
  }

  public AttemptId inPass(int other) {
    return new AttemptId(place, error, isSeries, other);
  }

  public AttemptId asSeries() {
    return new AttemptId(place, error, true, pass);
  }

  /** Returns true unless it {@link #follows} another attempt. */
  public boolean isFirst() {
    return pass == 1 && !isSeries;
  }

  /** Returns the attempt that must pass before this one is worth a run. */
  public Optional<AttemptId> follows() {
    return isFirst() ? Optional.empty() : Optional.of(new AttemptId(place, error, false, 1));
  }

  public Optional<PointId> point() {
    return place instanceof Place.AtPoint it ? Optional.of(it.point()) : Optional.empty();
  }

  /** Reads a text such as {@code db:sync wal after write|disk-fail|SYNC_KEEPS_BYTES|2}. */
  public static AttemptId parse(String text) {
    String rest = text;
    int pass = 1;
    for (; rest.endsWith(LATER); pass++) {
      rest = without(LATER, rest);
    }
    boolean isSeries = rest.endsWith(SERIES);
    rest = isSeries ? without(SERIES, rest) : rest;
    for (DiskError error : DiskError.values()) {
      if (rest.endsWith("|" + error)) {
        Place place = Place.parse(without("|" + error, rest));
        return new AttemptId(place, Optional.of(error), isSeries, pass);
      }
    }
    return new AttemptId(Place.parse(rest), Optional.empty(), isSeries, pass);
  }

  private static String without(String suffix, String text) {
    return text.substring(0, text.length() - suffix.length());
  }

  @Override
  public int compareTo(AttemptId other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return place
        + error.map(it -> "|" + it).orElse("")
        + (isSeries ? SERIES : "")
        + LATER.repeat(pass - 1);
  }
}
