package io.mq.shared.history;

import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryEvent.OperationEvent;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Builds a history from its events. For one thread. */
public final class HistoryBuilder implements Consumer<HistoryEvent> {

  private record Pending(int slot, OperationEvent invoke) {}

  private final History.Header header;
  private final List<Operation> operations;
  private final List<FaultEvent> faults = new ArrayList<>();
  private final Map<Long, Pending> pending = new HashMap<>();
  private long lastIndex = -1;

  /** Creates a builder. */
  public HistoryBuilder(History.Header header) {
    this(header, new ArrayList<>());
  }

  /**
   * Creates a builder that keeps the operations in an empty list of the caller. It adds null for
   * each call, and sets that place once.
   */
  public HistoryBuilder(History.Header header, List<Operation> store) {
    this.header = header;
    this.operations = store;
  }

  /**
   * Adds the next event.
   *
   * @throws IllegalArgumentException if its index does not increase, or it does not fit the earlier
   *     events of its operation
   */
  @Override
  public void accept(HistoryEvent event) {
    if (event.index() <= lastIndex) {
      throw new IllegalArgumentException(
          "index must increase; got " + event.index() + " after " + lastIndex);
    }
    lastIndex = event.index();
    switch (event) {
      case FaultEvent fault -> faults.add(fault);
      case OperationEvent operation -> {
        if (operation.type() == HistoryEvent.Type.INVOKE) {
          begin(operation);
        } else {
          end(operation);
        }
      }
    }
  }

  private void begin(OperationEvent invoke) {
    if (!Operation.Kind.of(invoke.f()).accepts(invoke.value())) {
      throw new IllegalArgumentException(
          "op %d is invoked without the value that %s needs".formatted(invoke.op(), invoke.f()));
    }
    Pending before = pending.put(invoke.op(), new Pending(operations.size(), invoke));
    if (before != null) {
      throw new IllegalArgumentException("op " + invoke.op() + " is invoked twice");
    }
    operations.add(null);
  }

  private void end(OperationEvent end) {
    Pending begun = pending.remove(end.op());
    if (begun == null) {
      throw new IllegalArgumentException("op " + end.op() + " has no invoke, or a second end");
    }
    OperationEvent invoke = begun.invoke();
    if (!invoke.f().equals(end.f()) || !invoke.topic().equals(end.topic())) {
      throw new IllegalArgumentException("op " + end.op() + " ends with a different f or topic");
    }
    boolean known = end.type() != HistoryEvent.Type.INFO;
    Outcome outcome =
        switch (end.type()) {
          case OK -> Outcome.OK;
          case FAIL -> Outcome.FAIL;
          case INFO -> Outcome.UNKNOWN;
          case INVOKE -> throw new IllegalStateException("not an end");
        };
    operations.set(
        begun.slot(),
        operation(
            invoke,
            end,
            outcome,
            known ? end.index() : Operation.NEVER,
            known ? end.timeNanos() : Operation.NEVER));
  }

  private static Operation operation(
      OperationEvent invoke,
      OperationEvent end,
      Outcome outcome,
      long returnIndex,
      long returnNanos) {
    Operation.Kind kind = Operation.Kind.of(invoke.f());
    boolean isRead = kind == Operation.Kind.READ || kind == Operation.Kind.DEQUEUE;
    return new Operation(
        invoke.op(),
        invoke.process(),
        invoke.f(),
        invoke.topic(),
        isRead ? null : invoke.value(),
        outcome == Outcome.OK && kind.mayHaveResult() ? end.value() : null,
        outcome,
        invoke.index(),
        invoke.timeNanos(),
        returnIndex,
        returnNanos,
        end.node() == null ? invoke.node() : end.node(),
        end.status(),
        end.error());
  }

  /** Returns the history. Operations without an end have an unknown outcome. */
  public History build() {
    return build(new ArrayList<>(operations), false);
  }

  /** Returns the history without copying it. No event may follow. */
  public History finish(boolean truncated) {
    return build(operations, truncated);
  }

  private History build(List<Operation> all, boolean truncated) {
    for (Pending open : pending.values()) {
      OperationEvent invoke = open.invoke();
      all.set(
          open.slot(),
          operation(invoke, invoke, Outcome.UNKNOWN, Operation.NEVER, Operation.NEVER));
    }
    return new History(header, all, List.copyOf(faults), truncated);
  }
}
