package io.mq.ctl.jepsen;

import static io.mq.shared.history.HistoryEvent.Type.INVOKE;
import static io.mq.shared.history.HistoryEvent.Type.OK;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What only several entries of a Jepsen history tell: its workload, its keys, its final reads. */
final class Survey {

  private static final int MAX_NAMES = 8;

  private final List<Entry> entries = new ArrayList<>();
  private final Set<String> names = new TreeSet<>();
  private Optional<String> transactions = Optional.empty();

  /** Adds an entry of a client. */
  void add(Entry entry) {
    entries.add(entry);
    names.add(entry.f());
    if (entry.hasStep("append")) {
      transactions = Optional.of("txn-list-append");
    } else if (entry.hasStep("w")) {
      transactions = Optional.of("txn-rw-register");
    }
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns true if the entries are transactions, for which no more need to be surveyed. */
  boolean hasTransactions() {
    return transactions.isPresent();
  }

  boolean beginsWithCompletion() {
    return !entries.isEmpty() && entries.getFirst().type() != INVOKE;
  }

  /**
   * Returns the workload.
   *
   * @throws IllegalArgumentException if the operations do not tell
   */
  String workload() {
    if (transactions.isPresent()) {
      return transactions.get();
    } else if (Set.of("read", "write", "cas").containsAll(names) && has("write", "cas")) {
      return "lin-kv";
    } else if (has("broadcast")) {
      return "broadcast";
    } else if (has("add")) {
      return setOrCounter();
    } else if (has("acquire")) {
      return "lock";
    } else if (has("generate")) {
      return "unique-ids";
    } else if (has("echo")) {
      return "echo";
    } else if (has("send", "poll")) {
      return "kafka";
    } else if (has("enqueue", "dequeue", "create-topic")) {
      if (entries.getFirst().isOurs()) {
        return "queue"; // The export names every other workload.
      }
      throw undecidable("queue or at-least-once-queue");
    }
    throw undecidable("one of the workloads of chaos run");
  }

  private boolean has(String... any) {
    return List.of(any).stream().anyMatch(names::contains);
  }

  private String setOrCounter() {
    boolean hasKeys = hasKeys();
    for (Entry entry : entries) {
      if (entry.type() == OK && entry.f().equals("read")) {
        Object value =
            hasKeys && entry.value() instanceof List<?> pair && pair.size() == 2
                ? pair.getLast()
                : entry.value();
        if (value != null) {
          return value instanceof List ? "g-set" : "pn-counter";
        }
      }
    }
    throw undecidable("g-set or pn-counter");
  }

  private IllegalArgumentException undecidable(String choices) {
    return new IllegalArgumentException(
        "cannot tell the workload from %s; give --workload with %s"
            .formatted(
                names.isEmpty()
                    ? "a history without operations"
                    : "the operations "
                        + String.join(", ", names.stream().limit(MAX_NAMES).toList()),
                choices));
  }

  /**
   * Returns true if each value is a tuple of a key and the real value. Writes and compare-and-sets
   * alone may look so by chance, so a read or a nested pair must confirm it.
   */
  boolean hasKeys() {
    boolean isConfirmed = false;
    for (Entry entry : entries) {
      if (entry.type() == INVOKE) {
        if (!(entry.value() instanceof List<?> pair && pair.size() == 2)
            || (entry.f().equals("cas") && !Entry.isPair(pair.getLast()))) {
          return false;
        }
        isConfirmed |= pair.getLast() == null || entry.f().equals("cas");
      }
    }
    return isConfirmed;
  }

  /**
   * Returns the places, among the entries of clients, of the invocations of final reads. Maelstrom
   * marks them. Without marks, it is the last read of each key that succeeded, as in Jepsen.
   */
  Set<Long> finalReads() {
    boolean hasKeys = hasKeys();
    Set<Long> marked = new HashSet<>();
    Map<Object, Integer> running = new HashMap<>();
    Map<Object, Long> last = new HashMap<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.type() == INVOKE) {
        running.put(entry.process(), i);
        if (entry.isTrue("final?")) {
          marked.add((long) i);
        }
      } else if (entry.type() == OK && entry.f().equals("read") && !entry.isOurs()) {
        Integer call = running.get(entry.process());
        if (call != null) {
          Object key = hasKeys ? ((List<?>) entries.get(call).value()).getFirst() : "";
          last.merge(key, (long) call, Math::max);
        }
      }
    }
    return marked.isEmpty() && !has("final-read") ? new HashSet<>(last.values()) : marked;
  }
}
