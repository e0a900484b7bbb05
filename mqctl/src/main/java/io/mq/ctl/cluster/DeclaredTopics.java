package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.AppliedTopics;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.config.TopicFields;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Gives a running cluster the topics that its file declares. Never deletes a topic or message. */
final class DeclaredTopics {
  private static final int CONNECT_MILLIS = 1_000;
  private static final long CHECK_MILLIS = 60_000;
  private static final long RETRY_MILLIS = 50;
  private static final Set<String> NEED_OTHER_TOPIC =
      Set.of(TopicFields.SOURCE, TopicFields.DEAD_LETTER_TOPIC, TopicFields.MAX_DELIVERIES);

  private final Cluster cluster;
  private final Http http;
  private final long timeoutMillis;
  private Optional<String> leaderUrl = Optional.empty();

  private DeclaredTopics(Cluster cluster, Http http, long timeoutMillis) {
    this.cluster = cluster;
    this.http = http;
    this.timeoutMillis = timeoutMillis;
  }

  /** Returns the topics of a file; empty for settings that say nothing of them, such as a size. */
  private static Optional<Map<String, Map<String, Object>>> topicsOf(ClusterFile file) {
    Map<String, Map<String, Object>> topics = file.description().get(Fields.TOPICS);
    return topics.isEmpty() && !file.description().isGiven(Fields.TOPICS)
        ? Optional.empty()
        : Optional.of(topics);
  }

  /** Refuses a file whose topics a cluster without any would refuse. */
  static void checkNew(ClusterFile file) {
    var _ =
        new TopicChanges(file.description().get(Fields.TOPICS), Optional.of(Map.of()), Map.of())
            .byTopic();
  }

  /** Refuses a file that {@link #apply} would refuse, if the cluster has a leader to ask. */
  static void check(Cluster cluster, ClusterFile file) {
    if (topicsOf(file).isPresent() && hasLeaderToAsk(cluster)) {
      try (Http http = new Http(CONNECT_MILLIS, 1, cluster.state().credentials())) {
        Map<String, TopicChanges.Topic> existing =
            new DeclaredTopics(cluster, http, CHECK_MILLIS).existing();
        var _ =
            new TopicChanges(
                    topicsOf(file).get(), new AppliedTopics(cluster.folder()).read(), existing)
                .byTopic();
      }
    }
  }

  /** If all nodes run, their leader is worth waiting for. Otherwise it may need the others. */
  private static boolean hasLeaderToAsk(Cluster cluster) {
    return cluster.host().states(cluster.state().nodes()).values().stream()
            .allMatch(RunState.RUNNING::equals)
        || cluster.health().leader().isPresent();
  }

  /**
   * Creates the topics that are missing, and makes the {@link TopicChanges} of all.
   *
   * @throws ClusterException if a change is refused, or the leader does not answer in time
   */
  static void apply(Cluster cluster, ClusterFile file, long timeoutMillis, Progress progress) {
    if (topicsOf(file).isEmpty()) {
      return;
    }
    try (Http http = new Http(CONNECT_MILLIS, 1, cluster.state().credentials())) {
      DeclaredTopics leader = new DeclaredTopics(cluster, http, timeoutMillis);
      TopicChanges changes =
          new TopicChanges(
              topicsOf(file).get(), new AppliedTopics(cluster.folder()).read(), leader.existing());
      leader.make(changes, progress);
      new AppliedTopics(cluster.folder()).write(changes.declared());
    }
  }

  private void make(TopicChanges changes, Progress progress) {
    Map<String, Map<String, Object>> byTopic = changes.byTopic();
    // A setting can name only a topic that exists, and the file may list them in any order.
    byTopic.forEach((topic, settings) -> {
      if (!changes.existing().containsKey(topic)) {
        Map<String, Object> own = new LinkedHashMap<>(settings);
        own.keySet().removeAll(NEED_OTHER_TOPIC);
        send("PUT", topic, own);
      }
    });
    byTopic.forEach((topic, settings) -> {
      if (!settings.isEmpty()) {
        send("PATCH", topic, settings);
      }
      List<String> removed = changes.removedFrom(topic);
      if (!removed.isEmpty() && changes.existing().containsKey(topic)) {
        progress.deleted(
            "Removed %s from topic %s, as from the file."
                .formatted(String.join(", ", removed), topic));
      }
    });
  }

  private Map<String, TopicChanges.Topic> existing() {
    HttpResponse response = await(HttpRequest.of("GET", "/v1/topics"), "read the topics");
    if (!response.isSuccess()) {
      throw ClusterException.failed("cannot read the topics: " + response.detail() + ".");
    }
    Map<String, TopicChanges.Topic> topics = new LinkedHashMap<>();
    try {
      for (JsonObject topic : response.json().objects("topics")) {
        long messages = topic.number("ready") + topic.number("leased") + topic.number("delayed");
        topics.put(
            topic.text("topic"),
            new TopicChanges.Topic(topic.object("settings").fields(), messages == 0));
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot read the topics: " + e.getMessage() + ".");
    }
    return topics;
  }

  private HttpResponse await(HttpRequest request, String purpose) {
    return Threads.poll(RETRY_MILLIS, timeoutMillis, () -> attempt(request))
        .orElseThrow(() ->
            ClusterException.unreachable(
                "cannot %s within %s ms; run the command again."
                    .formatted(purpose, timeoutMillis)));
  }

  private void send(String method, String topic, Map<String, Object> settings) {
    String path =
        "/v1/topics/" + URLEncoder.encode(topic, StandardCharsets.UTF_8).replace("+", "%20");
    HttpRequest request = HttpRequest.json(method, path, Json.write(settings));
    HttpResponse response = await(request, "set up topic " + topic);
    if (!response.isSuccess() && !hasError(response, ErrorCode.TOPIC_EXISTS)) {
      throw ClusterException.usage(
          "cannot set up topic %s: %s. The cluster runs; correct the file and run the command again."
              .formatted(topic, response.detail()));
    }
  }

  /** Returns empty if the request must be repeated, which is harmless for all of them. */
  private Optional<HttpResponse> attempt(HttpRequest request) {
    Optional<String> url =
        leaderUrl.or(() -> cluster.health().leader().map(leader -> leader.node().clientUrl()));
    leaderUrl = Optional.empty();
    if (url.isEmpty()) {
      return Optional.empty();
    }
    try {
      HttpResponse response = http.send(url.get(), request, timeoutMillis);
      // A new cluster changes to the newest format a moment after its start.
      if (response.status() >= 500
          || hasError(response, ErrorCode.NOT_LEADER)
          || hasError(response, ErrorCode.NOT_UPGRADED)) {
        return Optional.empty();
      }
      leaderUrl = url;
      return Optional.of(response);
    } catch (NoResponseException e) {
      return Optional.empty();
    }
  }

  private static boolean hasError(HttpResponse response, ErrorCode code) {
    return response.errorCode().equals(Optional.of(code.name()));
  }
}
