package io.mq.node.api;

import io.mq.node.http.ApiException;
import io.mq.node.http.HttpRequest;
import io.mq.node.http.HttpResponse;
import io.mq.node.loop.ReplicaPort;
import io.mq.node.queue.command.Command;
import io.mq.node.replica.Answer;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Responds to requests that wait for messages. Meanwhile they need no thread and do not count as
 * requests in flight. Thread-safe.
 */
public final class LongPolling {

  /** Well below the time after which the server closes idle connections. */
  static final long MAX_WAIT_MILLIS = 30_000;

  private static final Answer NO_ANSWER =
      new Answer.Failed(ErrorCode.OUTCOME_UNKNOWN, Optional.empty());

  private final ReplicaPort replica;
  private final int timeoutMillis;

  /** Each request holds a permit until its response is sent. */
  private final Semaphore unanswered = new Semaphore(Integer.MAX_VALUE);

  /**
   * Creates the object for all requests.
   *
   * @param timeoutMillis time for the answer after the wait
   */
  LongPolling(ReplicaPort replica, int timeoutMillis) {
    this.replica = replica;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * Executes a command that receives messages, and responds when there are some or the time is up.
   * The command takes no message once the client has disconnected.
   *
   * @param respond called on a thread that may block; the request's body is gone by then
   */
  public CompletableFuture<HttpResponse> start(
      HttpRequest request,
      Command command,
      long waitMillis,
      Function<Answer, HttpResponse> respond) {
    unanswered.acquireUninterruptibly();
    request.whenEnded(unanswered::release);
    CompletableFuture<Void> disconnected = request.startWaiting();
    CompletableFuture<Answer> answer =
        replica
            .execute(command, ReplicaClient.memory(request), waitMillis)
            .completeOnTimeout(NO_ANSWER, waitMillis + timeoutMillis, TimeUnit.MILLISECONDS);
    var _ = disconnected.thenRun(() -> answer.complete(NO_ANSWER));
    // Thousands of clients may disconnect at once, which must not start a thread for each.
    return answer.thenComposeAsync(
        received ->
            disconnected.isDone()
                ? CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.OUTCOME_UNKNOWN, "the client has disconnected"))
                : request.onThread(() -> respond.apply(received)),
        request.selector());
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
