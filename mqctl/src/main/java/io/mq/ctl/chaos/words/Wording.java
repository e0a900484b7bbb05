package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.store.SentMessages;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.check.Sentence;
import io.mq.shared.history.History;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * How people refer to the nodes, the keys and the times of one run.
 *
 * @param start the time at which the run began
 */
public record Wording(History history, NodeNames nodeNames, Instant start) {
  private static final DateTimeFormatter CLOCK =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);

  /** On a cluster that several runs share, keys begin with the time of their run in base 36. */
  private static final Pattern KEY_PREFIX = Pattern.compile("\\b([0-9a-z]{8})-");

  /** A plain sentence rounds its times to this, and the clock shows the same moments. */
  private static final long STEP_NANOS = 10_000;

  /** Returns how people refer to the nodes, the keys and the times of a run. */
  public static Wording of(Facts facts) {
    return new Wording(
        facts.history().history(), facts.names(), SentMessages.started(facts.events()));
  }

  public String name(String node) {
    return nodeNames.name(node);
  }

  /** Returns a text such as {@code db, api and worker}. */
  public String names(List<String> some) {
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
        .replaceAll(found -> {
          long millis = Long.parseLong(found.group(1), Character.MAX_RADIX) - start.toEpochMilli();
          return Math.abs(millis) < TimeUnit.MINUTES.toMillis(1) ? "" : found.group();
        });
  }

  /** Returns a sentence with the names of its nodes, short keys, and times on the clock. */
  public String of(Sentence sentence) {
    return sentence.render(part ->
        switch (part.kind()) {
          case WORDS -> part.text();
          case DATA -> shortKeys(part.text());
          case NODE -> name(part.text());
          case TIME -> clock((part.nanos() + STEP_NANOS / 2) / STEP_NANOS * STEP_NANOS);
        });
  }

  /** Returns the name of a point, which a supervisor has made from a node's request or file. */
  String point(String point) {
    return shortKeys(Point.named(point).withReceiver(this::name));
  }

  static String quoted(String line) {
    return '"' + line.replace('"', '\'') + '"';
  }

  static String seconds(long nanos) {
    return Math.max(1, Math.round(nanos / 1e9)) + " s";
  }

  /** Returns a text such as {@code isolate of n1 at 13:29:04.926}. */
  String fault(FaultOutcome fault) {
    return fault.name() + " of " + names(fault.victims()) + " at " + clock(fault.time());
  }

  /** Returns a text such as {@code worker exited with 1 and stayed down}. */
  String exit(Exit exit) {
    return ended(exit)
        + (exit.isRestarted()
            ? " and was started again by its restart policy"
            : " and stayed down");
  }

  String ended(Exit exit) {
    return name(exit.node())
        + (exit.code() == Exit.UNKNOWN ? " ended by itself" : " exited with " + exit.code());
  }

  static String times(long count) {
    return count > 1 ? " (" + count + " times)" : "";
  }

  static String capital(String text) {
    return Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }
}
