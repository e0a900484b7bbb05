package io.mq.node.api;

import io.mq.node.http.ApiException;
import io.mq.node.http.HttpRequest;
import io.mq.shared.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Collects the fields of a request that this version does not know. Programs may send fields of
 * their own, so these are ignored with a {@code Warning} header. A field that resembles a known one
 * is rejected instead, because the client expects it to have an effect. Not thread-safe.
 */
final class UnknownFields {

  private static final int MAX_NAMED = 10;
  private static final int MAX_NAME_LENGTH = 64;

  /** Names up to this length may have one typo, longer ones two. */
  private static final int SHORT_NAME = 6;

  private static final Pattern UNIT = Pattern.compile("(milliseconds|millis|ms|seconds|id)$");

  private final Set<String> ignored = new TreeSet<>();

  /**
   * Checks the fields of an object.
   *
   * @param what a known field is, such as {@code setting}
   * @throws ApiException if one looks like a misspelling
   */
  void check(JsonObject json, List<String> known, String what) throws ApiException {
    check(json.fields().keySet(), known, what);
  }

  /** Checks the top-level fields of a body, and warns of those that are ignored. */
  static void checkBody(HttpRequest request, JsonObject json, List<String> known, String what)
      throws ApiException {
    UnknownFields unknown = new UnknownFields();
    unknown.check(json, known, what);
    unknown.warn(request);
  }

  /** Checks the names in the query string, and warns of those that are ignored. */
  static void checkQuery(HttpRequest request, List<String> known) throws ApiException {
    if (request.query() != null) {
      UnknownFields unknown = new UnknownFields();
      unknown.check(request.queryNames(), known, "parameter");
      unknown.warn(request);
    }
  }

  private void check(Set<String> names, List<String> known, String what) throws ApiException {
    for (String name : names) {
      if (!known.contains(name)) {
        Optional<String> meant = meant(name, known);
        if (meant.isPresent()) {
          throw ApiException.badRequest(
              "unknown " + what + " " + name + "; did you mean " + meant.get() + "?");
        }
        if (ignored.size() < MAX_NAMED) {
          ignored.add(name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)));
        }
      }
    }
  }

  /** Adds the header if a field was ignored. Names are percent-encoded. */
  void warn(HttpRequest request) {
    if (!ignored.isEmpty()) {
      warn(request, "ignored unknown fields", ignored);
    }
  }

  /** Adds a {@code Warning} header about some names. */
  static void warn(HttpRequest request, String text, Collection<String> names) {
    String encoded =
        names.stream()
            .map(name -> URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20"))
            .collect(Collectors.joining(", "));
    request.addResponseHeader("Warning", "299 - \"" + text + ": " + encoded + "\"");
  }

  /** Returns the known name that differs only in case, separators, its unit, or typos. */
  private static Optional<String> meant(String name, List<String> known) {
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
