package io.mq.node.replica;

import io.mq.shared.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Requests that wait for a leader to be elected. Each has a deadline in ticks. */
final class HeldRequests {

  private record Held(long deadlineTick, Runnable retry, Consumer<Answer> client) {}

  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private final int maxHeld;

  HeldRequests(int maxHeld) {
    this.maxHeld = maxHeld;
  }

  int size() {
    return held.size();
  }

  /** Holds a request, or fails it immediately if too many are held. */
  void add(long deadlineTick, Runnable retry, Consumer<Answer> client) {
    if (held.size() >= maxHeld) {
      client.accept(Answer.failed(ErrorCode.NO_LEADER));
    } else {
      held.addLast(new Held(deadlineTick, retry, client));
    }
  }

  /** Fails requests whose deadline has passed. */
  void expire(long tick) {
    while (!held.isEmpty() && held.peekFirst().deadlineTick() <= tick) {
      held.removeFirst().client().accept(Answer.failed(ErrorCode.NO_LEADER));
    }
  }

  /** Retries all requests, because a leader is known. */
  void release() {
    List<Held> all = new ArrayList<>(held);
    held.clear();
    all.forEach(request -> request.retry().run());
  }

  void failAll(ErrorCode code) {
    while (!held.isEmpty()) {
      held.removeFirst().client().accept(Answer.failed(code));
    }
  }
}
