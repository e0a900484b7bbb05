package io.mq.ctl.checker.jepsen;

import static io.mq.shared.history.HistoryEvent.Type.INFO;
import static io.mq.shared.history.HistoryEvent.Type.INVOKE;
import static io.mq.shared.history.HistoryEvent.Type.OK;

import io.mq.shared.history.HistoryEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What only several entries of a Jepsen history tell: its operations, keys and final reads. */
final class Survey {

  /** An invocation with its completion. */
  static final class Exchange {

    private final Entry invoke;
    private Entry end;
    private boolean isUndisturbed;

    private Exchange(Entry invoke) {
      this.invoke = invoke;
    }

    String f() {
      return invoke.f();
    }

    Entry invoke() {
      return invoke;
    }

    /** Returns the completion, or null if the history ends before it. */
    Entry end() {
      return end;
    }

    HistoryEvent.Type outcome() {
      return end == null ? INFO : end.type();
    }

    boolean isOk() {
      return outcome() == OK;
    }

    /** Returns true if no other operation overlaps this one, nor may still take effect. */
    boolean isUndisturbed() {
      return isUndisturbed;
    }
  }

  private final List<Exchange> operations = new ArrayList<>();
  private final IdentityHashMap<Entry, Exchange> byInvocation = new IdentityHashMap<>();
  private final Map<Object, Exchange> running = new HashMap<>();
  private final Set<String> names = new TreeSet<>();
  private Optional<Entry> first = Optional.empty();
  private Optional<String> transactions = Optional.empty();
  private Exchange alone;
  private boolean hasUnknownOutcome;
  private boolean hasOnlyTuples = true;
  private boolean hasTellingTuple;

  /** Adds an entry of a client. */
  void add(Entry entry) {
    first = first.or(() -> Optional.of(entry));
    if (entry.hasStep("append")) {
      transactions = Optional.of("txn-list-append");
    } else if (entry.hasStep("w")) {
      transactions = Optional.of("txn-rw-register");
    }
    if (entry.type() == INVOKE) {
      begin(entry);
      return;
    }
    Exchange operation = running.remove(entry.process());
    if (operation != null) {
      operation.end = entry;
      operation.isUndisturbed = operation == alone;
      hasUnknownOutcome |= entry.type() == INFO;
    } else if (entry.type() != INFO) {
      names.add(entry.f());
    }
  }

  private void begin(Entry invoke) {
    Exchange operation = new Exchange(invoke);
    alone = running.isEmpty() && !hasUnknownOutcome ? operation : null;
    operations.add(operation);
    byInvocation.put(invoke, operation);
    hasUnknownOutcome |= running.put(invoke.process(), operation) != null;
    names.add(invoke.f());
    boolean isCas = invoke.f().equals("cas");
    if (invoke.value() instanceof List<?> pair
        && pair.size() == 2
        && (!isCas || Entry.isPair(pair.getLast()))) {
      hasTellingTuple |= pair.getLast() == null || isCas;
    } else {
      hasOnlyTuples = false;
    }
  }

  boolean isEmpty() {
    return first.isEmpty();
  }

  /** Returns true if {@code chaos export} wrote the entries. */
  boolean isOurs() {
    return first.filter(Entry::isOurs).isPresent();
  }

  /** Returns the workload if the entries are transactions, for which no more need a survey. */
  Optional<String> transactions() {
    return transactions;
  }

  boolean beginsWithCompletion() {
    return first.filter(entry -> entry.type() != INVOKE).isPresent();
  }

  /** Returns the operations in the order of their invocations. */
  List<Exchange> operations() {
    return operations;
  }

  Exchange exchange(Entry invoke) {
    return byInvocation.get(invoke);
  }

  /** Returns the names of the operations, sorted. */
  Set<String> names() {
    return names;
  }

  /**
   * Returns true if each value is a tuple of a key and the real value. Writes and compare-and-sets
   * alone may look so by chance, so a read or a nested pair must confirm it.
   */
  boolean hasKeys() {
    return hasOnlyTuples && hasTellingTuple;
  }

  /** Returns the value of the invocation, without its key. */
  Object argument(Exchange operation) {
    return withoutKey(operation.invoke.value());
  }

  /** Returns the value of the completion without its key, or null unless it succeeded. */
  Object result(Exchange operation) {
    return operation.isOk() ? withoutKey(operation.end.value()) : null;
  }

  private Object withoutKey(Object value) {
    return hasKeys() && Entry.isPair(value) ? ((List<?>) value).getLast() : value;
  }

  /** Returns true if the test has said which reads are final. */
  boolean marksFinalReads() {
    return operations.stream().anyMatch(Survey::isMarkedFinal);
  }

  private static boolean isMarkedFinal(Exchange read) {
    return read.f().equals("final-read")
        || (read.invoke.isRead()
            && (read.invoke.isTrue("final?") || (read.end != null && read.end.isTrue("final?"))));
  }

  /**
   * Returns the invocations of the final reads. Without marks, it is the last read of each key that
   * succeeded, as in Jepsen.
   */
  Set<Entry> finalReads() {
    Set<Entry> reads = Collections.newSetFromMap(new IdentityHashMap<>());
    Map<Object, Entry> last = new HashMap<>();
    for (Exchange read : operations) {
      if (isMarkedFinal(read)) {
        reads.add(read.invoke);
      } else if (read.invoke.isRead() && read.isOk() && !isOurs()) {
        last.put(hasKeys() ? ((List<?>) read.invoke.value()).getFirst() : "", read.invoke);
      }
    }
    if (reads.isEmpty()) {
      reads.addAll(last.values());
    }
    return reads;
  }
}
