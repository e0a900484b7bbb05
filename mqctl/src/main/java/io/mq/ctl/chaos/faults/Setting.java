package io.mq.ctl.chaos.faults;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A typed setting of a fault.
 *
 * @param name the field in a schedule
 * @param expected describes the valid values, such as {@code a whole number}
 * @param parser throws an {@link IllegalArgumentException} for other values
 * @param defaultValue the value if a schedule or a command omits it; empty if it is required
 * @param option how {@code mqctl fault add} sets it
 */
public record Setting<T>(
    String name,
    String expected,
    Function<String, T> parser,
    Optional<T> defaultValue,
    Optional<Option> option) {

  /** How the value of an option is written. */
  public enum Unit {
    /** A duration such as {@code 2s}, for a setting in milliseconds. */
    TIME,
    /** {@code 10%} or {@code 0.1}. */
    RATE,
    BYTES,
    N,
    /** As in a schedule. */
    WORD
  }

  /**
   * An option of {@code mqctl fault add}.
   *
   * @param defaultValue as a user would type it; null if the option is required
   */
  public record Option(String name, Unit unit, String defaultValue, String description) {}

  private static <T> Setting<T> of(String name, String expected, Function<String, T> parser) {
    return new Setting<>(name, expected, parser, Optional.empty(), Optional.empty());
  }

  /** Returns a setting that is a whole number. */
  public static Setting<Long> number(String name) {
    return of(name, "a whole number", Long::valueOf);
  }

  /** Returns a setting that is a whole number within a range. */
  public static Setting<Integer> number(String name, int min, int max) {
    return of(
        name,
        min + " to " + max,
        text ->
            Optional.of(Integer.valueOf(text))
                .filter(n -> n >= min && n <= max)
                .orElseThrow(IllegalArgumentException::new));
  }

  /** Returns a setting that is a number or a percentage. */
  static Setting<Double> share(String name) {
    return of(name, "a number such as 0.25 or 25%", Setting::parseShare);
  }

  /** Parses {@code 0.25} or {@code 25%}, or throws a {@link NumberFormatException}. */
  public static double parseShare(String text) {
    return text.endsWith("%")
        ? Double.parseDouble(text.substring(0, text.length() - 1)) / 100
        : Double.parseDouble(text);
  }

  /** Returns a setting that is any number. */
  public static Setting<Double> decimal(String name) {
    return of(name, "a number", Double::valueOf);
  }

  /**
   * Returns a setting that is one of some values, written as they print. The first is the default.
   */
  public static <T> Setting<T> choice(String name, List<T> values) {
    List<String> words = values.stream().map(Object::toString).toList();
    String expected =
        String.join(", ", words.subList(0, words.size() - 1)) + " or " + words.getLast();
    Function<String, T> parser =
        text ->
            values.stream()
                .filter(value -> value.toString().equals(text))
                .findFirst()
                .orElseThrow(IllegalArgumentException::new);
    return of(name, expected, parser).orElse(values.getFirst());
  }

  /** Returns a setting that is a list of words, and empty by default. */
  public static <T> Setting<List<T>> list(String name, String expected, Function<String, T> word) {
    Function<String, List<T>> parser =
        text ->
            Pattern.compile("[\\s,]+")
                .splitAsStream(text)
                .filter(each -> !each.isEmpty())
                .map(word)
                .toList();
    return of(name, expected, parser).orElse(List.of());
  }

  /** Returns the same setting with a default. */
  public Setting<T> orElse(T value) {
    return new Setting<>(name, expected, parser, Optional.of(value), option);
  }

  /** Returns the same setting with an {@link Option}, which has the default that it has so far. */
  public Setting<T> withOption(String flag, Unit unit, String description) {
    String byDefault =
        defaultValue.map(value -> format(value) + (unit == Unit.TIME ? "ms" : "")).orElse(null);
    return withDivergingOption(flag, unit, byDefault, description);
  }

  /** Returns the same setting with an option whose default differs; see {@link Effects#rate}. */
  Setting<T> withDivergingOption(String flag, Unit unit, String byDefault, String description) {
    Option own = new Option(flag, unit, byDefault, description);
    return new Setting<>(name, expected, parser, defaultValue, Optional.of(own));
  }

  /** Returns a value as a schedule writes it. */
  public static String format(Object value) {
    return value instanceof List<?> list
        ? list.stream().map(String::valueOf).collect(Collectors.joining(" "))
        : String.valueOf(value);
  }
}
