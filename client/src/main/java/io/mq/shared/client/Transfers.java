package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.mq.shared.client.Http.BodyReader;
import io.mq.shared.wire.Headers;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sends requests for as long as their {@link Link} allows. Thread-safe. */
final class Transfers {

  /** On a link that is full, a probe may take as long as any other request. */
  private static final int PROBE_MILLIS = 10_000;

  private interface Exchange<T> {
    T run(long timeoutMillis, Http.Observer observer) throws NoResponseException;
  }

  /** Connects the decisions about one transfer with its call. */
  private static final class Watched implements Link.Carrier, Http.Observer {
    final CountDownLatch isDecided = new CountDownLatch(1);
    final int connectMillis;
    volatile Link.Transfer transfer;
    volatile boolean isAbandoned;
    volatile Runnable cancel;

    Watched(int connectMillis) {
      this.connectMillis = connectMillis;
    }

    @Override
    public void admit() {
      isDecided.countDown();
    }

    @Override
    public void abandon() {
      isAbandoned = true;
      isDecided.countDown();
      if (cancel != null) {
        cancel.run();
      }
    }

    @Override
    public int connectMillis() {
      return connectMillis;
    }

    @Override
    public void started(Runnable cancelCall) {
      cancel = cancelCall;
      if (isAbandoned) {
        cancelCall.run();
      }
    }

    @Override
    public void connected() {
      transfer.connected(Clock.now());
    }

    @Override
    public void received() {
      transfer.received(Clock.now());
    }
  }

  private final Http http;
  private final Route route;
  private final Background background;
  private final AtomicBoolean isChecking = new AtomicBoolean();

  Transfers(Http http, Route route, Background background) {
    this.http = http;
    this.route = route;
    this.background = background;
  }

  HttpResponse send(String url, HttpRequest request, Patience patience) throws NoResponseException {
    return run(
        url,
        request,
        patience,
        (millis, observer) -> http.send(url, marked(request), millis, observer));
  }

  /** See {@link Http#stream}. */
  Optional<HttpResponse> stream(
      String url, HttpRequest request, Patience patience, BodyReader<?> reader)
      throws NoResponseException {
    return run(
        url,
        request,
        patience,
        (millis, observer) -> http.stream(url, marked(request), millis, observer, reader));
  }

  private HttpRequest marked(HttpRequest request) {
    HttpRequest sent = route.listener == null ? request : request.with(Headers.SHOW_ENTRY, "true");
    return route.asksForForwarding(Clock.now()) ? sent.with(Headers.FORWARD, "true") : sent;
  }

  private <T> T run(String url, HttpRequest request, Patience patience, Exchange<T> exchange)
      throws NoResponseException {
    long start = Clock.now();
    Watched watched = new Watched(patience.connectMillis());
    watched.transfer = route.link.begin(url, request.body().length(), patience, watched, start);
    keepChecking();
    T response;
    try {
      awaitAdmission(watched);
      long left = Math.ceilDiv(patience.deadline() - Clock.now(), 1_000_000);
      response = exchange.run(patience.isStrict() ? left : Http.NO_TIMEOUT, watched);
    } catch (NoResponseException e) {
      long now = Clock.now();
      long progress = route.link.end(watched.transfer, false, now);
      throw watched.isAbandoned
          ? e.asTimeout(NANOSECONDS.toMillis(now - start)).after(progress)
          : e.after(progress);
    } catch (RuntimeException | Error e) {
      route.link.end(watched.transfer, false, Clock.now());
      throw e;
    }
    route.link.end(watched.transfer, true, Clock.now());
    return response;
  }

  private static void awaitAdmission(Watched watched) throws NoResponseException {
    try {
      if (watched.isDecided.getCount() > 0) {
        watched.isDecided.await();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NoResponseException("interrupted", false, false, false, null);
    }
    if (watched.isAbandoned) {
      throw new NoResponseException("not sent", true, false, true, null);
    }
  }

  private void keepChecking() {
    if (!isChecking.get() && isChecking.compareAndSet(false, true)) {
      background.runAfter(this::check, Link.CHECK_NANOS);
    }
  }

  private void check() {
    try {
      for (String url : route.link.check(route.urls(), Clock.now())) {
        background.execute(() -> probe(url));
      }
    } finally {
      isChecking.set(false);
      if (!route.link.isIdle()) {
        keepChecking();
      }
    }
  }

  private void probe(String url) {
    HttpResponse response;
    try {
      HttpRequest status = HttpRequest.of("GET", "/status");
      response = http.send(url, status, PROBE_MILLIS, () -> PROBE_MILLIS);
    } catch (NoResponseException | IllegalArgumentException e) {
      response = null;
    }
    route.link.probed(
        url, response != null, response != null && Replies.leads(response), Clock.now());
  }
}
