package io.mq.node.server.fault;

import io.mq.node.replica.codec.MessageCodec;
import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.Timers;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One direction of a connection to one peer. Buffers the messages that a fault delays, up to a
 * limit, and drops the rest. When the fault ends, the buffered messages are delivered at once and
 * in order.
 *
 * <p>Thread-safe. Messages are delivered while this object's lock is held, which keeps their order;
 * the receiver must not block.
 */
final class FaultyLink {

  /** Maximum size of the buffered messages: more than a leader sends before it awaits a reply. */
  static final int MAX_DELAYED_BYTES = 12 << 20;

  /** Maximum number of buffered messages. */
  static final int MAX_DELAYED_MESSAGES = 4096;

  /** A delayed message, and the faults that delay it. */
  private record Delayed(
      long dueNanos, long number, ByteBuffer message, List<ActiveFault> faults) {}

  private final Direction direction;
  private final NodeId peer;
  private final FaultTable table;
  private final Timers timers;
  private final BiConsumer<Direction, NodeId> reset;
  private final Consumer<ByteBuffer> next;

  private final Map<ActiveFault, Delivery.FaultState> states = new HashMap<>();
  private final PriorityQueue<Delayed> delayed =
      new PriorityQueue<>(
          ((Comparator<Delayed>) (one, other) -> Long.signum(one.dueNanos() - other.dueNanos()))
              .thenComparingLong(Delayed::number));
  private volatile int delayedCount;
  private long delayedBytes;
  private long lastNumber;

  /**
   * Creates a link.
   *
   * @param reset closes the connection
   * @param next receives the messages that the faults let pass
   */
  FaultyLink(
      Direction direction,
      NodeId peer,
      FaultTable table,
      Timers timers,
      BiConsumer<Direction, NodeId> reset,
      Consumer<ByteBuffer> next) {
    this.direction = direction;
    this.peer = peer;
    this.table = table;
    this.timers = timers;
    this.reset = reset;
    this.next = next;
  }

  /** Delivers a message now or later, or drops it. */
  void send(ByteBuffer message) {
    if (table.isEmpty() && delayedCount == 0) {
      next.accept(message);
      return;
    }
    synchronized (this) {
      List<ActiveFault> faults = table.affecting(direction, peer, MessageCodec.typeOf(message));
      releaseDue();
      if (faults.isEmpty()) {
        next.accept(message);
      } else {
        applyFaults(faults, message);
      }
    }
  }

  private void applyFaults(List<ActiveFault> faults, ByteBuffer message) {
    long now = timers.nanoTime();
    Delivery delivery = new Delivery(now);
    List<ActiveFault> delaying = new ArrayList<>();
    for (ActiveFault fault : faults) {
      if (fault.spec().effect() instanceof NetworkEffect effect) {
        long before = delivery.dueNanos();
        if (delivery.apply(effect, state(fault, now), message.remaining())) {
          fault.record(FaultEvidence.ofMessage(message.remaining()));
        }
        if (delivery.dueNanos() != before) {
          delaying.add(fault);
        }
      }
    }
    if (delivery.isReset()) {
      reset.accept(direction, peer);
    }
    for (int copy = 0; copy < delivery.copies() && !delivery.isLost(); copy++) {
      if (delivery.dueNanos() - now <= 0) {
        next.accept(message.duplicate());
      } else {
        delay(delivery.dueNanos(), now, message.duplicate(), delaying);
      }
    }
  }

  private Delivery.FaultState state(ActiveFault fault, long now) {
    return states.computeIfAbsent(
        fault, f -> new Delivery.FaultState(f.random(peer, direction == Direction.IN), now));
  }

  private void delay(long dueNanos, long now, ByteBuffer message, List<ActiveFault> delaying) {
    if (delayedBytes + message.remaining() > MAX_DELAYED_BYTES
        || delayed.size() >= MAX_DELAYED_MESSAGES) {
      return;
    }
    lastNumber++;
    delayed.add(new Delayed(dueNanos, lastNumber, message, delaying));
    delayedBytes += message.remaining();
    delayedCount = delayed.size();
    timers.after(dueNanos - now, this::releaseDue);
  }

  /** Delivers the messages that are due. */
  private synchronized void releaseDue() {
    long now = timers.nanoTime();
    while (!delayed.isEmpty() && delayed.peek().dueNanos() - now <= 0) {
      deliver(delayed.remove());
    }
  }

  /** Delivers the messages whose faults have ended. */
  synchronized void faultsChanged() {
    releaseDue();
    states.keySet().removeIf(fault -> !table.isActive(fault));
    List<Delayed> released = new ArrayList<>();
    delayed.removeIf(
        message -> message.faults().stream().noneMatch(table::isActive) && released.add(message));
    released.sort(Comparator.comparingLong(Delayed::number));
    released.forEach(this::deliver);
  }

  private void deliver(Delayed message) {
    delayedBytes -= message.message().remaining();
    delayedCount = delayed.size();
    next.accept(message.message());
  }
}
