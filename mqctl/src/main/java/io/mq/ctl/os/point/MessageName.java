package io.mq.ctl.os.point;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an HTTP message or of an SQL statement, cut where a pattern may shorten it.
 *
 * @param start the verb, and then the command, or the method and the first part of the route
 * @param parts the rest of the route, or the table. Each begins with its slash or blank
 * @param end the port and the receiver
 */
public record MessageName(String start, List<String> parts, String end) {

  /** Stands for any one part of a route, where ids were seen that look like words. */
  public static final String ANY_PART = "/:id";

  /** In a pattern, it says that the route or the statement ends here. */
  static final String STOP = "$";

  /** A regular expression for the prefixes and versions that come before a route's first part. */
  public static final String ROUTE_PREFIX = "(?:/(?:api|v[0-9]+)(?=/))*";

  private static final String VERB = "(?:continue )?(?:request|reply) ";
  private static final Pattern ROUTE =
      Pattern.compile("(" + VERB + "[^ /]+ " + ROUTE_PREFIX + "/[^/ ]*)((?:/[^/ ]+)*+)( .*|)");
  private static final Pattern STATEMENT =
      Pattern.compile(
          "("
              + VERB
              + "(?:SELECT|INSERT|UPDATE|DELETE|REPLACE|MERGE|WITH|CALL|BEGIN|COMMIT|ROLLBACK))"
              + "( [^ ]+|)( on [0-9]+ .*)");
  private static final Pattern PART = Pattern.compile("[/ ][^/]+");
  private static final Pattern WITHOUT_COMMAND = Pattern.compile(VERB + "on [0-9]+ .*");

  /** Returns the parts of a name, if it has a route or a statement. */
  public static Optional<MessageName> of(String name) {
    return ofRoute(name).or(() -> parse(STATEMENT, name));
  }

  /** Returns the parts of a name or a pattern, if it has a route. */
  public static Optional<MessageName> ofRoute(String name) {
    return parse(ROUTE, name);
  }

  private static Optional<MessageName> parse(Pattern form, String name) {
    Matcher found = form.matcher(name);
    if (!found.matches()) {
      return Optional.empty();
    }
    List<String> parts = PART.matcher(found.group(2)).results().map(it -> it.group()).toList();
    return Optional.of(new MessageName(found.group(1), parts, found.group(3)));
  }

  /** Returns true if a name may stand for different requests, which mqctl cannot tell apart. */
  public static boolean isShared(String name) {
    return WITHOUT_COMMAND.matcher(name).matches()
        || ofRoute(name).filter(it -> it.parts.contains(ANY_PART)).isPresent();
  }

  public String text() {
    return start + String.join("", parts) + end;
  }

  /** Returns the route before one of its parts, without the method. */
  public String routeBefore(int index) {
    return start.substring(start.indexOf('/')) + String.join("", parts.subList(0, index));
  }

  /** Returns this name with {@link #ANY_PART} in the place of one part. */
  public MessageName withAnyPart(int index) {
    List<String> changed = new ArrayList<>(parts);
    changed.set(index, ANY_PART);
    return new MessageName(start, List.copyOf(changed), end);
  }

  /** Returns a pattern that selects no longer route, and no statement with another table. */
  String exactly() {
    return start + String.join("", parts) + STOP + end;
  }

  /** Returns each way in which a pattern may spell this name. */
  List<String> spellings() {
    List<String> all = new ArrayList<>(List.of(exactly()));
    for (int count = 0; count <= parts.size(); count++) {
      all.add(new MessageName(start, parts.subList(0, count), end).text());
    }
    return all;
  }
}
