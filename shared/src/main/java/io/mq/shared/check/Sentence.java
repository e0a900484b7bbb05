package io.mq.shared.check;

import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A sentence, or a piece of one, that keeps its nodes, keys and times apart from its words. So a
 * story can show them as names, short keys and clock times without parsing any text.
 *
 * <p>Combine sentences with {@link #of} or {@link #plus}. The operator {@code +} leaves only their
 * plain text. The names of the fields are saved in the evidence of runs.
 */
public record Sentence(List<Part> parts) {

  public static final Sentence EMPTY = new Sentence(List.of());

  /** What a part stands for. */
  public enum Kind {
    /** Words of the pattern. */
    WORDS,
    /** Any other text, such as a key, a value or a quote. */
    DATA,
    /** The id of a node. */
    NODE,
    /** A time since the start of the run. */
    TIME
  }

  /**
   * A part of a sentence.
   *
   * @param text as the history has it, such as {@code n1} or {@code 12.30 ms}
   * @param nanos 0 unless it is a time
   */
  public record Part(Kind kind, String text, long nanos) {}

  /** Copies the parts. */
  public Sentence {
    parts = List.copyOf(parts);
  }

  /**
   * Puts an argument in the place of each {@code %s} or {@code %d}, and a percent sign in that of
   * {@code %%}. An argument that is a sentence keeps its parts, and any other becomes data.
   *
   * @throws IllegalArgumentException if the pattern does not fit the arguments
   */
  public static Sentence of(String pattern, Object... arguments) {
    List<Part> parts = new ArrayList<>();
    int used = 0;
    int from = 0;
    for (int at = pattern.indexOf('%'); at >= 0; at = pattern.indexOf('%', from)) {
      addWords(parts, pattern.substring(from, at));
      from = at + 2;
      if (pattern.startsWith("%%", at)) {
        addWords(parts, "%");
      } else if (used == arguments.length
          || !(pattern.startsWith("%s", at) || pattern.startsWith("%d", at))) {
        throw new IllegalArgumentException("no argument for position " + at + " of " + pattern);
      } else {
        Object argument = arguments[used++];
        parts.addAll((argument instanceof Sentence inner ? inner : data("" + argument)).parts);
      }
    }
    if (used < arguments.length) {
      throw new IllegalArgumentException("too many arguments for " + pattern);
    }
    addWords(parts, pattern.substring(from));
    return new Sentence(parts);
  }

  private static void addWords(List<Part> parts, String words) {
    if (!words.isEmpty()) {
      parts.add(new Part(Kind.WORDS, words, 0));
    }
  }

  /** Returns a text in which no node and no time is to be replaced. */
  public static Sentence data(String text) {
    return new Sentence(List.of(new Part(Kind.DATA, text, 0)));
  }

  /** Returns the node that has this id. */
  public static Sentence node(Object id) {
    return new Sentence(List.of(new Part(Kind.NODE, String.valueOf(id), 0)));
  }

  /** Returns some nodes with a separator between them. */
  public static Sentence nodes(String separator, List<?> ids) {
    return join(separator, ids.stream().map(Sentence::node).toList());
  }

  /** Returns a moment of the run. A duration is no such time. */
  public static Sentence time(long nanos) {
    return new Sentence(List.of(new Part(Kind.TIME, Operation.millis(nanos), nanos)));
  }

  /** Returns some sentences with a separator between them. */
  public static Sentence join(String separator, List<Sentence> all) {
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      addWords(parts, i == 0 ? "" : separator);
      parts.addAll(all.get(i).parts);
    }
    return new Sentence(parts);
  }

  /** Returns this sentence, continued as by {@link #of}. */
  public Sentence plus(String pattern, Object... arguments) {
    return join("", List.of(this, of(pattern, arguments)));
  }

  /** Returns the text, with each part as the function shows it. */
  public String render(Function<Part, String> show) {
    StringBuilder text = new StringBuilder();
    parts.forEach(part -> text.append(show.apply(part)));
    return text.toString();
  }

  /** Returns the plain text, with the ids, the keys and the times of the history. */
  @Override
  public String toString() {
    return render(Part::text);
  }
}
