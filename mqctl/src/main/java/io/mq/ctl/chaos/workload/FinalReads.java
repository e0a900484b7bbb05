package io.mq.ctl.chaos.workload;

import io.mq.ctl.chaos.workload.Generator.Drained;
import io.mq.shared.history.Operation.Outcome;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Reads the state of every node at the end of a run. */
final class FinalReads {

  private static final long PAUSE_MILLIS = 50;

  /** A node that refuses this often in a row serves no reads, as the followers of some systems. */
  private static final int MAX_REFUSALS = 20;

  private FinalReads() {}

  /** Returns the operation that reads like {@code read}, but must be complete. */
  static Call of(Call read) {
    Call.Result result = read.result().orElseThrow();
    return Call.named("final-read")
        .sentAs(read.type())
        .returning(result.field(), result.shape())
        .saying(operation -> "final read of " + operation.topic());
  }

  /**
   * Gives the nodes time to converge, and then reads from each one once. Watching them converge
   * would falsify the result: nodes may agree before they have the last changes, and a read may
   * bring a stale node up to date.
   */
  static Drained afterConvergence(
      Call read, List<String> keys, int nodes, IntFunction<Session> clients, long idleMillis)
      throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(idleMillis);
    return now(read, keys, nodes, clients, idleMillis);
  }

  /** Reads each key from each node that serves reads. Repeats only reads that fail. */
  static Drained now(
      Call read, List<String> keys, int nodes, IntFunction<Session> clients, long idleMillis)
      throws InterruptedException {
    List<Session> readers = IntStream.range(0, nodes).mapToObj(clients).toList();
    for (String key : keys) {
      boolean isRead = false;
      String refusal = "";
      for (Session reader : readers) {
        Reply reply = read(reader, read, key, idleMillis);
        if (reply.outcome() == Outcome.UNKNOWN) {
          return new Drained(
              0, "not every node returns %s: %s: %s".formatted(key, reply.node(), reply.error()));
        }
        isRead |= reply.isOk();
        refusal = reply.error();
      }
      if (!isRead) {
        return new Drained(0, "no node returns " + key + ": " + refusal);
      }
    }
    return Drained.COMPLETE;
  }

  private static Reply read(Session reader, Call read, String key, long idleMillis)
      throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(idleMillis);
    int refusals = 0;
    while (true) {
      Reply reply = reader.perform(read, key, null);
      refusals = reply.outcome() == Outcome.FAIL ? refusals + 1 : 0;
      if (reply.isOk() || refusals == MAX_REFUSALS || System.nanoTime() - endNanos > 0) {
        return reply;
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }
}
