package io.mq.ctl.cluster.state;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.UsersFile;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The secrets of a cluster on servers. Every server has both, so they are rotated together.
 *
 * @param next present during a rotation
 * @param sessionKey the first cluster secret, once that is no longer in use
 */
record ServerSecrets(Pair current, Optional<Pair> next, Optional<String> sessionKey) {

  /** A cluster secret and an admin token. */
  record Pair(String secret, String adminToken) {

    static Pair random() {
      return new Pair(UsersFile.newSecret(), UsersFile.newSecret());
    }

    static Pair read(JsonObject json) throws JsonException {
      return new Pair(json.text("secret"), json.text("adminToken"));
    }

    Map<String, Object> fields() {
      return Json.object("secret", secret, "adminToken", adminToken);
    }
  }

  static ServerSecrets random() {
    return new ServerSecrets(Pair.random(), Optional.empty(), Optional.empty());
  }

  /** Reverses {@link #fields}. */
  static ServerSecrets read(JsonObject json) throws JsonException {
    return new ServerSecrets(
        Pair.read(json),
        json.has("next") ? Optional.of(Pair.read(json.object("next"))) : Optional.empty(),
        Optional.ofNullable(json.text("sessionKey", null)));
  }

  Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>(current.fields());
    next.ifPresent(pair -> fields.put("next", pair.fields()));
    sessionKey.ifPresent(key -> fields.put("sessionKey", key));
    return fields;
  }

  /** Adds the next secrets. Keeps those of an unfinished rotation, which servers may have. */
  ServerSecrets startRotation() {
    return new ServerSecrets(current, Optional.of(next.orElseGet(Pair::random)), sessionKey);
  }

  /** Drops the old secrets. */
  ServerSecrets finishRotation() {
    if (next.isEmpty()) {
      throw ClusterException.usage("no rotation is under way; begin one with --rotate start.");
    }
    return new ServerSecrets(
        next.get(), Optional.empty(), Optional.of(sessionKey.orElse(current.secret())));
  }

  /** Returns the variables for a node's environment. */
  Map<String, String> variables() {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("MQ_CLUSTER_SECRET", current.secret());
    variables.put("MQ_ADMIN_TOKEN", current.adminToken());
    next.ifPresent(pair -> {
      variables.put("MQ_NEXT_CLUSTER_SECRET", pair.secret());
      variables.put("MQ_NEXT_ADMIN_TOKEN", pair.adminToken());
    });
    sessionKey.ifPresent(key -> variables.put("MQ_SESSION_KEY", key));
    return variables;
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return next.isPresent() ? "secrets in rotation" : "secrets";
  }
}
