package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command.InSession;
import io.mq.node.queue.command.Result;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Pipelining;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Holds puts back until the put that they {@linkplain InSession#after follow} has been applied. A
 * client can thus have several under way, on connections that overtake each other, and they still
 * take effect in order and without a gap.
 *
 * <p>An applied answer never changes, so the leader can check this alone, before it proposes.
 */
final class ChainedPuts {

  private record Held(InSession put, long deadlineTick, Runnable run, Consumer<Answer> client) {}

  private final int maxHeld;
  private final long holdTicks;
  private List<Held> held = new ArrayList<>();

  ChainedPuts(int maxHeld, long tickMillis) {
    this.maxHeld = maxHeld;
    this.holdTicks = Pipelining.MAX_HOLD_MILLIS / tickMillis;
  }

  int size() {
    return held.size();
  }

  /** Adds a put. The next {@link #release} looks at it. */
  void add(InSession put, long tick, Runnable run, Consumer<Answer> client) {
    if (held.size() >= maxHeld) {
      client.accept(Answer.failed(ErrorCode.BUSY));
    } else {
      held.add(new Held(put, tick + holdTicks, run, client));
    }
  }

  /** Runs the puts whose turn has come, and refuses those whose turn will not come in time. */
  void release(QueueState queues, long tick, long logTimeMillis) {
    if (held.isEmpty()) {
      return;
    }
    List<Held> all = held;
    held = new ArrayList<>();
    for (Held each : all) {
      Optional<Result> earlier = queues.answerBefore(each.put(), logTimeMillis);
      if (earlier.isPresent() && !(earlier.get() instanceof Result.Refused)) {
        each.run().run();
      } else if (earlier.isPresent() || tick >= each.deadlineTick()) {
        String why = "the request " + each.put().after() + " of the session has not succeeded";
        each.client().accept(Answer.failed(ErrorCode.BUSY, why));
      } else {
        held.add(each);
      }
    }
  }

  /** Refuses all puts. None of them has been proposed. */
  void failAll(ErrorCode code) {
    if (!held.isEmpty()) {
      List<Held> all = held;
      held = new ArrayList<>();
      all.forEach(each -> each.client().accept(Answer.failed(code)));
    }
  }
}
