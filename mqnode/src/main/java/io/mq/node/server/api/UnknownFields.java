package io.mq.node.server.api;

import io.mq.node.server.http.HttpRequest;
import io.mq.shared.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Collects the fields of a request that this version does not know. Programs may send fields of
 * their own, which earlier releases ignored, so a name alone is never a reason to reject a request.
 * {@code Warning} headers name the fields, and the known ones that they resemble. Not thread-safe.
 */
final class UnknownFields {

  private static final int MAX_NAMED = 10;
  private static final int MAX_NAME_LENGTH = 64;

  /** Names up to this length may have one typo, longer ones two. */
  private static final int SHORT_NAME = 6;

  private static final Pattern UNIT = Pattern.compile("(milliseconds|millis|ms|seconds|id)$");

  private final Set<String> ignored = new TreeSet<>();

  private final Set<String> resembled = new TreeSet<>();
  private boolean hasSecondBody;
  private boolean hasDelayInGroup;

  /** Warns of the top-level fields of a body that are ignored. */
  static void checkBody(HttpRequest request, JsonObject json, List<String> known) {
    new UnknownFields().add(json.fields().keySet(), known).warn(request);
  }

  /** Warns of a body for a route that has all its options in the query string. */
  static void checkNoBody(HttpRequest request) {
    for (byte each : request.body()) {
      if ("{} \t\r\n".indexOf(each) < 0) {
        request.warn(
            "ignored the body; the options of this route belong in the query string", List.of());
        return;
      }
    }
  }

  /** Warns of the names in the query string that are ignored. */
  static void checkQuery(HttpRequest request, List<String> known) {
    if (request.query() != null) {
      new UnknownFields().add(request.queryNames(), known).warn(request);
    }
  }

  /** Adds those of the fields of one object that are not known, and returns this. */
  UnknownFields add(Set<String> names, List<String> known) {
    for (String name : names) {
      if (!known.contains(name) && ignored.size() < MAX_NAMED) {
        ignored.add(name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)));
        meant(name, known).filter(meant -> !names.contains(meant)).ifPresent(resembled::add);
      }
    }
    return this;
  }

  /** Notes a message that has both a text and raw bytes. */
  void addSecondBody() {
    hasSecondBody = true;
  }

  /** Notes a message that has both a group and a delay of its own. */
  void addDelayInGroup() {
    hasDelayInGroup = true;
  }

  /** Adds the headers if a field was ignored. */
  void warn(HttpRequest request) {
    if (!ignored.isEmpty()) {
      request.warn("ignored unknown fields", ignored);
    }
    if (!resembled.isEmpty()) {
      request.warn("did you mean", resembled);
    }
    if (hasDelayInGroup) {
      request.warn(
          "later messages of a group overtake one with its own delay", List.of("delayMillis"));
    }
    if (hasSecondBody) {
      request.warn("ignored beside messageBase64", List.of("message"));
    }
  }

  /** Returns the known name that differs only in case, separators, its unit, or typos. */
  static Optional<String> meant(String name, List<String> known) {
    if (name.length() > MAX_NAME_LENGTH) {
      return Optional.empty();
    }
    String given = name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
    String stem = withoutUnit(given);
    for (String candidate : known) {
      String word = candidate.toLowerCase(Locale.ROOT);
      if (stem.equals(withoutUnit(word))
          || isWithin(word.length() <= SHORT_NAME ? 1 : 2, given, word)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  private static String withoutUnit(String word) {
    return UNIT.matcher(word).replaceFirst("");
  }

  /** A typo adds, drops or replaces a letter, or swaps two. */
  private static boolean isWithin(int typos, String a, String b) {
    if (Math.abs(a.length() - b.length()) > typos) {
      return false;
    }
    int at = Arrays.mismatch(a.toCharArray(), b.toCharArray());
    if (at < 0 || at == a.length() || at == b.length()) {
      return true;
    }
    if (typos == 0) {
      return false;
    }
    String restOfA = a.substring(at + 1);
    String restOfB = b.substring(at + 1);
    boolean isSwap = restOfA.indexOf(b.charAt(at)) == 0 && restOfB.indexOf(a.charAt(at)) == 0;
    return isWithin(typos - 1, restOfA, restOfB)
        || isWithin(typos - 1, restOfA, b.substring(at))
        || isWithin(typos - 1, a.substring(at), restOfB)
        || (isSwap && isWithin(typos - 1, restOfA.substring(1), restOfB.substring(1)));
  }
}
