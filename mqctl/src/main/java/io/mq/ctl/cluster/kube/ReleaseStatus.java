package io.mq.ctl.cluster.kube;

import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.PodAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What Kubernetes has of a release.
 *
 * @param uid the ConfigMap's UID, or an empty string if the ConfigMap is missing
 * @param size the number of nodes that the ConfigMap records
 * @param allowsNewCluster whether the chart's values let empty pods start a cluster
 * @param pods by ordinal
 * @param claims the uids of the volume claims, by ordinal
 * @param installation empty for a release of an earlier chart
 */
public record ReleaseStatus(
    String uid,
    int size,
    boolean allowsNewCluster,
    Optional<StatefulSet> set,
    Map<Integer, Pod> pods,
    Map<Integer, String> claims,
    Optional<Installation> installation) {

  /** The annotation that says what mqctl has done to the node of a pod. */
  static final String ANNOTATION = "mqctl-node";

  static final String CONTAINER = "mqnode";
  static final String STOPPED = "stopped";

  /** Followed by the id of the container, because a restart ends the pause. */
  static final String PAUSED = "paused ";

  private static final Set<String> NORMAL_WAITS =
      Set.of("", "ContainerCreating", "PodInitializing");

  /**
   * What the chart has recorded about the latest {@code helm install}.
   *
   * @param isForTesting whether mqctl has installed it, and it has allowed faults ever since
   * @param clusterId that of the cluster which has run in the pods; empty until mqctl has seen one
   */
  public record Installation(String id, boolean isForTesting, Optional<String> clusterId) {}

  /**
   * The StatefulSet.
   *
   * @param first the address of pod 0
   * @param tokenSecret the name of the Secret with the admin token
   * @param takesNextSecrets whether its chart supports a rotation
   * @param isRolledOut whether all its pods are ready, and of its current template
   */
  public record StatefulSet(
      int replicas,
      PodAddress first,
      String tokenSecret,
      String tlsSecret,
      boolean allowsFaults,
      boolean takesNextSecrets,
      boolean isRolledOut) {}

  /**
   * A pod.
   *
   * @param container the id of its container while that runs
   * @param hasStarted whether its startup probe has passed
   * @param hasEnded whether its container has ended and is not running again yet
   * @param mark the value of {@link #ANNOTATION}, or an empty string
   * @param problem why its container cannot run
   */
  public record Pod(
      String uid,
      Optional<String> container,
      boolean hasStarted,
      boolean hasEnded,
      String mark,
      Optional<String> problem) {

    /** Returns true if mqctl has ended its node, which does not start until it is released. */
    public boolean isStopped() {
      return mark.equals(STOPPED);
    }

    /** Returns true if no node runs in it, and none is about to start for the first time. */
    public boolean isDown() {
      return isStopped() || hasEnded || isFailing();
    }

    /** Returns true if mqctl has paused its node. */
    public boolean isPaused() {
      return container.filter(id -> mark.equals(PAUSED + id)).isPresent();
    }

    /** Returns true if Kubernetes has tried to run its container, and failed more than once. */
    public boolean isFailing() {
      return problem
          .filter(text -> text.matches("(?s)(\\w+BackOff|ErrImageNeverPull|InvalidImageName).*"))
          .isPresent();
    }
  }

  /** Returns the pod with an ordinal. */
  public Optional<Pod> pod(int ordinal) {
    return Optional.ofNullable(pods.get(ordinal));
  }

  /** Returns true if nothing is left of the release. */
  public boolean isGone() {
    return uid.isEmpty() && set.isEmpty() && pods.isEmpty() && claims.isEmpty();
  }

  /** Returns true if the pods start a new cluster when all their volumes are empty. */
  public boolean mayStartCluster() {
    return allowsNewCluster && installation.flatMap(Installation::clusterId).isEmpty();
  }

  /** Returns true if the latest installation is the one that this mqctl has made. */
  boolean isInstalledBy(HelmRelease known) {
    return installation.filter(it -> known.owns(it.id())).isPresent();
  }

  /**
   * Returns true if a release that this mqctl has installed for testing is still that: it has
   * neither been installed again by other means, nor been upgraded for production.
   */
  public boolean isStillForTesting(HelmRelease known) {
    if (isGone() && !isInstalledBy(known)) {
      return true; // Nothing is left that mqctl would delete.
    }
    if (installation.isEmpty()) {
      // Earlier versions left no record, so the StatefulSet is all there is to go by.
      return known.installId().isEmpty() && set.filter(StatefulSet::allowsFaults).isPresent();
    }
    return isInstalledBy(known)
        && installation.get().isForTesting()
        && set.map(StatefulSet::allowsFaults).orElse(true);
  }

  /** Reads the list of objects that kubectl has printed. */
  static ReleaseStatus parse(HelmRelease release, JsonObject list) throws JsonException {
    String uid = "";
    int size = 0;
    boolean allowsNewCluster = true;
    Optional<StatefulSet> set = Optional.empty();
    Map<Integer, Pod> pods = new TreeMap<>();
    Map<Integer, String> claims = new TreeMap<>();
    Optional<Installation> installation = Optional.empty();
    for (JsonObject item : list.objects("items")) {
      JsonObject metadata = item.object("metadata");
      String name = metadata.text("name");
      String kind = item.text("kind");
      String numbered = release.objectName() + "-[0-9]{1,4}";
      if (kind.equals("ConfigMap") && name.equals(release.objectName())) {
        uid = metadata.text("uid");
        String nodes = item.object("data").text("nodes");
        if (!nodes.matches("[1-9][0-9]?")) {
          throw item.object("data").wrong("nodes", "a number of nodes");
        }
        size = Integer.parseInt(nodes);
        allowsNewCluster = !item.object("data").text("allow-new-cluster", "").equals("false");
      } else if (kind.equals("ConfigMap") && name.equals(release.installationName())) {
        JsonObject data = optional(item, "data");
        installation =
            Optional.of(
                new Installation(
                    data.text("install-id", ""),
                    data.text("testing", "").equals("true"),
                    Optional.of(data.text("cluster-id", "")).filter(id -> !id.isEmpty())));
      } else if (kind.equals("StatefulSet") && name.equals(release.objectName())) {
        set = Optional.of(statefulSet(name, item));
      } else if (kind.equals("Pod") && name.matches(numbered)) {
        pods.put(ordinal(name), pod(item));
      } else if (kind.equals("PersistentVolumeClaim") && name.matches("data-" + numbered)) {
        claims.put(ordinal(name), metadata.text("uid"));
      }
    }
    return new ReleaseStatus(uid, size, allowsNewCluster, set, pods, claims, installation);
  }

  private static int ordinal(String name) {
    return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
  }

  private static StatefulSet statefulSet(String name, JsonObject set) throws JsonException {
    JsonObject spec = set.object("spec");
    JsonObject status = optional(set, "status");
    long replicas = spec.number("replicas");
    JsonObject pod = spec.object("template").object("spec");
    JsonObject container = require(pod, "containers", CONTAINER);
    List<String> arguments = container.texts("args");
    String prefix = "--host=$(POD_NAME).";
    PodAddress first =
        arguments.stream()
            .filter(argument -> argument.startsWith(prefix))
            .map(argument -> new PodAddress(name, 0, argument.substring(prefix.length())))
            .findFirst()
            .orElseThrow(() -> container.wrong("args", "those of mq's chart"));
    return new StatefulSet(
        (int) replicas,
        first,
        require(container, "env", "MQ_ADMIN_TOKEN")
            .object("valueFrom")
            .object("secretKeyRef")
            .text("name"),
        require(pod, "volumes", "tls").object("secret").text("secretName"),
        arguments.contains("--allow-faults"),
        find(container, "env", "name", "MQ_NEXT_ADMIN_TOKEN").isPresent(),
        status.number("observedGeneration", 0) >= set.object("metadata").number("generation", 0)
            && status.text("currentRevision", "").equals(status.text("updateRevision", ""))
            && status.number("updatedReplicas", 0) == replicas
            && status.number("readyReplicas", 0) == replicas);
  }

  private static Pod pod(JsonObject pod) throws JsonException {
    JsonObject metadata = pod.object("metadata");
    JsonObject status = optional(pod, "status");
    JsonObject container =
        find(status, "containerStatuses", "name", CONTAINER).orElse(new JsonObject(Map.of()));
    JsonObject state = optional(container, "state");
    JsonObject waiting = optional(state, "waiting");
    Optional<JsonObject> unscheduled =
        find(status, "conditions", "type", "PodScheduled")
            .filter(condition -> condition.text("status", "").equals("False"));
    Optional<String> problem =
        Optional.of(waiting)
            .filter(why -> !NORMAL_WAITS.contains(why.text("reason", "")))
            .or(() -> unscheduled)
            .map(why -> why.text("reason", "Pending") + ": " + why.text("message", "no details"));
    return new Pod(
        metadata.text("uid"),
        state.has("running") ? Optional.of(container.text("containerID", "")) : Optional.empty(),
        container.truth("started", false),
        state.has("terminated") || waiting.text("reason", "").equals("CrashLoopBackOff"),
        optional(metadata, "annotations").text(ANNOTATION, ""),
        problem);
  }

  private static JsonObject optional(JsonObject parent, String field) throws JsonException {
    return parent.has(field) ? parent.object(field) : new JsonObject(Map.of());
  }

  private static JsonObject require(JsonObject parent, String list, String name)
      throws JsonException {
    return find(parent, list, "name", name)
        .orElseThrow(() -> parent.wrong(list, "a list with " + name));
  }

  private static Optional<JsonObject> find(JsonObject parent, String list, String key, String value)
      throws JsonException {
    return parent.objects(list).stream()
        .filter(each -> each.text(key, "").equals(value))
        .findFirst();
  }
}
