package io.mq.ctl.os.proxy;

import io.mq.ctl.os.proxy.LinkFaults.Passage.Fate;
import io.mq.ctl.os.sidecar.FaultTables;
import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.Bandwidth;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Reset;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.WeakHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** Applies the active faults to streams and messages between nodes. Thread-safe. */
public final class LinkFaults implements AutoCloseable {

  /** Limits the bytes that delays buffer for all connections. */
  static final int MAX_DELAYED_BYTES = 64 << 20;

  /** Limits the connections in {@link #holdUntilUndisturbed}. */
  static final int MAX_HELD = 8;

  /**
   * The combined effect of all faults on the next piece of a stream.
   *
   * @param bytesPerSecond 0 for no limit
   */
  public record Passage(Fate fate, boolean blocked, long delayMillis, long bytesPerSecond) {

    /** What happens to a piece. */
    public enum Fate {
      PASSES,
      /** The piece and everything after it is lost: a stream cannot have holes. */
      LOST,
      /** The connection is reset. */
      RESET
    }

    static final Passage FREE = new Passage(Fate.PASSES, false, 0, 0);

    private Passage and(Passage other) {
      return new Passage(
          fate.compareTo(other.fate) >= 0 ? fate : other.fate,
          blocked || other.blocked,
          delayMillis + other.delayMillis,
          bytesPerSecond == 0 || other.bytesPerSecond == 0
              ? Math.max(bytesPerSecond, other.bytesPerSecond)
              : Math.min(bytesPerSecond, other.bytesPerSecond));
    }
  }

  private final Semaphore delayBuffer = new Semaphore(MAX_DELAYED_BYTES);
  private final FaultTables tables;
  private final Map<ActiveFault, RandomGenerator> randoms = new WeakHashMap<>();
  private final boolean seesMessages;
  private volatile boolean carriedTraffic;
  private int held;
  private long changes;

  /**
   * Creates a table for each node.
   *
   * @param seesMessages whether {@link #next(NodeId, NodeId, Optional)} gets types of messages
   * @param log called whenever a fault of a node begins or ends
   */
  public LinkFaults(
      Collection<NodeId> nodes, boolean seesMessages, BiConsumer<NodeId, String> log) {
    this(new FaultTables(nodes, log), seesMessages);
  }

  LinkFaults(FaultTables tables, boolean seesMessages) {
    this.tables = tables;
    this.seesMessages = seesMessages;
    tables.onChange(this::wakeWaiting);
  }

  /** Returns the faults of a node. */
  public FaultTable of(NodeId node) {
    return tables.of(node);
  }

  /**
   * Injects faults, all or none.
   *
   * @throws IllegalArgumentException if a proxy does not support a fault, or there are too many
   */
  public List<FaultView> add(NodeId node, List<FaultSpec> specs) {
    specs.forEach(this::requireSupported);
    return of(node).add(specs);
  }

  void requireSupported(FaultSpec spec) {
    spec.requireNoSandbox();
    if (!seesMessages && !spec.messages().isEmpty()) {
      throw new IllegalArgumentException(
          "a proxy cannot tell the messages of another program apart; leave messages out");
    }
    passage(spec.effect(), new SplittableRandom(0));
  }

  private static Passage passage(Effect effect, RandomGenerator random) {
    return switch (effect) {
      case Block block -> new Passage(Fate.PASSES, true, 0, 0);
      case Delay delay -> {
        long jitter =
            delay.jitterMillis() == 0
                ? 0
                : random.nextLong(-delay.jitterMillis(), delay.jitterMillis() + 1);
        yield new Passage(Fate.PASSES, false, delay.delayMillis() + jitter, 0);
      }
      case Drop drop ->
          new Passage(random.nextDouble() < drop.rate() ? Fate.LOST : Fate.PASSES, false, 0, 0);
      case Reset reset ->
          new Passage(random.nextDouble() < reset.rate() ? Fate.RESET : Fate.PASSES, false, 0, 0);
      case Bandwidth limit -> new Passage(Fate.PASSES, false, 0, limit.bytesPerSecond());
      default ->
          throw new IllegalArgumentException(
              "links between other programs only support block, delay, drop, link-reset and"
                  + " bandwidth; got "
                  + effect.type());
    };
  }

  /** Returns true if data has passed any link. If not, the nodes connect around the proxies. */
  boolean carriedTraffic() {
    return carriedTraffic;
  }

  /** Decides what happens to the next piece of a stream, which has that many bytes. */
  Passage next(NodeId from, NodeId to, int bytes) {
    return next(from, to, Optional.empty(), new FaultEvidence(0, bytes, 0, ""));
  }

  /** Decides what happens to a message. */
  public Passage next(NodeId from, NodeId to, Optional<MessageType> type) {
    return next(from, to, type, FaultEvidence.ofMessage(0));
  }

  private synchronized Passage next(
      NodeId from, NodeId to, Optional<MessageType> type, FaultEvidence traffic) {
    carriedTraffic = true;
    Passage passage = Passage.FREE;
    for (ActiveFault fault : tables.affecting(from, to, type)) {
      RandomGenerator random = randoms.computeIfAbsent(fault, each -> each.random(0));
      Passage own = passage(fault.spec().effect(), random);
      if (!own.equals(Passage.FREE)) {
        fault.record(traffic);
      }
      passage = passage.and(own);
    }
    return passage;
  }

  /** Records that traffic between two nodes has escaped the faults of their link. */
  void doubt(NodeId one, NodeId other, String reason) {
    FaultEvidence doubt = new FaultEvidence(0, 0, 0, reason);
    tables.affecting(one, other, Optional.empty()).forEach(fault -> fault.record(doubt));
    tables.affecting(other, one, Optional.empty()).forEach(fault -> fault.record(doubt));
  }

  /** Records that a node has exchanged data with a caller that may be any other node. */
  void doubtAll(NodeId node, String reason) {
    tables.nodes().forEach(other -> doubt(node, other, reason));
  }

  /**
   * Holds a connection whose caller hung up before it could be identified, as a node does that is
   * killed or times out, until no fault concerns the target. Its data then escapes none.
   *
   * @return false, at once, if that happens so often that holding all would be a fault of its own
   */
  synchronized boolean holdUntilUndisturbed(NodeId target) throws InterruptedException {
    if (held == MAX_HELD) {
      return false;
    }
    held++;
    try {
      while (tables.nodes().stream()
          .anyMatch(other -> !tables.affecting(other, target, Optional.empty()).isEmpty())) {
        wait();
      }
      return true;
    } finally {
      held--;
    }
  }

  boolean isAnyActive() {
    return tables.isAnyActive();
  }

  /** Waits until some fault is active, and returns how often the faults have changed. */
  synchronized long awaitAny() throws InterruptedException {
    while (!isAnyActive()) {
      wait();
    }
    return changes;
  }

  /** Waits until the faults have changed more often than that, or the time has passed. */
  synchronized void awaitChange(long seen, long millis) throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (changes == seen && endNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
    }
  }

  /** Holds a permit for each byte that delays may buffer. */
  Semaphore delayBuffer() {
    return delayBuffer;
  }

  /** Waits until a link is not blocked, and records what waits if it is. */
  synchronized void awaitUnblocked(NodeId from, NodeId to, FaultEvidence waiting)
      throws InterruptedException {
    tables.affecting(from, to, Optional.empty()).stream()
        .filter(FaultTables::blocks)
        .forEach(fault -> fault.record(waiting));
    while (tables.affecting(from, to, Optional.empty()).stream().anyMatch(FaultTables::blocks)) {
      wait();
    }
  }

  private synchronized void wakeWaiting() {
    changes++;
    notifyAll();
  }

  @Override
  public void close() {
    tables.close();
  }
}
