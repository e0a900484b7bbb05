package io.mq.ctl.search.words;

import io.mq.ctl.support.Excerpt;
import java.util.List;
import java.util.Locale;

/** The forms of counts and lists that all parts of a result share. */
final class Words {
  private static final int MAX_NAMED = 6;

  private Words() {}

  /** Returns a text such as {@code 1,921 trials}. */
  static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }

  /** Returns a text such as {@code once} or {@code 3 times}. */
  static String times(long count) {
    return count == 1 ? "once" : count(count, "time");
  }

  /** Returns the first few names, and the number of the others. */
  static String some(List<String> names) {
    return Excerpt.some(names, MAX_NAMED);
  }
}
