package io.mq.shared.json;

import java.util.function.LongPredicate;

/**
 * Limits on JSON from a client. A few bytes of it can become a hundred bytes of maps and lists, so
 * a limit on the size of a body does not bound its memory.
 *
 * @param maxValues objects, lists, strings, numbers, booleans and nulls together
 * @param reserve is asked for the bytes that further values need; false ends the parsing
 */
public record JsonLimits(int maxValues, LongPredicate reserve) {

  /** The deepest nesting of objects and lists. */
  public static final int MAX_DEPTH = 32;

  /** The most characters of a number, whose conversion takes more than linear time. */
  public static final int MAX_NUMBER_LENGTH = 256;

  /** The longest name of a field. The parser keeps thousands of names for later texts. */
  public static final int MAX_NAME_LENGTH = 1_024;

  /** The memory of a value apart from its characters: a map entry, a name and an empty object. */
  public static final int VALUE_BYTES = 128;

  /** Limits the number of values, and reserves nothing. */
  public JsonLimits(int maxValues) {
    this(maxValues, bytes -> true);
  }
}
