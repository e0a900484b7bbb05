package io.mq.ctl.cluster.kube;

import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The Secret with the cluster secret and the admin token, as it was last read or written. A change
 * fails with a {@link ClusterException} if anything else has changed it since.
 */
public final class ClusterSecret {

  private static final String SECRET = "cluster-secret";
  private static final String TOKEN = "admin-token";
  private static final String NEXT = "next-";
  private static final int RANDOM_BYTES = 32;

  private final Kubectl kubectl;
  private JsonObject object;
  private final Map<String, Object> data;

  /** Reads the Secret of this name. */
  public ClusterSecret(HelmRelease release, String name) {
    kubectl = new Kubectl(release);
    object = kubectl.get("secret", name);
    try {
      data = new LinkedHashMap<>(object.object("data").fields());
      var _ = object.object("data").text(SECRET);
    } catch (JsonException e) {
      throw ClusterException.failed(
          "Secret %s in %s has no key %s; add it.".formatted(name, release.place(), SECRET));
    }
  }

  /** Adds the next secret and token, unless it has them already. Returns the next token. */
  public String addNext() {
    // Sessions are keyed by the first secret, and must outlast it.
    data.putIfAbsent("session-key", data.get(SECRET));
    data.putIfAbsent(NEXT + SECRET, random());
    data.putIfAbsent(NEXT + TOKEN, random());
    write();
    byte[] token = Base64.getDecoder().decode(data.get(NEXT + TOKEN).toString());
    return new String(token, StandardCharsets.UTF_8).strip();
  }

  /** Replaces the secret and the token by those of {@link #addNext}. */
  public void dropOld() {
    List.of(SECRET, TOKEN).forEach(key -> data.put(key, data.remove(NEXT + key)));
    write();
  }

  private void write() {
    object = kubectl.replaceData(object, data);
  }

  private static String random() {
    byte[] bytes = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(bytes);
    return Base64.getEncoder()
        .encodeToString(HexFormat.of().formatHex(bytes).getBytes(StandardCharsets.US_ASCII));
  }
}
