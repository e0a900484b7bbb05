package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.point.MessageName;
import io.mq.ctl.os.point.StableText;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names an HTTP request by its method and its whole path, with {@code #} in the place of ids. An id
 * that looks like a word stays, because only several runs of the tests show that it changes.
 */
final class HttpRoute {

  private static final int MAX_PARTS = 16;
  private static final int MAX_CHARS = 160;
  private static final String ID = "#";

  private static final Pattern REQUEST =
      Pattern.compile(
          "(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) ("
              + MessageName.ROUTE_PREFIX
              + ")(/[^/?\\s]*)([^?\\s]*)");

  private static final Pattern VERSION = Pattern.compile("v[0-9]{1,2}");
  private static final Pattern OF_VERSION = Pattern.compile("[._-]v[0-9]{1,2}(?![A-Za-z0-9])");
  private static final Pattern NUMBERED_WORD = Pattern.compile("[A-Za-z]{2,40}[0-9]+");
  private static final Pattern WORDS = Pattern.compile("(?![a-fA-F]{8,}$)[A-Za-z._-]{0,80}");
  private static final Pattern BETWEEN_WORDS = Pattern.compile("[._-]");

  private HttpRoute() {}

  /** Returns a text such as {@code POST /orders/#/charge}, if these bytes begin a request. */
  static Optional<String> of(String start) {
    Matcher request = REQUEST.matcher(start);
    if (!request.lookingAt()) {
      return Optional.empty();
    }
    String rest = request.group(4);
    if (request.end() == start.length()) {
      rest = rest.substring(0, rest.lastIndexOf('/') + 1); // Its last part may be cut off.
    }
    return Optional.of(
        request.group(1)
            + " "
            + request.group(2)
            + StableText.ofName(request.group(3), MAX_CHARS)
            + Stream.of(rest.split("/"))
                .filter(part -> !part.isEmpty())
                .limit(MAX_PARTS)
                .map(part -> "/" + part(part))
                .collect(Collectors.joining()));
  }

  /** Some APIs put the action behind a colon, as in {@code /orders/17:cancel}. */
  private static String part(String part) {
    int colon = part.lastIndexOf(':');
    return colon < 0
        ? word(part)
        : word(part.substring(0, colon)) + ":" + word(part.substring(colon + 1));
  }

  private static String word(String text) {
    if (VERSION.matcher(text).matches()) {
      return text;
    }
    if (NUMBERED_WORD.matcher(text).matches()) {
      return StableText.ofName(text, MAX_CHARS);
    }
    String letters = OF_VERSION.matcher(text).replaceAll("");
    boolean isWord =
        WORDS.matcher(letters).matches()
            && BETWEEN_WORDS.splitAsStream(letters).noneMatch(StableText::isRandom);
    return isWord ? text : ID;
  }
}
