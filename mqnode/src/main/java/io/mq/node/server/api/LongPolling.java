package io.mq.node.server.api;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.replica.Answer;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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

  static final Answer EMPTY = new Answer.Done(new Result.Refused(Refusal.QUEUE_EMPTY));

  /** How many responses may be ahead of the selector, for each responder. */
  private static final int AHEAD = 4;

  /**
   * How many responses are built at once. Some of them wait for a read, so there are a few more
   * than cores.
   */
  private static final int RESPONDERS = Runtime.getRuntime().availableProcessors() + 2;

  /**
   * One put can end thousands of waits. With a thread for each, the messages of the followers would
   * stand behind them all in the JVM's queue of virtual threads, and the leader would lose its
   * quorum. The queue has at most one task for each request that waits.
   */
  private final ThreadPoolExecutor responders =
      new ThreadPoolExecutor(
          RESPONDERS,
          RESPONDERS,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofVirtual().name("responder").factory());

  private final AtomicInteger responses = new AtomicInteger();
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
    responders.allowCoreThreadTimeOut(true);
  }

  /**
   * Executes a command that receives messages, and responds when there are some or the time is up.
   * The command takes no message once the client has disconnected. If the port has no room for a
   * wait, the request gets the messages that are ready, or else is refused.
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
    boolean mayWait = request.tryWait();
    // Not 0, or the request's session would remember the empty result for its retry.
    long millis = mayWait ? waitMillis : 1;
    CompletableFuture<Void> disconnected = request.startWaiting();
    request.requireClient(); // The replica serves the command at once if the topic has messages.
    CompletableFuture<Answer> answer =
        replica
            .execute(command, ReplicaClient.memory(request), millis, request.transport().stopping())
            .completeOnTimeout(NO_ANSWER, millis + timeoutMillis, TimeUnit.MILLISECONDS);
    var _ = disconnected.thenRun(() -> answer.complete(NO_ANSWER));
    return answer.thenApplyAsync(
        received -> {
          if (disconnected.isDone()) {
            throw new ApiException(ErrorCode.OUTCOME_UNKNOWN, "the client has disconnected");
          }
          if (!mayWait && received.equals(EMPTY)) {
            throw request.noRoomToWait();
          }
          keepPaceWith(request.selector());
          return respond.apply(ReplicaClient.showEntry(request, received));
        },
        responders);
  }

  /** Each response leaves work for the selector, behind which all other clients would wait. */
  private void keepPaceWith(Executor selector) {
    if (responses.incrementAndGet() % AHEAD == 0) {
      CompletableFuture.runAsync(() -> {}, selector)
          .completeOnTimeout(null, 1, TimeUnit.SECONDS)
          .join();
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
