package io.mq.ctl.checker.jepsen;

import io.mq.ctl.checker.jepsen.Survey.Exchange;
import io.mq.shared.history.Values;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells the workload of a Jepsen history. Many tests call their operations {@code read}, {@code
 * write} or {@code add} and mean something else, so the names only propose a workload: every value
 * must have the shape that it has there.
 */
final class Recognition {

  private static final int MAX_NAMES = 8;

  private final Survey survey;

  /** The classes of the values that clients have written or added. */
  private final Set<Class<?>> stored = new HashSet<>();

  /** Whether some read has no argument, which shows that reads do not look up a value. */
  private boolean hasPlainRead;

  private Recognition(Survey survey) {
    this.survey = survey;
    for (Exchange operation : survey.operations()) {
      Object argument = survey.argument(operation);
      if (operation.f().equals("cas")) {
        Values.elements(argument).forEach(this::store);
      } else if (!operation.invoke().isRead()) {
        store(argument);
      } else {
        hasPlainRead |= argument == null;
      }
    }
  }

  private void store(Object value) {
    if (value != null) {
      stored.add(kind(value));
    }
  }

  /**
   * Returns the workload.
   *
   * @throws IllegalArgumentException if the operations do not tell
   */
  static String workload(Survey survey) {
    return survey.transactions().orElseGet(() -> new Recognition(survey).workload());
  }

  private String workload() {
    if (hasOnly("read", "final-read") && results().findAny().isEmpty()) {
      return "lin-kv"; // Nothing was written or found, which no workload forbids.
    } else if (hasOnly("write", "cas", "read", "final-read") && has("write", "cas")) {
      return require("lin-kv", this::fitsRegister);
    } else if (isOf("broadcast", "read", "final-read")) {
      return require("broadcast", o -> !o.invoke().isRead() || isCollection(survey.result(o)));
    } else if (isOf("add", "read", "final-read")) {
      // Without a read that has found anything, both leave the history undecided.
      return isCollection(results().findFirst().orElse(null))
          ? require("g-set", this::fitsSet)
          : require("pn-counter", this::fitsCounter);
    } else if (isOf("transfer", "read", "final-read")) {
      return require("bank", this::fitsBank);
    } else if (has("acquire") && hasOnly("acquire", "release")) {
      // Locks that are reentrant or fenced, and semaphores, record their owners or tokens.
      return require("lock", o -> survey.argument(o) == null && survey.result(o) == null);
    } else if (isOf("generate")) {
      return require("unique-ids", o -> survey.argument(o) == null);
    } else if (isOf("echo")) {
      return "echo";
    } else if (has("send", "poll", "assign", "subscribe") || hasKafkaTransaction()) {
      return require("kafka", Recognition::fitsKafka);
    } else if (has("enqueue", "dequeue", "create-topic")) {
      return queue();
    }
    throw unclear("one of the workloads of chaos run");
  }

  private String queue() {
    if (survey.isOurs()) {
      return "queue"; // The export names every other workload.
    }
    // Jepsen drains a queue for its checker total-queue, which allows any order and duplicates.
    if (has("drain") && hasOnly("enqueue", "dequeue", "drain")) {
      return require("at-least-once-queue", this::fitsQueue);
    }
    throw unclear("queue or at-least-once-queue");
  }

  private boolean has(String... any) {
    return Stream.of(any).anyMatch(survey.names()::contains);
  }

  private boolean hasOnly(String... allowed) {
    return Set.of(allowed).containsAll(survey.names());
  }

  /** Returns true if the first of these operations occurs, and none that is not among them. */
  private boolean isOf(String... names) {
    return has(names[0]) && hasOnly(names);
  }

  /** Returns what reads have found. */
  private Stream<Object> results() {
    return survey.operations().stream()
        .filter(operation -> operation.invoke().isRead())
        .map(survey::result)
        .filter(Objects::nonNull);
  }

  private static boolean isCollection(Object result) {
    return result == null || result instanceof List;
  }

  private boolean fitsRegister(Exchange operation) {
    Object argument = survey.argument(operation);
    Object result = survey.result(operation);
    return switch (operation.f()) {
      case "write" -> argument != null && repeatsArgument(operation);
      case "cas" -> Entry.isPair(argument) && repeatsArgument(operation);
      // A read with an argument looks that value up, unless Knossos has copied the result there.
      default ->
          (argument == null || hasPlainRead || has("cas"))
              && (result == null
                  || isLikeStored(result)
                  || (result instanceof String text && isLikeStored(Values.ofText(text))));
    };
  }

  private boolean fitsSet(Exchange operation) {
    Object argument = survey.argument(operation);
    Object result = survey.result(operation);
    if (!operation.invoke().isRead()) {
      return argument != null && repeatsArgument(operation);
    }
    return argument == null
        && (result == null
            || (result instanceof List<?> all && all.stream().allMatch(this::isLikeStored)));
  }

  private boolean fitsCounter(Exchange operation) {
    Object argument = survey.argument(operation);
    return operation.invoke().isRead()
        ? argument == null && (!operation.isOk() || survey.result(operation) instanceof Long)
        : argument instanceof Long && repeatsArgument(operation);
  }

  private boolean fitsBank(Exchange operation) {
    if (!operation.invoke().isRead()) {
      return survey.argument(operation) instanceof Map<?, ?> transfer
          && transfer.keySet().containsAll(Set.of("from", "to", "amount"));
    }
    Object result = survey.result(operation);
    return survey.argument(operation) == null
        && (result instanceof Map<?, ?> accounts ? accounts.values() : Values.elements(result))
            .stream().allMatch(balance -> balance == null || balance instanceof Number);
  }

  private boolean fitsQueue(Exchange operation) {
    Object result = survey.result(operation);
    return switch (operation.f()) {
      case "enqueue" -> survey.argument(operation) != null && repeatsArgument(operation);
      case "dequeue" -> result == null || isLikeStored(result);
      default ->
          !operation.isOk()
              || (result instanceof List<?> all && all.stream().allMatch(this::isLikeStored));
    };
  }

  private boolean hasKafkaTransaction() {
    return survey.operations().stream()
        .map(Exchange::invoke)
        .anyMatch(entry -> entry.f().equals("txn") && KafkaSteps.areSteps(entry.value()));
  }

  private static boolean fitsKafka(Exchange operation) {
    return KafkaSteps.WITHOUT_MESSAGES.contains(operation.f())
        || (KafkaSteps.WITH_MESSAGES.contains(operation.f())
            && KafkaSteps.areSteps(operation.invoke().value()));
  }

  /** An update whose completion has another value has let the system choose what to store. */
  private boolean repeatsArgument(Exchange update) {
    Object result = survey.result(update);
    return result == null || result.equals(survey.argument(update));
  }

  private boolean isLikeStored(Object value) {
    return value != null && stored.contains(kind(value));
  }

  private static Class<?> kind(Object value) {
    return value instanceof List ? List.class : value.getClass();
  }

  private String require(String workload, Predicate<Exchange> fits) {
    Optional<Exchange> misfit = survey.operations().stream().filter(fits.negate()).findFirst();
    if (misfit.isEmpty()) {
      return workload;
    }
    Exchange odd = misfit.get();
    throw new IllegalArgumentException(
        ("cannot tell the workload: the operations are named like those of %s, but the %s on line"
                + " %d has the value %s%s; give --workload if it is one of the workloads of chaos"
                + " run")
            .formatted(
                workload,
                odd.f(),
                odd.invoke().line(),
                Values.show(odd.invoke().value()),
                odd.isOk() ? " and the result " + Values.show(odd.end().value()) : ""));
  }

  private IllegalArgumentException unclear(String choices) {
    return new IllegalArgumentException(
        "cannot tell the workload from the operations %s; give --workload with %s"
            .formatted(
                String.join(", ", survey.names().stream().limit(MAX_NAMES).toList()), choices));
  }
}
