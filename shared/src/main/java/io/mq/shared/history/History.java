package io.mq.shared.history;

import io.mq.shared.history.HistoryEvent.FaultEvent;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The operations of a run, in the order of their calls, and its faults.
 *
 * @param truncated whether the file ended in the middle of a line, which is ignored
 */
public record History(
    Header header, List<Operation> operations, List<FaultEvent> faults, boolean truncated) {

  /**
   * The first line of a history file.
   *
   * @param workload what the clients do, such as {@code queue}, which decides how it is checked
   * @param seed of the run, if any
   * @param clock the unit of {@code time}: {@code ns}
   * @param options what else decides the verdict, such as {@code availability}
   */
  public record Header(
      int version, String workload, OptionalLong seed, String clock, Map<String, String> options) {

    /** The version that is written. In version 1, all values were text. */
    public static final int VERSION = 2;

    /** Creates the header of a run. */
    public static Header of(String workload, long seed) {
      return new Header(VERSION, workload, OptionalLong.of(seed), "ns", Map.of());
    }

    /** Returns the same header with these options. */
    public Header with(Map<String, String> others) {
      return new Header(version, workload, seed, clock, others);
    }
  }

  /** Returns the first event of each fault that was active during the operation. */
  public List<FaultEvent> faultsDuring(Operation operation) {
    return faults.stream()
        .filter(fault -> isBeginning(fault) && precedesEnd(fault, operation))
        .filter(fault -> endOf(fault) > operation.callIndex())
        .toList();
  }

  /** Returns true if a fault had begun when the operation ended. */
  public boolean hasFaultBeforeEnd(Operation operation) {
    return !faults.isEmpty() && precedesEnd(faults.getFirst(), operation);
  }

  /**
   * A fault gets its index only once it has been injected, but the time at which that began. So an
   * operation that it has broken may have a lower index.
   */
  private static boolean precedesEnd(FaultEvent fault, Operation operation) {
    return fault.index() < operation.returnIndex() || fault.timeNanos() < operation.endNanos();
  }

  /** Counts the operations that succeeded while a fault was active. */
  public long doneDuringFaults() {
    NavigableMap<Long, Integer> active = new TreeMap<>();
    Set<Long> begun = new HashSet<>();
    Set<Long> ended = new HashSet<>();
    for (FaultEvent fault : faults) {
      if (fault.op() >= 0 && !begun.add(fault.op())) {
        ended.add(fault.op());
      }
      active.put(fault.index(), begun.size() - ended.size());
    }
    return operations.stream()
        .filter(operation -> operation.outcome() == Operation.Outcome.OK)
        .map(operation -> active.floorEntry(operation.returnIndex()))
        .filter(entry -> entry != null && entry.getValue() > 0)
        .count();
  }

  private boolean isBeginning(FaultEvent fault) {
    return fault.op() >= 0
        && faults.stream()
            .noneMatch(other -> other.op() == fault.op() && other.index() < fault.index());
  }

  private long endOf(FaultEvent beginning) {
    return faults.stream()
        .filter(other -> other.op() == beginning.op() && other.index() > beginning.index())
        .mapToLong(FaultEvent::index)
        .findFirst()
        .orElse(Operation.NEVER);
  }
}
