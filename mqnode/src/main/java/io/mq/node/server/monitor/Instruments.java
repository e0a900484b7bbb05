package io.mq.node.server.monitor;

import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.server.http.RequestObserver;
import io.mq.node.server.http.Route;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The metrics that are recorded when something happens. All others are read when Prometheus asks,
 * and cost nothing until then. Thread-safe.
 */
public final class Instruments implements RequestObserver {

  private static final double[] BUCKET_SECONDS = {
    0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 30
  };

  private static final Set<String> INDEFINITE =
      Stream.of(ErrorCode.values())
          .filter(code -> !code.isDefinite())
          .map(ErrorCode::name)
          .collect(Collectors.toUnmodifiableSet());

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final Histogram requests =
      histogram(
          "mq_request_duration_seconds",
          "Time from the first byte of a client's request until its response is ready.",
          "method",
          "route",
          "waits");
  private final Histogram fsyncs =
      histogram("mq_fsync_duration_seconds", "Time that an fsync of the log takes.");
  private final Counter refusals =
      counter("mq_refusals_total", "Requests of clients that failed without an effect.", "code");
  private final Counter unknownOutcomes =
      counter(
          "mq_unknown_outcomes_total",
          "Requests of clients that failed but may have had an effect.",
          "code");
  private final Counter elections =
      counter("mq_elections_total", "Elections in which this node was a candidate.");
  private final Counter leaderChanges =
      counter("mq_leader_changes_total", "Terms in which this node has seen a leader.");
  private final Counter damageFound =
      counter("mq_damage_found_total", "Damaged files and losses of data that were found.");
  private final Counter damageRepaired =
      counter("mq_damage_repaired_total", "Damaged files and losses of data that were repaired.");

  /** Used by the event loop's thread only. */
  private Term ledTerm = Term.ZERO;

  /**
   * Creates the metrics of a node that has just started.
   *
   * @param hasLostData whether it starts under repair
   */
  public Instruments(boolean hasLostData) {
    // Prometheus sees no increase in a series that begins with its first event.
    for (ErrorCode code : ErrorCode.values()) {
      failures(code.name()).initLabelValues(code.name());
    }
    if (hasLostData) {
      damageFound.inc();
    }
  }

  private Histogram histogram(String name, String help, String... labels) {
    return Histogram.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .classicOnly()
        .classicUpperBounds(BUCKET_SECONDS)
        .withoutExemplars()
        .register(registry);
  }

  private Counter counter(String name, String help, String... labels) {
    return Counter.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .withoutExemplars()
        .register(registry);
  }

  @Override
  public void responded(Route route, boolean hasWaited, long nanos) {
    requests
        .labelValues(route.method().name(), route.path(), Boolean.toString(hasWaited))
        .observe(Unit.nanosToSeconds(nanos));
  }

  @Override
  public void failed(String code) {
    failures(code).labelValues(code).inc();
  }

  private Counter failures(String code) {
    return INDEFINITE.contains(code) ? unknownOutcomes : refusals;
  }

  /** Records an fsync of the log. */
  public void forced(long nanos) {
    fsyncs.observe(Unit.nanosToSeconds(nanos));
  }

  /** Records an event of the replica, on the event loop's thread. */
  public void observe(ReplicaEvent event) {
    switch (event) {
      case ReplicaEvent.RoleChanged changed when changed.role() == RoleName.CANDIDATE ->
          elections.inc();
      case ReplicaEvent.RoleChanged changed
          when changed.leader().isPresent() && changed.term().isAfter(ledTerm) -> {
        ledTerm = changed.term();
        leaderChanges.inc();
      }
      case ReplicaEvent.FileDamaged _ -> damageFound.inc();
      case ReplicaEvent.FileRepaired _, ReplicaEvent.Repaired _ -> damageRepaired.inc();
      default -> {}
    }
  }

  MetricSnapshots collect() {
    return registry.scrape();
  }
}
