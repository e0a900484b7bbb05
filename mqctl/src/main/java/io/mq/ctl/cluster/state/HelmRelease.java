package io.mq.ctl.cluster.state;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;

/**
 * An installation of the Helm chart.
 *
 * @param context of the user's kubeconfig; never empty, which would mean the current one
 * @param uid of the release's ConfigMap, which tells it from a later one of the same name; empty
 *     until the installation is complete
 * @param installId random, and given to the chart if this mqctl installs it; otherwise empty
 */
public record HelmRelease(
    String context, String namespace, String name, String uid, String installId) {

  /**
   * Parses {@code CONTEXT/NAMESPACE}. The names of contexts may contain slashes.
   *
   * @throws ClusterException if a part is missing, or Kubernetes would not accept a name
   */
  public static HelmRelease parse(String place, String name) {
    int slash = place.lastIndexOf('/');
    String namespace = place.substring(slash + 1);
    if (slash < 0
        || place.substring(0, slash).isBlank()
        || !namespace.matches("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")) {
      throw ClusterException.usage(
          ("--kube must be CONTEXT/NAMESPACE, because mqctl never uses the current context; got"
                  + " \"%s\". kubectl config get-contexts lists the contexts.")
              .formatted(place));
    }
    if (!name.matches("[a-z]([a-z0-9-]{0,38}[a-z0-9])?")) {
      throw ClusterException.usage(
          ("the name of a cluster on Kubernetes must be up to 40 lower-case letters, digits and"
                  + " dashes, and start with a letter; got \"%s\".")
              .formatted(name));
    }
    return new HelmRelease(place.substring(0, slash), namespace, name, "", "");
  }

  static HelmRelease read(JsonObject json) throws JsonException {
    if (json.text("context").isBlank()) {
      throw json.wrong("context", "the name of a context");
    }
    return new HelmRelease(
        json.text("context"),
        json.text("namespace"),
        json.text("name"),
        json.text("uid"),
        json.text("installId", ""));
  }

  public HelmRelease withUid(String other) {
    return new HelmRelease(context, namespace, name, other, installId);
  }

  public HelmRelease withInstallId(String other) {
    return new HelmRelease(context, namespace, name, uid, other);
  }

  /** Returns true if both have the same context, namespace and name. */
  public boolean isAt(HelmRelease other) {
    return place().equals(other.place()) && name.equals(other.name);
  }

  /** Returns true if this mqctl has given that id to an installation. */
  public boolean owns(String id) {
    return !installId.isEmpty() && installId.equals(id);
  }

  /** Returns the name of the ConfigMap that says who has installed the release, and for what. */
  public String installationName() {
    return objectName() + "-installation";
  }

  /** Returns {@code CONTEXT/NAMESPACE}. */
  public String place() {
    return context + "/" + namespace;
  }

  /** Returns the name of the StatefulSet, the ConfigMap and the client Service. */
  public String objectName() {
    return name + "-mq";
  }

  /** Returns the label selector of all objects of the release. */
  public String selector() {
    return "app.kubernetes.io/name=mq,app.kubernetes.io/instance=" + name;
  }
}
