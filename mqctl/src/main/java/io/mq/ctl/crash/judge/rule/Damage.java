package io.mq.ctl.crash.judge.rule;

import io.mq.ctl.os.point.StableText;
import java.util.Map;

/**
 * One thing that is wrong with a state.
 *
 * @param file empty if only the user's process has spoken
 * @param kind what it has in common with the same damage in other states and to other files, such
 *     as {@code is empty}. Accepted entries have it, so it must not change
 * @param broken for a source, each file that should have its data, and a word such as "empty"
 */
public record Damage(
    Harm harm, String file, String kind, String sentence, Map<String, String> broken) {

  private static final int MAX_KIND_CHARS = 200;

  /** Returns the damage of a file, whose sentence ends with some details. */
  static Damage of(Harm harm, String file, String kind, String details) {
    return new Damage(harm, file, kind, file + " " + kind + details, Map.of());
  }

  /** Returns the damage of which the user's process has spoken. */
  public static Damage said(Harm harm, String words, String details) {
    return new Damage(harm, "", StableText.of(words, MAX_KIND_CHARS), words + details, Map.of());
  }
}
