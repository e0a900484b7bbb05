package io.mq.ctl.cluster;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Gives a running cluster the topics that its file declares. Never deletes a topic or message. */
final class DeclaredTopics {
  private static final int CONNECT_MILLIS = 1_000;
  private static final long RETRY_MILLIS = 50;
  private static final Set<String> NEED_OTHER_TOPIC =
      Set.of("source", "deadLetterTopic", "maxDeliveries");

  private final Cluster cluster;
  private final Http http;
  private final long timeoutMillis;
  private Optional<String> leaderUrl = Optional.empty();

  private DeclaredTopics(Cluster cluster, Http http, long timeoutMillis) {
    this.cluster = cluster;
    this.http = http;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * Creates the topics that are missing, and sets the declared settings of all.
   *
   * @throws ClusterException if the leader refuses one, or does not answer in time
   */
  static void apply(Cluster cluster, Map<String, Map<String, Object>> topics, long timeoutMillis) {
    if (topics.isEmpty()) {
      return;
    }
    try (Http http = new Http(CONNECT_MILLIS, 1, cluster.state().credentials())) {
      DeclaredTopics declared = new DeclaredTopics(cluster, http, timeoutMillis);
      // A setting can name only a topic that exists, and the file may list them in any order.
      topics.forEach(declared::create);
      topics.forEach(declared::configure);
    }
  }

  private void create(String topic, Map<String, Object> declared) {
    Map<String, Object> settings = new LinkedHashMap<>(declared);
    settings.keySet().removeAll(NEED_OTHER_TOPIC);
    if (topic.endsWith(".fifo")) {
      settings.putIfAbsent("ordered", true);
    }
    send("PUT", topic, settings);
  }

  private void configure(String topic, Map<String, Object> declared) {
    if (!declared.isEmpty()) {
      send("PATCH", topic, declared);
    }
  }

  private void send(String method, String topic, Map<String, Object> settings) {
    String path =
        "/v1/topics/" + URLEncoder.encode(topic, StandardCharsets.UTF_8).replace("+", "%20");
    HttpRequest request = HttpRequest.json(method, path, Json.write(settings));
    HttpResponse response =
        Threads.poll(RETRY_MILLIS, timeoutMillis, () -> attempt(request))
            .orElseThrow(() ->
                ClusterException.unreachable(
                    "cannot set up topic %s within %s ms; run the command again."
                        .formatted(topic, timeoutMillis)));
    if (!response.isSuccess() && !hasError(response, ErrorCode.TOPIC_EXISTS)) {
      throw ClusterException.usage(
          "cannot set up topic %s: %s. The cluster runs; correct the file and run the command again."
              .formatted(topic, response.detail()));
    }
  }

  /** Returns empty if the request must be repeated, which is harmless for both methods. */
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
