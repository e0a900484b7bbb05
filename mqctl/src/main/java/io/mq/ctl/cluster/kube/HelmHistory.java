package io.mq.ctl.cluster.kube;

import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The revisions that Helm has stored of a release, which need not exist. Methods throw a {@link
 * ClusterException}.
 */
public record HelmHistory(HelmRelease release) {

  private static final int MAX_REVISION_BYTES = 64 << 20;

  /**
   * The latest revision of a release.
   *
   * @param status such as {@code deployed} or {@code pending-install}
   */
  public record Revision(long number, String status) {

    /** Returns true if an installation, its completion or its removal has stopped halfway. */
    public boolean isUnfinished() {
      return status.equals("uninstalling")
          || (number == 1 && !status.equals("deployed"))
          || status.equals("pending-rollback");
    }
  }

  /** Returns the latest revision, if this mqctl has installed the release. */
  public Optional<Revision> ownRevision() {
    if (release.installId().isEmpty()) {
      return Optional.empty();
    }
    try {
      JsonObject latest =
          Json.parse(new Kubectl(release).helm(List.of("status", release.name(), "--output=json")));
      return latest.has("config") && release.owns(latest.object("config").text("installId", ""))
          ? Optional.of(
              new Revision(latest.number("version"), latest.object("info").text("status")))
          : Optional.empty();
    } catch (JsonException e) {
      throw ClusterException.failed(
          "cannot read what helm status printed: " + e.getMessage() + ".");
    } catch (ClusterException e) {
      if (e.getMessage().contains("release: not found")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Writes the number of nodes into all revisions.
   *
   * <p>{@code helm rollback} applies a stored manifest as it is, so no template can keep it from
   * bringing back an old number of pods. That would stop members, perhaps a majority. A chart
   * cannot leave the number out either, because the StatefulSet would then start with one pod.
   */
  void align(int size) {
    Kubectl kubectl = new Kubectl(release);
    try {
      // The chart may be part of a release with another name.
      JsonObject metadata = kubectl.get("configmap", release.objectName()).object("metadata");
      String name =
          metadata.object("annotations").text("meta.helm.sh/release-name", release.name());
      for (JsonObject secret :
          kubectl.get("secrets", "--selector=owner=helm,name=" + name).objects("items")) {
        JsonObject revision = decode(secret.object("data").text("release"));
        String manifest = revision.text("manifest", "");
        String aligned = align(manifest, release.objectName(), size);
        if (!aligned.equals(manifest)) {
          String encoded = encode(with(revision, "manifest", aligned));
          var _ = kubectl.replaceData(secret, with(secret.object("data"), "release", encoded));
        }
      }
    } catch (IOException | IllegalArgumentException e) {
      throw ClusterException.failed(
          "cannot read Helm's revisions of release %s in %s: %s."
              .formatted(release.name(), release.place(), e.getMessage()));
    }
  }

  /**
   * Returns a manifest with this number of nodes, and without the generated secrets, which earlier
   * charts had in it. The objects of other charts stay as they are.
   */
  static String align(String manifest, String objectName, int size) {
    return Stream.of(manifest.split("(?m)^(?=---$)"))
        .filter(object -> !is(object, "Secret", objectName + "-(cluster|tls|users)"))
        .map(object ->
            is(object, "(StatefulSet|ConfigMap)", objectName)
                ? object.replaceFirst("(?m)^(  replicas: |  nodes: \")[0-9]+", "$1" + size)
                : object)
        .collect(Collectors.joining());
  }

  private static boolean is(String object, String kind, String name) {
    return Pattern.compile("(?m)^kind: " + kind + "\nmetadata:\n  name: " + name + "$")
            .matcher(object)
            .find()
        && object.contains("\n    app.kubernetes.io/name: mq\n");
  }

  private static Map<String, Object> with(JsonObject object, String field, Object value) {
    Map<String, Object> fields = new LinkedHashMap<>(object.fields());
    fields.put(field, value);
    return fields;
  }

  /** Helm stores JSON with gzip and Base64, to which a Secret adds Base64 again. */
  private static JsonObject decode(String data) throws IOException {
    byte[] zipped = Base64.getDecoder().decode(Base64.getDecoder().decode(data));
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(zipped))) {
      return Json.parse(in.readNBytes(MAX_REVISION_BYTES));
    }
  }

  private static String encode(Map<String, Object> revision) throws IOException {
    ByteArrayOutputStream zipped = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(zipped)) {
      out.write(Json.write(revision).getBytes(StandardCharsets.UTF_8));
    }
    return Base64.getEncoder().encodeToString(Base64.getEncoder().encode(zipped.toByteArray()));
  }
}
