package io.mq.node.api;

import io.javalin.http.Context;
import io.mq.node.http.ApiException;
import io.mq.node.http.DisconnectWatch;
import io.mq.node.http.Transfer;
import io.mq.node.http.TransferBudget;
import io.mq.node.queue.Command;
import io.mq.node.runtime.Answer;
import io.mq.node.runtime.ReplicaPort;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Responds to requests that wait for messages. Meanwhile they need no thread and do not count as
 * requests in flight. Thread-safe.
 */
public final class LongPolling {

  /** Well below the time after which the server closes idle connections. */
  static final long MAX_WAIT_MILLIS = 30_000;

  private static final Answer NO_ANSWER =
      new Answer.Failed(ErrorCode.OUTCOME_UNKNOWN, Optional.empty());

  /** Writes the response. */
  public interface Response {
    /** Called on a thread that may block. The request's headers and body are gone by then. */
    void write(Answer answer) throws ApiException;
  }

  private final ReplicaPort replica;
  private final TransferBudget transfers;
  private final int timeoutMillis;

  /** Each request holds a permit until its response is sent. */
  private final Semaphore unanswered = new Semaphore(Integer.MAX_VALUE);

  /**
   * Creates the object for all requests.
   *
   * @param timeoutMillis time for the answer after the wait
   */
  LongPolling(ReplicaPort replica, TransferBudget transfers, int timeoutMillis) {
    this.replica = replica;
    this.transfers = transfers;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * Executes a command that receives messages, and responds when there are some or the time is up.
   * The caller must not write a response.
   */
  public void start(Context ctx, Command command, long waitMillis, Response response) {
    ctx.future(() -> respond(ctx, command, waitMillis, response));
  }

  private CompletableFuture<Void> respond(
      Context ctx, Command command, long waitMillis, Response response) {
    Transfer transfer = transfers.begin(ctx);
    CompletableFuture<Answer> answer =
        replica
            .execute(command, ReplicaClient.memory(transfer), waitMillis)
            .completeOnTimeout(NO_ANSWER, waitMillis + timeoutMillis, TimeUnit.MILLISECONDS);
    DisconnectWatch watch = DisconnectWatch.start(ctx, () -> answer.complete(NO_ANSWER));
    CompletableFuture<Void> done = new CompletableFuture<>();
    unanswered.acquireUninterruptibly();
    var _ =
        answer.thenAcceptAsync(
            received -> {
              try {
                if (send(received, response, transfer, watch)) {
                  done.complete(null); // Sends the rest of the response.
                }
              } catch (ApiException | RuntimeException | Error e) {
                done.completeExceptionally(e);
              } finally {
                unanswered.release();
              }
            },
            Thread::startVirtualThread);
    return done;
  }

  /** Returns false if Jetty has already ended the request. */
  private static boolean send(
      Answer answer, Response response, Transfer transfer, DisconnectWatch watch)
      throws ApiException {
    try (transfer) {
      if (!watch.stop()) {
        return false;
      }
      response.write(answer);
      transfer.send();
      return true;
    }
  }

  /** Waits until all requests have their responses. Returns false on timeout. */
  boolean awaitResponses(long timeoutMillis) throws InterruptedException {
    if (!unanswered.tryAcquire(Integer.MAX_VALUE, timeoutMillis, TimeUnit.MILLISECONDS)) {
      return false;
    }
    unanswered.release(Integer.MAX_VALUE);
    return true;
  }
}
