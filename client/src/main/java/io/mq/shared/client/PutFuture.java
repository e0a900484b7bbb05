package io.mq.shared.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future of a put, or one derived from it. A callback that waits for it lets the next callbacks
 * start at once, because the completion of this future may be queued behind it.
 */
final class PutFuture<T> extends CompletableFuture<T> {

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new PutFuture<>();
  }

  @Override
  public T join() {
    beforeWait();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    beforeWait();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    beforeWait();
    return super.get(timeout, unit);
  }

  private void beforeWait() {
    if (!isDone()) {
      Callbacks.stepAside();
    }
  }
}
