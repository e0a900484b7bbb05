package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import okhttp3.Dns;
import okhttp3.Interceptor;
import okhttp3.Response;

/**
 * Resolves names on other threads, because neither a timeout nor an interrupt ends a lookup of the
 * system. A call waits only until it is cancelled. Thread-safe.
 */
final class Lookups implements Dns {

  private static final long POLL_MILLIS = 10;

  /** The name server has not answered yet. */
  static final class LateException extends UnknownHostException {

    LateException(String host) {
      super("the name " + host + " was not resolved in time");
    }
  }

  private record Waiter(okhttp3.Call call, int limitMillis) {}

  /** OkHttp does not tell a resolver for which call it works, but asks on that call's thread. */
  private static final ThreadLocal<Waiter> WAITER = new ThreadLocal<>();

  private final Dns system;

  /** One for each name, so that retries add no threads, and a slow lookup serves a later retry. */
  private final Map<String, CompletableFuture<List<InetAddress>>> running =
      new ConcurrentHashMap<>();

  Lookups(Dns system) {
    this.system = system;
  }

  /**
   * Continues a call, which may then look names up.
   *
   * @param limitMillis for each lookup; 0 if only the end of the call limits it
   */
  static Response proceed(Interceptor.Chain chain, int limitMillis) throws IOException {
    WAITER.set(new Waiter(chain.call(), limitMillis));
    try {
      return chain.proceed(chain.request());
    } finally {
      WAITER.remove();
    }
  }

  @Override
  public List<InetAddress> lookup(String host) throws UnknownHostException {
    Waiter waiter = WAITER.get();
    long start = Clock.now();
    CompletableFuture<List<InetAddress>> result = running.computeIfAbsent(host, this::start);
    while (true) {
      try {
        return result.get(POLL_MILLIS, MILLISECONDS);
      } catch (TimeoutException e) {
        long limit = MILLISECONDS.toNanos(waiter.limitMillis());
        if (waiter.call().isCanceled() || (limit > 0 && Clock.now() - start > limit)) {
          throw new LateException(host);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new LateException(host);
      } catch (ExecutionException e) {
        throw (UnknownHostException) new UnknownHostException(host).initCause(e.getCause());
      }
    }
  }

  private CompletableFuture<List<InetAddress>> start(String host) {
    CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
    Runnable lookup =
        () -> {
          try {
            result.complete(system.lookup(host));
          } catch (UnknownHostException | RuntimeException e) {
            result.completeExceptionally(e);
          } finally {
            running.remove(host);
          }
        };
    Thread.ofPlatform().daemon().name("mq-lookup").start(lookup);
    return result;
  }
}
