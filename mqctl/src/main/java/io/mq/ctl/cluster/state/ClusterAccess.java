package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.Tls;
import io.mq.shared.client.Credentials;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * How mqctl reaches the nodes of a cluster, on both of their ports.
 *
 * @param credentials with absolute paths
 * @param attachment empty if the nodes are processes that mqctl starts on this machine
 */
public record ClusterAccess(Tls tls, Credentials credentials, Optional<Attachment> attachment) {

  /** Plain text, and no credentials but the admin token. */
  public static final ClusterAccess PLAIN = new ClusterAccess(Tls.OFF, Credentials.NONE);

  /** Describes a cluster on this machine. */
  public ClusterAccess(Tls tls, Credentials credentials) {
    this(tls, credentials, Optional.empty());
  }

  public ClusterAccess with(Attachment other) {
    return new ClusterAccess(tls, credentials, Optional.of(other));
  }

  public ClusterAccess with(Tls other) {
    return new ClusterAccess(other, credentials, attachment);
  }

  public ClusterAccess with(Credentials other) {
    return new ClusterAccess(tls, other, attachment);
  }

  Map<String, Object> fields() {
    Map<String, Object> fields = Json.object("tls", tls.word());
    credentials.ca().ifPresent(file -> fields.put("ca", file.toString()));
    credentials.certificate().ifPresent(file -> fields.put("certificate", file.toString()));
    credentials.key().ifPresent(file -> fields.put("key", file.toString()));
    credentials.token().ifPresent(token -> fields.put("token", token));
    attachment.ifPresent(how -> fields.put("attached", how.fields()));
    return fields;
  }

  static ClusterAccess read(JsonObject json) throws JsonException {
    try {
      return new ClusterAccess(
          Tls.valueOf(json.text("tls").toUpperCase(Locale.ROOT)),
          new Credentials(
              text(json, "ca").map(Path::of),
              text(json, "certificate").map(Path::of),
              text(json, "key").map(Path::of),
              text(json, "token")),
          json.has("attached")
              ? Optional.of(Attachment.read(json.object("attached")))
              : Optional.empty());
    } catch (IllegalArgumentException e) {
      throw json.wrong("tls", "a TLS mode with valid credentials");
    }
  }

  private static Optional<String> text(JsonObject json, String field) {
    return Optional.ofNullable(json.text(field, null));
  }
}
