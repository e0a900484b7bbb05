package io.mq.node.server.monitor;

import io.mq.node.queue.command.Result.TopicInfo;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.FollowerStatus;
import io.mq.node.replica.Redundancy;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.replica.TopicSample;
import io.mq.shared.id.LogIndex;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ResourceBundle;

/** Turns the state of a node into the metrics of one scrape. */
final class Samples {

  private static final double MILLIS_PER_SECOND = 1000;

  private static final ResourceBundle HELP =
      ResourceBundle.getBundle("io.mq.node.server.monitor.samples");

  private final List<MetricSnapshot> finished = new ArrayList<>();
  private final Map<String, GaugeSnapshot.Builder> gauges = new LinkedHashMap<>();
  private final Map<String, CounterSnapshot.Builder> counters = new LinkedHashMap<>();

  /** Begins with the metrics that were recorded. */
  Samples(Instruments instruments) {
    instruments.collect().forEach(finished::add);
  }

  /** Adds what the probes say. */
  void addProbes(boolean isLive, boolean isReady) {
    flag("mq_live", isLive);
    flag("mq_ready", isReady);
  }

  /** Adds the state of Raft, and what the replica knows about its memory and disk. */
  void addReplica(ReplicaStatus status, long tickMillis) {
    RaftStatus raft = status.raft();
    LogIndex committed = status.catchUp().commitIndex();
    boolean leads = raft.role() == RaftStatus.RoleName.LEADER;
    flag("mq_has_leader", status.catchUp().hasLeader());
    flag("mq_is_leader", leads);
    gauge("mq_term", raft.term().value());
    gauge("mq_commit_index", raft.commitIndex().value());
    gauge("mq_commit_lag_entries", lag(raft.commitIndex(), committed));
    gauge("mq_apply_lag_entries", lag(status.appliedIndex(), committed));
    gauge("mq_pending_requests", status.pendingRequests());
    gauge("mq_pending_write_seconds", raft.pendingWriteTicks() * tickMillis / MILLIS_PER_SECOND);
    flag("mq_repairing", raft.repairing());
    flag("mq_damaged", !status.disk().damaged().isEmpty());
    flag("mq_diverged", status.divergence().isPresent());
    gauge("mq_messages", status.messages());
    memory("log", new Resources.Memory(status.logBytes(), status.maxLogBytes()));
    if (leads) {
      addFollowers(status);
    }
  }

  private void addFollowers(ReplicaStatus leader) {
    Redundancy redundancy = new Redundancy(leader);
    gauge("mq_spare_voters", redundancy.spareVoters());
    for (FollowerStatus follower : leader.raft().followers()) {
      Labels labels = Labels.of("follower", follower.node().toString());
      gauge(
          "mq_follower_lag_entries",
          labels,
          lag(follower.matchIndex(), leader.raft().commitIndex()));
      gauge("mq_follower_healthy", labels, redundancy.isHealthy(follower.node()) ? 1 : 0);
    }
  }

  private static long lag(LogIndex reached, LogIndex goal) {
    return Math.max(0, goal.value() - reached.value());
  }

  /** Adds identity, memory, disk and certificates. */
  void addResources(Resources resources, long queueBytes) {
    Resources.Identity identity = resources.identity();
    Labels names =
        Labels.of(
            "node",
            identity.node(),
            "cluster_id",
            identity.clusterId(),
            "version",
            identity.version());
    finished.add(
        InfoSnapshot.builder()
            .name("mq_node")
            .help("The name, cluster and version of this node.")
            .dataPoint(new InfoSnapshot.InfoDataPointSnapshot(names))
            .build());
    gauge("mq_start_time_seconds", identity.startedAt().getEpochSecond());
    memory("heap", resources.heap());
    memory("queues", new Resources.Memory(queueBytes, resources.queueLimitBytes()));
    memory("transfers", resources.transfers());
    gauge("mq_connections", resources.connections().open());
    gauge("mq_connections_limit", resources.connections().limit());
    counter("mq_log_lines_dropped_total", Labels.EMPTY, resources.droppedLogLines());
    Resources.Disk disk = resources.disk();
    gauge("mq_disk_used_bytes", disk.usedBytes());
    gauge("mq_disk_free_bytes", disk.freeBytes());
    gauge("mq_disk_min_free_bytes", disk.minFreeBytes());
    gauge("mq_disk_size_bytes", disk.sizeBytes());
    counter("mq_scrubbed_bytes_total", Labels.EMPTY, disk.scrubbedBytes());
    counter("mq_scrub_passes_total", Labels.EMPTY, disk.scrubPasses());
    resources
        .certificates()
        .forEach((kind, expiry) ->
            gauge(
                "mq_certificate_expiry_timestamp_seconds",
                Labels.of("certificate", kind),
                expiry.getEpochSecond()));
  }

  private void memory(String part, Resources.Memory memory) {
    Labels labels = Labels.of("part", part);
    gauge("mq_memory_used_bytes", labels, memory.usedBytes());
    gauge("mq_memory_limit_bytes", labels, memory.limitBytes());
  }

  /** Adds the series of each topic in the sample. */
  void addTopics(TopicSample sample) {
    gauge("mq_topics", sample.total());
    gauge("mq_topics_omitted", sample.total() - sample.topics().size());
    for (TopicSample.Topic topic : sample.topics()) {
      TopicInfo info = topic.depth().info();
      Labels labels = Labels.of("topic", info.topic());
      gauge("mq_topic_messages", labels, info.messages());
      gauge("mq_topic_leased_messages", labels, info.leased());
      gauge("mq_topic_delayed_messages", labels, info.delayed());
      gauge("mq_topic_bytes", labels, info.bytes());
      counter("mq_topic_puts_total", labels, topic.depth().puts());
      if (info.messages() == 0 || topic.oldestPutMillis().isPresent()) {
        long ageMillis =
            topic.oldestPutMillis().map(put -> sample.logTimeMillis() - put).orElse(0L);
        gauge("mq_topic_oldest_message_age_seconds", labels, ageMillis / MILLIS_PER_SECOND);
      }
    }
  }

  MetricSnapshots build() {
    List<MetricSnapshot> all = new ArrayList<>(finished);
    gauges.values().forEach(gauge -> all.add(gauge.build()));
    counters.values().forEach(counter -> all.add(counter.build()));
    return new MetricSnapshots(all);
  }

  private void flag(String name, boolean isSet) {
    gauge(name, isSet ? 1 : 0);
  }

  private void gauge(String name, Number value) {
    gauge(name, Labels.EMPTY, value);
  }

  private void gauge(String name, Labels labels, Number value) {
    gauges
        .computeIfAbsent(name, _ -> GaugeSnapshot.builder().name(name).help(HELP.getString(name)))
        .dataPoint(
            GaugeDataPointSnapshot.builder().labels(labels).value(value.doubleValue()).build());
  }

  private void counter(String name, Labels labels, Number value) {
    counters
        .computeIfAbsent(name, _ -> CounterSnapshot.builder().name(name).help(HELP.getString(name)))
        .dataPoint(
            CounterDataPointSnapshot.builder().labels(labels).value(value.doubleValue()).build());
  }
}
