package io.mq.shared.history;

import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryEvent.OperationEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Records operations and faults as events. Call {@link #invoke} before sending a request, and one
 * of {@link #ok}, {@link #fail} and {@link #info} after its response: the checker relies on the
 * order. Thread-safe; the sink gets one event at a time, in order.
 */
public final class HistoryRecorder {

  private final Consumer<? super HistoryEvent> sink;
  private final Map<Long, OperationEvent> open = new HashMap<>();
  private long nextIndex;
  private long nextOp;

  /** Creates a recorder, usually for a {@link HistoryBuilder} or {@link HistoryWriter}. */
  public HistoryRecorder(Consumer<? super HistoryEvent> sink) {
    this.sink = sink;
  }

  /**
   * Records the beginning of an operation.
   *
   * @param value the argument, or null
   * @return the {@code op} for its end
   */
  public synchronized long invoke(
      long timeNanos, String process, String f, String topic, Object value) {
    OperationEvent event =
        new OperationEvent(
            nextIndex++,
            timeNanos,
            process,
            nextOp++,
            HistoryEvent.Type.INVOKE,
            f,
            topic,
            value,
            null,
            0,
            null);
    open.put(event.op(), event);
    sink.accept(event);
    return event.op();
  }

  /**
   * Records that an operation took effect.
   *
   * @param value what was returned, or null
   */
  public void ok(long timeNanos, long op, Object value, String node, int status) {
    end(timeNanos, op, HistoryEvent.Type.OK, value, node, status, null);
  }

  /** Records that an operation did not take effect and never will. */
  public void fail(long timeNanos, long op, String node, int status, String error) {
    end(timeNanos, op, HistoryEvent.Type.FAIL, null, node, status, error);
  }

  /** Records an unknown outcome. The process must continue under a new name. */
  public void info(long timeNanos, long op, String node, int status, String error) {
    end(timeNanos, op, HistoryEvent.Type.INFO, null, node, status, error);
  }

  private synchronized void end(
      long timeNanos,
      long op,
      HistoryEvent.Type type,
      Object value,
      String node,
      int status,
      String error) {
    OperationEvent invoke = open.remove(op);
    if (invoke == null) {
      throw new IllegalArgumentException("op " + op + " is not running");
    }
    sink.accept(
        new OperationEvent(
            nextIndex++,
            timeNanos,
            invoke.process(),
            op,
            type,
            invoke.f(),
            invoke.topic(),
            Operation.Kind.of(invoke.f()).mayHaveResult() ? value : invoke.value(),
            node,
            status,
            error));
  }

  /**
   * Records the beginning of a fault.
   *
   * @return the {@code op} for its end
   */
  public synchronized long beginFault(long timeNanos, String action, String detail, String node) {
    long op = nextOp++;
    sink.accept(new FaultEvent(nextIndex++, timeNanos, op, action, detail, node));
    return op;
  }

  /** Records the end of a fault. */
  public synchronized void endFault(
      long timeNanos, long op, String action, String detail, String node) {
    sink.accept(new FaultEvent(nextIndex++, timeNanos, op, action, detail, node));
  }
}
