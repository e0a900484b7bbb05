package io.mq.node.server.pod;

import static io.mq.node.server.http.Route.Method.GET;
import static io.mq.node.server.http.Route.Method.POST;

import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.ErrorResponses;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.RequestJson;
import io.mq.node.server.http.Route;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.PodName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * The routes of a pod that runs no node: it has no name yet, or mqctl has stopped it.
 *
 * @param pod the name of the pod
 */
public record WaitingPod(String pod, Volume volume) {

  /** The largest cluster, as in the rules for members. */
  public static final int MAX_PODS = 31;

  /** Enough for a part of a backup in Base64. */
  private static final int MAX_BODY_BYTES = 2 * PodName.BACKUP_PART_BYTES;

  private static final int MAX_JSON_VALUES = 100;

  /** Returns why no node runs, and what to do. */
  public String reason() {
    if (volume.name().isEmpty()) {
      return "pod "
          + pod
          + " has an empty volume; if it had a node, run mqctl node rejoin with that node, and if"
          + " it is a new pod of a running cluster, mqctl cluster scale; if all pods are"
          + " empty, mqctl cluster up says what to do";
    }
    String node = volume.name().get().node();
    return volume.isComplete()
        ? node + " was stopped; run mqctl start " + node
        : node + " is about to start for the first time";
  }

  /** Returns the routes of the internal port. */
  public List<Route> adminRoutes(Route.Api admin) {
    return List.of(
        route(GET, PodName.PATH, admin, _ -> emptyVolume()),
        route(POST, PodName.PATH, admin, this::takeName),
        route(POST, PodName.BACKUP_PATH, admin, this::takeBackup),
        route(
            GET,
            "/admin/state",
            admin,
            _ -> {
              throw new ApiException(ErrorCode.STOPPING, reason());
            }));
  }

  /** Returns the probes: the pod must not be restarted, and must not get requests. */
  public List<Route> probes() {
    return List.of(
        route(GET, "/livez", ErrorResponses.OPEN_API, _ -> text(200, "ok")),
        route(GET, "/readyz", ErrorResponses.OPEN_API, _ -> text(503, "NO_NODE: " + reason())));
  }

  private static Route route(
      Route.Method method, String path, Route.Api api, Route.BlockingHandler handler) {
    return Route.blocking(method, path, api, MAX_BODY_BYTES, handler);
  }

  private static HttpResponse text(int status, String line) {
    return HttpResponse.of(status, "text/plain", (line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private HttpResponse emptyVolume() throws ApiException {
    if (volume.name().isPresent()) {
      throw new ApiException(ErrorCode.NOT_FOUND, reason());
    }
    return HttpResponse.json(200, Json.object("pod", pod, "volume", volume.id()));
  }

  private HttpResponse takeName(HttpRequest request) throws IOException {
    PodName name = parseName(RequestJson.parse(request, MAX_JSON_VALUES));
    if (!volume.take(name)) {
      throw new ApiException(
          ErrorCode.CHANGE_REFUSED, "this pod has another volume, or its volume has a name");
    }
    return HttpResponse.json(200, Json.fields(name));
  }

  private HttpResponse takeBackup(HttpRequest request) throws IOException {
    JsonObject json = RequestJson.parse(request, MAX_JSON_VALUES);
    String clusterId = json.text("clusterId");
    if (!clusterId.matches(Volume.BACKUP_ID)) {
      throw json.wrong("clusterId", "a UUID");
    }
    byte[] part;
    try {
      part = Base64.getDecoder().decode(json.text("data"));
    } catch (IllegalArgumentException e) {
      throw json.wrong("data", "Base64");
    }
    if (!json.text("volume").equals(volume.id())
        || !volume.store(clusterId, json.number("offset", 0, Long.MAX_VALUE), part)) {
      throw new ApiException(
          ErrorCode.CHANGE_REFUSED,
          "this pod has another volume, its volume has a name, or it lacks the earlier parts");
    }
    return HttpResponse.json(200, "{}");
  }

  static PodName parseName(JsonObject json) throws JsonException {
    PodName name =
        new PodName(
            json.text("volume"),
            json.text("clusterId"),
            json.text("node"),
            json.has("founders") ? json.texts("founders") : List.of());
    if (!name.clusterId().matches("[!-~]{1,255}")) {
      throw json.wrong("clusterId", "1 to 255 visible ASCII characters");
    }
    NodeId node =
        NodeId.parse(name.node()).orElseThrow(() -> json.wrong("node", "a name such as n4"));
    List<String> founders = name.founders();
    if (founders.size() > MAX_PODS
        || (!founders.isEmpty() && founders.indexOf(name.volume()) != node.number() - 1)) {
      throw json.wrong("founders", "up to " + MAX_PODS + " volumes in the order of their nodes");
    }
    return name;
  }
}
