package io.mq.ctl.search.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of the shares into which a search is divided, so that several machines can work on it.
 *
 * @param number from 1 to {@code count}
 */
public record Shard(int number, int count) {

  public static final Shard WHOLE = new Shard(1, 1);
  public static final int MAX_COUNT = 64;

  private static final Pattern FORM = Pattern.compile("([1-9][0-9]?)/([1-9][0-9]?)");

  /** Reads a text such as {@code 2/4}. */
  public static Optional<Shard> parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    Shard shard = new Shard(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
    return Optional.of(shard).filter(it -> it.number <= it.count && it.count <= MAX_COUNT);
  }

  public boolean isWhole() {
    return count == 1;
  }

  /** Deals out work like cards: returns true if the one at this position is for this shard. */
  public boolean takes(int position) {
    return Math.floorMod(position, count) == number - 1;
  }

  @Override
  public String toString() {
    return number + "/" + count;
  }
}
