package io.mq.shared.client;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.PodAddress;
import io.mq.shared.wire.PodName;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.Optional;

/** Client of a pod that waits for the name of its node. Internal to mq. Thread-safe. */
public final class PodClient {

  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int PART_TIMEOUT_MILLIS = 60_000;

  private final Http http;
  private final int internalPort;
  private final String authorization;

  /** Creates a client that authenticates with the admin token. */
  public PodClient(Http http, int internalPort, String adminToken) {
    this.http = http;
    this.internalPort = internalPort;
    this.authorization = "Bearer " + adminToken;
  }

  /**
   * Returns the id of a pod's volume if it is empty; nothing if it has a name.
   *
   * @throws IOException if the pod says neither
   */
  public Optional<String> emptyVolume(PodAddress pod) throws IOException {
    HttpResponse response = send(pod, HttpRequest.of("GET", PodName.PATH), TIMEOUT_MILLIS);
    // The pod's node does not have the route.
    if (response.errorCode().equals(Optional.of(ErrorCode.NOT_FOUND.name()))) {
      return Optional.empty();
    }
    JsonObject json = requireSuccess(response).json();
    // Names lag behind when pods are replaced, and all pods have the same certificate.
    if (!json.text("pod").equals(pod.pod())) {
      throw new IOException(json.text("pod") + " has its IP address");
    }
    return Optional.of(json.text("volume"));
  }

  /**
   * Gives a name to a pod's volume.
   *
   * @throws IOException unless it is known to have taken it
   */
  public void name(PodAddress pod, PodName name) throws IOException {
    String body = Json.write(Json.fields(name));
    var _ = requireSuccess(send(pod, HttpRequest.json("POST", PodName.PATH, body), TIMEOUT_MILLIS));
  }

  /** Sends an empty volume the backup from which the cluster with this id will start. */
  public void sendBackup(PodAddress pod, String volume, String clusterId, InputStream backup)
      throws IOException {
    for (long offset = 0; ; offset += PodName.BACKUP_PART_BYTES) {
      byte[] part = backup.readNBytes(PodName.BACKUP_PART_BYTES);
      String data = Base64.getEncoder().encodeToString(part);
      String body =
          Json.write(
              Json.object(
                  "volume", volume, "clusterId", clusterId, "offset", offset, "data", data));
      var _ =
          requireSuccess(
              send(pod, HttpRequest.json("POST", PodName.BACKUP_PATH, body), PART_TIMEOUT_MILLIS));
      if (part.length < PodName.BACKUP_PART_BYTES) {
        return;
      }
    }
  }

  private HttpResponse send(PodAddress pod, HttpRequest request, int timeoutMillis)
      throws IOException {
    String url = "https://" + pod.host() + ":" + internalPort;
    return http.send(url, request.with("Authorization", authorization), timeoutMillis);
  }

  private static HttpResponse requireSuccess(HttpResponse response) throws IOException {
    if (!response.isSuccess()) {
      throw new IOException("answered " + response.status() + ": " + response.detail());
    }
    return response;
  }
}
