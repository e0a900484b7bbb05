package io.mq.node.raft;

import io.mq.node.raft.Output.Envelope;
import io.mq.shared.id.NodeId;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Carries out each {@link Output} of a core in the order of its contract (see the package's
 * description), and holds messages back until the writes they depend on are durable (lesson 10).
 * The caller reads {@link Output#proposal()} and {@link Output#admin()} itself.
 *
 * <p>One handler belongs to one core. Not thread-safe.
 */
public final class OutputHandler {

  /**
   * Limit on held messages. If a disk hangs for long, the oldest are dropped like messages lost in
   * the network; their receivers have retried by then.
   */
  static final int MAX_HELD = 8192;

  /** What an output does to the node around the core. */
  public interface Effects {

    /** Replaces the log and the applied state with a snapshot that is durable already. */
    void restore(SnapshotPoint snapshot);

    /** Starts a write; {@link OutputHandler#forced} and {@link Input.Persisted} report its end. */
    void write(Output.Write write);

    /** Handles the end of a disk repair, see {@link Output#repaired()}. */
    void repaired();

    /** Sends a message without waiting. */
    void send(Envelope envelope);

    /** Starts sending the newest snapshot; {@link Input.SnapshotSent} reports the end. */
    void sendSnapshot(NodeId follower);

    /** Applies a committed entry. */
    void apply(Entry entry);

    /** Answers a read, once everything up to its index is applied. */
    void answer(Output.ReadAnswer answer);
  }

  private record Held(long sequence, Envelope envelope) {}

  private final Effects effects;
  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private long lastWrite;
  private long forced;

  /** Creates the handler of a core that has just started. */
  public OutputHandler(Effects effects) {
    this.effects = effects;
  }

  /** Carries out an output, before the core's next step. */
  public void handle(Output output) {
    // Loops, because until the JVM has optimized this method, creating a lambda that captures
    // something is a call into the JVM. Most of these lists are empty, and a put takes many steps.
    if (output.restore().isPresent()) {
      effects.restore(output.restore().get());
    }
    if (output.write().isPresent()) {
      lastWrite = output.write().get().sequence();
      effects.write(output.write().get());
    }
    if (output.repaired()) {
      effects.repaired();
    }
    for (Envelope envelope : output.sendNow()) {
      effects.send(envelope);
    }
    for (NodeId follower : output.sendSnapshot()) {
      effects.sendSnapshot(follower);
    }
    for (Envelope envelope : output.sendAfterPersist()) {
      sendAfterPersist(envelope);
    }
    for (Entry entry : output.committed()) {
      effects.apply(entry);
    }
    for (Output.ReadAnswer answer : output.reads()) {
      effects.answer(answer);
    }
  }

  private void sendAfterPersist(Envelope envelope) {
    if (forced >= lastWrite) {
      effects.send(envelope);
      return;
    }
    if (held.size() == MAX_HELD) {
      held.removeFirst();
    }
    held.addLast(new Held(lastWrite, envelope));
  }

  /** Sends the messages that waited for writes up to {@code sequence}, which are now durable. */
  public void forced(long sequence) {
    forced = Math.max(forced, sequence);
    while (!held.isEmpty() && held.peekFirst().sequence() <= forced) {
      Envelope envelope = held.removeFirst().envelope();
      boolean isCovered =
          !held.isEmpty()
              && held.peekFirst().sequence() <= forced
              && covers(held.peekFirst().envelope(), envelope);
      if (!isCovered) {
        effects.send(envelope);
      }
    }
  }

  /** Returns true if {@code later} acknowledges everything that {@code earlier} does. */
  private static boolean covers(Envelope later, Envelope earlier) {
    return later.to().equals(earlier.to())
        && later.message() instanceof Message.AppendAccepted next
        && earlier.message() instanceof Message.AppendAccepted first
        && next.term().equals(first.term())
        && !next.matchIndex().isBefore(first.matchIndex())
        && next.round() >= first.round();
  }

  /** Returns the messages that wait for a write, for inspection. */
  public List<Envelope> heldMessages() {
    return held.stream().map(Held::envelope).toList();
  }
}
