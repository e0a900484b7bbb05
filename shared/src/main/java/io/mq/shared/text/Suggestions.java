package io.mq.shared.text;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Suggests corrections for mistyped words. */
public final class Suggestions {

  private static final int MAX_SUGGESTIONS = 3;

  /** Comparing two words takes the product of their lengths in time and memory. */
  private static final int MAX_LENGTH = 256;

  private Suggestions() {}

  /** Returns the candidates that are most like {@code word}, if they are similar enough. */
  public static List<String> of(String word, Collection<String> candidates) {
    // One edit turns a word of two letters into an unrelated one, such as up into ui.
    int maxDistance = word.length() < 3 ? 0 : Math.clamp(word.length() / 3, 1, 3);
    if (word.length() > MAX_LENGTH) {
      return List.of();
    }
    String typed = word.toLowerCase(Locale.ROOT);
    record Scored(String candidate, int distance) {}
    List<Scored> near =
        candidates.stream()
            .distinct()
            .filter(candidate -> candidate.length() <= MAX_LENGTH)
            .map(each -> new Scored(each, distanceOrPrefix(typed, each.toLowerCase(Locale.ROOT))))
            .filter(scored -> scored.distance() <= maxDistance)
            .toList();
    int best = near.stream().mapToInt(Scored::distance).min().orElse(0);
    return near.stream()
        .filter(scored -> scored.distance() == best)
        .map(Scored::candidate)
        .sorted()
        .limit(MAX_SUGGESTIONS)
        .toList();
  }

  /** Returns the end of a sentence that rejects a word: a question, or else just a full stop. */
  public static String ending(List<String> suggestions) {
    return suggestions.isEmpty() ? "." : "; did you mean " + String.join(" or ", suggestions) + "?";
  }

  private static int distanceOrPrefix(String word, String candidate) {
    return word.length() > 1 && candidate.startsWith(word) ? 0 : distance(word, candidate);
  }

  /** Returns the Damerau-Levenshtein distance (optimal string alignment). */
  public static int distance(String a, String b) {
    int[][] distances = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          distances[i][j] = i + j;
          continue;
        }
        int replaced = distances[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        int insertedOrDeleted = 1 + Math.min(distances[i - 1][j], distances[i][j - 1]);
        distances[i][j] = Math.min(replaced, insertedOrDeleted);
        boolean swapped =
            i > 1
                && j > 1
                && a.charAt(i - 1) == b.charAt(j - 2)
                && a.charAt(i - 2) == b.charAt(j - 1);
        if (swapped) {
          distances[i][j] = Math.min(distances[i][j], distances[i - 2][j - 2] + 1);
        }
      }
    }
    return distances[a.length()][b.length()];
  }
}
