package io.mq.ctl.os.point;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Keeps ids that look like words from filling the table of points. Not thread-safe. */
final class RouteLimit {

  /** More words than these at one place of a route share {@link MessageName#ANY_PART}. */
  private static final int MAX_WORDS = 32;

  private static final int MAX_PLACES = 4 * Points.MAX_OF_KIND;

  /** By the route before them. */
  private final Map<String, Set<String>> words = new HashMap<>();

  /** Returns the point under which a message is counted. */
  Point limited(Point message) {
    return MessageName.ofRoute(message.name())
        .map(name -> message.renamed(limited(name).text()))
        .orElse(message);
  }

  private MessageName limited(MessageName whole) {
    MessageName name = whole;
    for (int i = 0; i < name.parts().size(); i++) {
      if (!admits(name.routeBefore(i), name.parts().get(i))) {
        name = name.withAnyPart(i);
      }
    }
    return name;
  }

  private boolean admits(String place, String word) {
    if (words.size() >= MAX_PLACES && !words.containsKey(place)) {
      return false;
    }
    Set<String> known = words.computeIfAbsent(place, _ -> new HashSet<>());
    return known.contains(word) || (known.size() < MAX_WORDS && known.add(word));
  }

  void clear() {
    words.clear();
  }
}
