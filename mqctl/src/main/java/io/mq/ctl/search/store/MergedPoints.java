package io.mq.ctl.search.store;

import io.mq.ctl.os.point.MessageName;
import io.mq.ctl.search.judge.Baseline;
import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.PointId;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Up to 0.12.0, a name had only the first part of a route, and no table. So a point of such a
 * search may have been several of today's, and a trial there has hit any one of them.
 */
final class MergedPoints {

  private MergedPoints() {}

  /**
   * Returns a saved search with all its results. If it has such points, it needs another run
   * without faults, which finds today's names, and repeats the trials that have passed there.
   */
  static Conclusions reopen(JsonObject search) throws JsonException {
    Set<PointId> merged =
        search.as(Conclusions.class).catalog().points().stream()
            .filter(it -> mayBeMerged(it.point().name()))
            .map(KnownPoint::key)
            .collect(Collectors.toSet());
    for (JsonObject tally : search.objects("tallies")) {
      Optional<PointId> point = AttemptId.parse(tally.text("attempt")).point();
      if (point.filter(merged::contains).isPresent() && tally.text("state").equals("PASSED")) {
        tally.fields().put("isFinal", false);
      }
    }
    JsonObject calm = search.object("calm");
    if (!merged.isEmpty() && calm.number("nextMillis") == 0) {
      calm.fields().put("nextMillis", Baseline.MINUTE_MILLIS);
    }
    return search.as(Conclusions.class);
  }

  /** A message without a command may have run a statement that has a name today. */
  private static boolean mayBeMerged(String name) {
    return MessageName.of(name).isPresent() || MessageName.isShared(name);
  }
}
