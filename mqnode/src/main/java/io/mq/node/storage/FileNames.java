package io.mq.node.storage;

import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** File names in a data directory. */
public final class FileNames {

  public static final String IDENTITY = "identity";
  public static final String ORIGIN = "origin";
  public static final String PEERS = "peers";
  public static final String TEMPORARY = ".tmp";

  private static final String KEPT = "kept-";
  private static final int SEGMENT_DIGITS = 10;
  private static final Pattern SEGMENT =
      Pattern.compile("segment-([0-9]{" + SEGMENT_DIGITS + "})\\.log");

  private FileNames() {}

  public static String segment(long number) {
    return "segment-" + padded(number, SEGMENT_DIGITS) + ".log";
  }

  /** Pads with leading zeros. String.format would load locale data at every start. */
  public static String padded(long number, int digits) {
    String text = Long.toString(number);
    return "0".repeat(Math.max(0, digits - text.length())) + text;
  }

  public static String kept(long number) {
    return KEPT + padded(number, SEGMENT_DIGITS) + ".log";
  }

  public static boolean isKept(String name) {
    return name.startsWith(KEPT) && name.endsWith(".log");
  }

  public static OptionalLong segmentNumber(String name) {
    Matcher matcher = SEGMENT.matcher(name);
    return matcher.matches()
        ? OptionalLong.of(Long.parseLong(matcher.group(1)))
        : OptionalLong.empty();
  }

  /** Returns the numbers of all segments in ascending order. */
  static List<Long> segments(List<String> names) {
    TreeSet<Long> numbers = new TreeSet<>();
    names.forEach(name -> segmentNumber(name).ifPresent(numbers::add));
    return List.copyOf(numbers);
  }

  /** Returns true for a temporary file that a crash has left behind. */
  static boolean isLeftover(String name) {
    if (!name.endsWith(TEMPORARY)) {
      return false;
    }
    String target = name.substring(0, name.length() - TEMPORARY.length());
    return target.equals(IDENTITY)
        || target.equals(LogEnd.FILE)
        || segmentNumber(target).isPresent();
  }
}
