package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.search.judge.Oddities.Shown;
import io.mq.ctl.chaos.search.loop.Progress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Lists every way in which the user's tests have failed in a search, whatever its verdict. */
final class FailureList {

  private static final int MAX_LINES = 12;

  private FailureList() {}

  /** Returns a sentence for each. The less an outage explains one, the earlier it comes. */
  static List<String> lines(Progress progress) {
    List<Shown> all =
        progress.testFailures().stream()
            .sorted(
                Comparator.comparing((Shown it) -> it.excuse().isPresent())
                    .thenComparing(it -> it.failure().sign(), Comparator.reverseOrder()))
            .toList();
    List<String> lines = new ArrayList<>();
    all.stream().limit(MAX_LINES).map(FailureList::sentence).forEach(lines::add);
    if (all.size() > MAX_LINES) {
      lines.add("And " + (all.size() - MAX_LINES) + " more failures, which search.json lists.");
    }
    return lines;
  }

  private static String sentence(Shown it) {
    return "Seen: %s, %s: %s; %s."
        .formatted(
            it.failure().counted(),
            it.place().isEmpty() ? "without a fault" : "first in " + it.place(),
            it.failure().quoted(),
            it.excuse().orElse("no observation explains that"));
  }

  /** Returns them all for programs. The names are stable. */
  static List<Map<String, Object>> asMaps(Progress progress) {
    List<Map<String, Object>> maps = new ArrayList<>();
    for (Shown it : progress.testFailures()) {
      Map<String, Object> map = it.failure().asMap();
      map.put("trial", it.place().isEmpty() ? null : it.place());
      map.put("excuse", it.excuse().orElse(null));
      maps.add(map);
    }
    return maps;
  }
}
