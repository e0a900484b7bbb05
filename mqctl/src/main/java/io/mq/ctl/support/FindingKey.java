package io.mq.ctl.support;

import java.util.List;

/**
 * Identifies a finding or a doubt for {@link AcceptedFindings}. Its texts must be the same in each
 * run and on each machine, and should not quote mqctl's own sentences, which a release may change.
 *
 * @param place where it shows, such as the cell {@code redis:failover} or the file {@code
 *     orders.db}
 * @param failures everything that was wrong there, in one line each; at least one
 */
public record FindingKey(String place, List<String> failures) {

  /** Turns stars into {@code #}, since they would be wildcards in an entry. */
  public FindingKey {
    place = place.strip();
    failures = failures.stream().map(it -> oneLine(it).replaceAll("[*]+", "#")).distinct().toList();
    if (place.isEmpty() || failures.isEmpty() || failures.contains("")) {
      throw new IllegalArgumentException("a finding at \"" + place + "\" with " + failures);
    }
  }

  static String oneLine(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Z}]+", " ").strip();
  }
}
