package io.mq.ctl.chaos.story;

import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.history.History;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How people refer to the nodes, the keys and the times of one run. */
public final class Wording {
  private static final DateTimeFormatter CLOCK =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);

  /** A time since the start of the run, or else a text in quotes, which is the user's. */
  private static final Pattern TIME =
      Pattern.compile("\"[^\"]*\"|\\b(at|from|(?<!up )to|since) ([0-9]{1,10}\\.[0-9]{2}) ms");

  /** On a cluster that several runs share, keys begin with the time of their run in base 36. */
  private static final Pattern KEY_PREFIX = Pattern.compile("\\b([0-9a-z]{8})-");

  private final History history;
  private final NodeNames names;
  private final Instant start;

  /** Takes the history of a run, the names of its nodes, and the time at which it began. */
  public Wording(History history, NodeNames names, Instant start) {
    this.history = history;
    this.names = names;
    this.start = start;
  }

  History history() {
    return history;
  }

  public String name(String node) {
    return names.byNode().getOrDefault(node, node);
  }

  /** Returns a text such as {@code db, api and worker}. */
  String names(List<String> some) {
    return Excerpt.and(some.stream().map(this::name).toList());
  }

  /** Returns the time on the clock of this machine, such as {@code 13:29:04.926}. */
  public String clock(long nanos) {
    return CLOCK.format(start.plusNanos(Math.max(0, nanos)).atZone(ZoneId.systemDefault()));
  }

  /** Removes the prefix that all keys of this run share. */
  public String shortKeys(String text) {
    return KEY_PREFIX
        .matcher(text)
        .replaceAll(
            found -> {
              long millis =
                  Long.parseLong(found.group(1), Character.MAX_RADIX) - start.toEpochMilli();
              return Math.abs(millis) < TimeUnit.MINUTES.toMillis(1) ? "" : found.group();
            });
  }

  /**
   * Adapts a text that a checker or a saved file has supplied. Those know only the ids of the
   * nodes, the full keys, and the time since the start of the run.
   */
  public String recorded(String text) {
    return TIME.matcher(shortKeys(names.in(text)))
        .replaceAll(
            found ->
                found.group(1) == null
                    ? Matcher.quoteReplacement(found.group())
                    : found.group(1)
                        + " "
                        + clock((long) (Double.parseDouble(found.group(2)) * 1e6)));
  }

  static String quoted(String line) {
    return '"' + line.replace('"', '\'') + '"';
  }

  static String seconds(long nanos) {
    return Math.max(1, Math.round(nanos / 1e9)) + " s";
  }
}
