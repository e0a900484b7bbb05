package io.mq.ctl.os.sandbox.net;

import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Effect.Bandwidth;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Duplicate;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.Effect.Reorder;
import io.mq.shared.fault.Effect.Reset;
import io.mq.shared.fault.PacketCount;
import io.mq.shared.id.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * One fault on one direction of one link. It decides the fate of each packet, counts it, and keeps
 * the packets that it delays, first in, first out. Times are nanoseconds that start at 0.
 */
final class Stage {

  /** What happens to a packet. */
  enum Fate {
    PASSES,
    DROPPED,
    /** It passes twice. */
    COPIED,
    /** Both ends get a TCP reset instead. */
    RESET,
    /** It waits in this stage. */
    HELD,
    /** It should have waited, but is dropped for lack of room. */
    OVERFLOWED
  }

  static final long NEVER = Long.MAX_VALUE;

  /** Like a router, a slow link drops what would wait longer, which makes TCP slow down. */
  private static final long MAX_BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Held(Packet packet, long due) {}

  private final ActiveFault fault;
  private final NetworkEffect effect;
  private final String from;
  private final String to;
  private final RandomGenerator random;
  private final Budget budget;
  private final Deque<Held> held = new ArrayDeque<>();

  Stage(ActiveFault fault, NodeId from, NodeId to, Budget budget) {
    this.fault = fault;
    this.effect = (NetworkEffect) fault.spec().effect();
    this.from = from.toString();
    this.to = to.toString();
    this.random = fault.random((Addresses.bits(from) & 255) << 8 | (Addresses.bits(to) & 255));
    this.budget = budget;
  }

  ActiveFault fault() {
    return fault;
  }

  /** Returns the place of this stage on its link. Packets are lost before they take up room. */
  int rank() {
    return switch (effect) {
      case Block _ -> 0;
      case Drop _ -> 1;
      case Reset _ -> 2;
      case Duplicate _ -> 3;
      case Bandwidth _ -> 4;
      case Delay _ -> 5;
      case Reorder _ -> 6;
    };
  }

  boolean blocks() {
    return effect instanceof Block;
  }

  boolean copies() {
    return effect instanceof Duplicate;
  }

  Fate meet(Packet packet, long now) {
    int port = fault.spec().port();
    if ((port != 0 && !packet.hasPort(port)) || (effect instanceof Reset && !packet.hasTcpData())) {
      return Fate.PASSES;
    }
    Fate fate = decide(packet, now);
    fault.record(
        new PacketCount(from, to, 1, fate == Fate.PASSES ? 0 : 1, fate == Fate.OVERFLOWED ? 1 : 0));
    return fate;
  }

  private Fate decide(Packet packet, long now) {
    long free = held.isEmpty() ? now : Math.max(now, held.getLast().due());
    return switch (effect) {
      case Block _ -> Fate.DROPPED;
      case Drop(double rate) -> hits(rate) ? Fate.DROPPED : Fate.PASSES;
      case Reset(double rate) -> hits(rate) ? Fate.RESET : Fate.PASSES;
      case Duplicate(double rate) -> hits(rate) ? Fate.COPIED : Fate.PASSES;
      case Bandwidth(long bytesPerSecond) ->
          free - now > MAX_BACKLOG_NANOS
              ? Fate.OVERFLOWED
              : hold(packet, free + TimeUnit.SECONDS.toNanos(packet.size()) / bytesPerSecond);
      case Delay(long millis, long jitter) ->
          hold(packet, Math.max(free, after(now, millis + random.nextLong(-jitter, jitter + 1))));
      case Reorder(double rate, long millis) ->
          hits(rate) ? hold(packet, after(now, millis)) : Fate.PASSES;
    };
  }

  private static long after(long now, long millis) {
    return now + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private boolean hits(double rate) {
    return random.nextDouble() < rate;
  }

  private Fate hold(Packet packet, long due) {
    if (!budget.take(packet)) {
      return Fate.OVERFLOWED;
    }
    held.addLast(new Held(packet, due));
    return Fate.HELD;
  }

  /** Returns when the next packet may leave, or {@link #NEVER}. */
  long nextDue() {
    return held.isEmpty() ? NEVER : held.getFirst().due();
  }

  /** Removes the next packet, if it may leave at that time. */
  Optional<Packet> release(long time) {
    if (held.isEmpty() || nextDue() > time) {
      return Optional.empty();
    }
    Packet packet = held.removeFirst().packet();
    budget.giveBack(packet);
    return Optional.of(packet);
  }
}
