package io.mq.ctl.checker.workload;

import io.mq.shared.history.Operation;
import io.mq.shared.history.Values;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * One operation of a workload: its name, its messages in Maelstrom's protocol, and its words. Begin
 * with {@link #named}.
 *
 * @param f the name in a history
 * @param type of the request; the reply's has {@code _ok} appended
 * @param parameters the fields of the request that carry the argument. If there are several, the
 *     argument is a list with one element for each
 * @param result the field of the reply that carries the result, if there is one
 * @param phrase says what a client asked for; empty for the words of {@link Operation#phrase}
 */
public record Call(
    String f,
    String type,
    List<String> parameters,
    Optional<Result> result,
    Set<Trait> traits,
    Optional<Function<Operation, String>> phrase) {

  /** The field of a reply that carries the result. */
  public record Result(String field, Shape shape) {}

  /** What a result must be. */
  public enum Shape {
    /** Any JSON value. */
    ANY,
    /** Any JSON value, which should be one of the whole numbers that clients have stored. */
    STORED,
    WHOLE_NUMBER,
    /** A list of stored values. Null is an empty list, which Go encodes that way. */
    LIST,
    /** An object with a whole number for each key. Null is an empty one. */
    OFFSETS,
    /** An object with a list of {@code [offset, message]} for each key. Null is an empty one. */
    MESSAGES
  }

  /** What sets an operation apart. */
  public enum Trait {
    /** Maelstrom nodes get the key, as a number. Client programs always get it. */
    KEYED,
    /** The error "key does not exist" is the result null. */
    MAY_FIND_NOTHING,
    /** A healthy node may refuse it: after a conflict, or because another node leads. */
    MAY_BE_REFUSED
  }

  /** Returns an operation without argument and result, whose request has the same name. */
  public static Call named(String f) {
    return new Call(f, f, List.of(), Optional.empty(), Set.of(), Optional.empty());
  }

  /** Sets the type of the request. */
  public Call sentAs(String otherType) {
    return new Call(f, otherType, parameters, result, traits, phrase);
  }

  /** Sets the fields of the request that carry the argument. */
  public Call taking(String... fields) {
    return new Call(f, type, List.of(fields), result, traits, phrase);
  }

  /** Sets the field of the reply that carries the result. */
  public Call returning(String field, Shape shape) {
    return new Call(f, type, parameters, Optional.of(new Result(field, shape)), traits, phrase);
  }

  /** Adds traits. */
  public Call with(Trait... more) {
    Set<Trait> all = new HashSet<>(traits);
    all.addAll(List.of(more));
    return new Call(f, type, parameters, result, Set.copyOf(all), phrase);
  }

  /** Sets the words for what a client asked for, such as {@code acquire k1}. */
  public Call saying(Function<Operation, String> words) {
    return new Call(f, type, parameters, result, traits, Optional.of(words));
  }

  /** Returns true if an operation of a history is this one. */
  public boolean is(Operation operation) {
    return f.equals(operation.f());
  }

  /** Returns true if an operation of a history is this one, and took effect. */
  public boolean succeeded(Operation operation) {
    return is(operation) && operation.outcome() == Operation.Outcome.OK;
  }

  Operation.Phrase phraseOf(Operation operation) {
    String got = operation.result() == null ? "nothing" : Values.show(operation.result());
    String success = result.isEmpty() ? "ok" : "got " + got;
    return phrase
        .map(words -> new Operation.Phrase(words.apply(operation), success))
        .orElseGet(operation::phrase);
  }
}
