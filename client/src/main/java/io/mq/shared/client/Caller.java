package io.mq.shared.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

/** Makes the attempts of a {@link Call} on the thread that calls it. Thread-safe. */
final class Caller {

  private static final long STATUS_TIMEOUT_MILLIS = 500;

  /** Far more than a cluster has nodes. Redirects may name any number of them over time. */
  private static final int MAX_LANES = 256;

  /** Passes the time between two attempts. */
  interface Pause {
    /** Returns false if the call is to give up. */
    boolean pass(Call<?> call);
  }

  /** A node that reports to be the leader. */
  private record Claim(String url, long term) {}

  private final Http http;
  private final Route route;
  private final Background background;
  private final Transfers transfers;
  private final Map<String, Lane> lanes = new ConcurrentHashMap<>();

  Caller(Http http, Route route, Background background) {
    this.http = http;
    this.route = route;
    this.background = background;
    this.transfers = new Transfers(http, route, background);
  }

  /** Runs a call to its end, and returns its outcome. */
  <T> Outcome<T> run(Call<T> call, Pause pause) {
    while (call.outcome() == null) {
      if (findLeader(call.leftMillis(Clock.now()))) {
        attempt(call);
      } else {
        call.foundNoLeader(Clock.now());
      }
      if (call.outcome() == null) {
        call.resume(pause.pass(call) && !Thread.currentThread().isInterrupted(), Clock.now());
      }
    }
    return call.outcome();
  }

  private void attempt(Call<?> call) {
    Call.Attempt attempt = call.begin(Clock.now());
    Change change = attempt.change();
    try {
      Reply reply =
          change.operation() == null
              ? transfers.send(attempt.url(), change.request(), attempt.patience())
              : lane(attempt.url()).send(change, attempt.patience());
      call.answered(reply, Clock.now());
    } catch (NoResponseException e) {
      call.lost(e, Clock.now());
    }
  }

  /** The usual {@link Pause}. */
  static boolean sleep(Call<?> call) {
    try {
      if (call.pauseMillis() > 0) {
        Thread.sleep(call.pauseMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return true;
  }

  /** Returns the way to a node for operations that may share requests. */
  Lane lane(String url) {
    Lane lane = lanes.get(url);
    if (lane != null) {
      return lane;
    }
    if (lanes.size() >= MAX_LANES) {
      lanes.clear(); // Those in use still serve the operations that they have.
    }
    return lanes.computeIfAbsent(url, node -> new Lane(node, transfers, background));
  }

  /**
   * Finds the leader among nodes that do not redirect by asking each for {@code GET /status}.
   * Returns false if no node leads.
   */
  private boolean findLeader(long timeoutMillis) {
    if (!route.settings.asksForLeader() || route.knowsLeader()) {
      return true;
    }
    List<CompletableFuture<Optional<Claim>>> claims = new ArrayList<>();
    try (ExecutorService threads = CallThreads.open()) {
      for (String url : route.urls()) {
        claims.add(CompletableFuture.supplyAsync(() -> claim(url, timeoutMillis), threads));
      }
    }
    Optional<Claim> latest =
        claims.stream()
            .flatMap(claim -> claim.join().stream())
            .max(Comparator.comparingLong(Claim::term));
    latest.ifPresent(claim -> route.learnLeader(claim.url()));
    return latest.isPresent();
  }

  private Optional<Claim> claim(String url, long timeoutMillis) {
    try {
      HttpRequest request = HttpRequest.of("GET", "/status");
      HttpResponse status = http.send(url, request, Math.min(timeoutMillis, STATUS_TIMEOUT_MILLIS));
      route.learnStatus(status);
      return Replies.leads(status)
          ? Optional.of(new Claim(url, status.json().number("term", 0)))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
