package io.mq.ctl.search.order;

import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.Layout;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Divides the time among the kinds of work: the one that is furthest behind its weight goes next.
 */
final class Shares {

  /**
   * The next job of one kind of work.
   *
   * @param millis how long it is likely to take
   */
  record Offer(Share share, long millis, Supplier<Lanes.Demand> demand) {}

  private final Lanes lanes;
  private final Layout layout;
  private final Map<String, Long> spentMillis;

  Shares(Map<String, Long> saved, Lanes lanes, Layout layout) {
    this.lanes = lanes;
    this.layout = layout;
    spentMillis = new TreeMap<>(saved);
  }

  Map<String, Long> saved() {
    return new TreeMap<>(spentMillis);
  }

  /**
   * Counts the job that each is about to get. Otherwise each kind that has had no time yet would go
   * first, however light it is, and jobs of minutes would keep the weighty kinds waiting.
   */
  Optional<Offer> choose(List<Offer> offers) {
    return offers.stream().min(Comparator.comparingLong(this::due).thenComparing(Offer::share));
  }

  private long due(Offer offer) {
    long millis = spentMillis.getOrDefault(offer.share().name(), 0L) + offer.millis();
    millis +=
        lanes
            .running()
            .filter(it -> it.share() == offer.share())
            .mapToLong(Lanes.Work::millis)
            .sum();
    return millis / offer.share().weight(layout);
  }

  void charge(Share share, long millis) {
    spentMillis.merge(share.name(), millis, Long::sum);
  }
}
