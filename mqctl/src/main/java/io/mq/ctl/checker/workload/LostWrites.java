package io.mq.ctl.checker.workload;

import io.mq.shared.check.LinearizationSearch;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Tells a lost write from a stale read. Both are a read that misses an acknowledged write. The
 * write is lost if the final reads miss it too, at every node, although the system shows a new
 * write at once after its faults.
 */
public final class LostWrites {

  /** Begins the names of the clients that make the final reads; there is one for each node. */
  public static final String FINAL_READER = "drain";

  /** Begins the names of the clients that test whether the system serves again. */
  public static final String PROBER = "recovery";

  private LostWrites() {}

  /** Returns true if a violation is a stale read of a write that no node returns any more. */
  public static boolean isShownBy(Violation violation, History history) {
    if (violation.kind() != Violation.Kind.STALE_READ
        || history.faults().isEmpty()
        || !showsNewWrite(history)) {
      return false;
    }
    Set<String> readers = new HashSet<>();
    Map<String, Operation> lastReads = new HashMap<>();
    List<Operation> updates = new ArrayList<>();
    for (Operation each : history.operations()) {
      boolean isOfKey = violation.topic().equals(each.topic());
      if (each.process().startsWith(FINAL_READER)) {
        String reader = each.process().replaceFirst("\\.[0-9]+$", "");
        readers.add(reader);
        if (isOfKey) {
          lastReads.put(reader, each);
        }
      } else if (isOfKey && each.kind() != Operation.Kind.READ) {
        updates.add(each);
      }
    }
    List<Operation> answers =
        lastReads.values().stream().filter(it -> it.outcome() == Outcome.OK).toList();
    return lastReads.size() == readers.size()
        && lastReads.values().stream().noneMatch(it -> it.outcome() == Outcome.UNKNOWN)
        && !answers.isEmpty()
        && answers.stream().allMatch(read -> missesWrite(read, updates));
  }

  /** The control: a system that answers from an old cache misses a new write, too. */
  private static boolean showsNewWrite(History history) {
    List<Operation> probes =
        history.operations().stream()
            .filter(it -> it.process().startsWith(PROBER) && it.outcome() == Outcome.OK)
            .toList();
    Set<Object> written = new HashSet<>();
    for (Operation each : probes) {
      if (each.kind() != Operation.Kind.READ) {
        written.add(LinearizationSearch.newValue(each));
      } else if (written.contains(LinearizationSearch.seenValue(each))) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if a write was acknowledged between that of the value and the read. */
  private static boolean missesWrite(Operation read, List<Operation> updates) {
    Object value = LinearizationSearch.seenValue(read);
    long written =
        updates.stream()
            .filter(it -> Objects.equals(value, LinearizationSearch.newValue(it)))
            .mapToLong(Operation::returnIndex)
            .max()
            .orElse(value == null ? -1 : Long.MAX_VALUE);
    return updates.stream()
        .anyMatch(it ->
            it.outcome() == Outcome.OK
                && it.callIndex() > written
                && it.returnIndex() < read.callIndex());
  }
}
