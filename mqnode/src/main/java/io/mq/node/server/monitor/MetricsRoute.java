package io.mq.node.server.monitor;

import io.mq.node.replica.ReplicaStatus;
import io.mq.node.server.http.Access;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.node.server.loop.NodeLoop;
import io.mq.shared.wire.ErrorCode;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/** The route {@code /metrics}, in the text format of Prometheus. Thread-safe. */
public final class MetricsRoute {

  /** Scrapes take turns, so that many of them cannot keep the event loop busy. */
  private static final int MAX_WAITING_SCRAPES = 8;

  /** Approximate heap size of a series until it is sent. */
  private static final long SERIES_BYTES = 128;

  /** Reads the state of the node outside its replica. May block. */
  @FunctionalInterface
  public interface ResourceReader {
    /** Returns the current state. */
    Resources read() throws IOException;
  }

  private final NodeLoop loop;
  private final long tickMillis;
  private final Instruments instruments;
  private final Probes probes;
  private final TopicSampler topics;
  private final ResourceReader resources;
  private final ReentrantLock turn = new ReentrantLock(true);

  /**
   * Creates the route of a node.
   *
   * @param maxTopics how many topics get series of their own
   */
  public MetricsRoute(
      NodeLoop loop,
      long tickMillis,
      Instruments instruments,
      Probes probes,
      int maxTopics,
      ResourceReader resources) {
    this.loop = loop;
    this.tickMillis = tickMillis;
    this.instruments = instruments;
    this.probes = probes;
    this.topics = new TopicSampler(loop, maxTopics);
    this.resources = resources;
  }

  /** Returns the route. A node that admits no more clients still answers it. */
  public Route route() {
    Route.Handler handler = Route.Handler.blocking(request -> respond(request.caller()::sees));
    return Route.exempt(
        Route.Method.GET, "/metrics", Route.Serving.JAVALIN, Access.ANY_USER, handler);
  }

  private HttpResponse respond(Predicate<String> isVisible) throws IOException {
    if (turn.getQueueLength() >= MAX_WAITING_SCRAPES) {
      throw new ApiException(
          ErrorCode.BUSY, MAX_WAITING_SCRAPES + " scrapes are waiting already; try again");
    }
    MetricSnapshots metrics;
    turn.lock();
    try {
      metrics = collect(isVisible);
    } finally {
      turn.unlock();
    }
    long series = metrics.stream().mapToLong(metric -> metric.getDataPoints().size()).sum();
    return HttpResponse.stream(
        PrometheusTextFormatWriter.CONTENT_TYPE,
        series * SERIES_BYTES,
        out -> PrometheusTextFormatWriter.create().write(out, metrics));
  }

  private MetricSnapshots collect(Predicate<String> isVisible) throws IOException {
    Samples samples = new Samples(instruments);
    topics.sample(isVisible).ifPresent(samples::addTopics);
    ReplicaStatus status = loop.status();
    samples.addProbes(probes.whyNotLive().isEmpty(), probes.whyNotReady().isEmpty());
    samples.addReplica(status, tickMillis);
    samples.addResources(resources.read(), status.queueBytes());
    return samples.build();
  }
}
