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
 * @param pods by ordinal
 * @param claims the uids of the volume claims, by ordinal
 */
public record ReleaseStatus(
    String uid,
    int size,
    Optional<StatefulSet> set,
    Map<Integer, Pod> pods,
    Map<Integer, String> claims) {

  /** The annotation that says what mqctl has done to the node of a pod. */
  static final String ANNOTATION = "mqctl-node";

  static final String CONTAINER = "mqnode";
  static final String STOPPED = "stopped";

  /** Followed by the id of the container, because a restart ends the pause. */
  static final String PAUSED = "paused ";

  private static final Set<String> NORMAL_WAITS =
      Set.of("", "ContainerCreating", "PodInitializing");

  /**
   * The StatefulSet.
   *
   * @param first the address of pod 0
   * @param tokenSecret the name of the Secret with the admin token
   */
  public record StatefulSet(
      int replicas, PodAddress first, String tokenSecret, String tlsSecret, boolean allowsFaults) {}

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

  /** Reads the list of objects that kubectl has printed. */
  static ReleaseStatus parse(HelmRelease release, JsonObject list) throws JsonException {
    String uid = "";
    int size = 0;
    Optional<StatefulSet> set = Optional.empty();
    Map<Integer, Pod> pods = new TreeMap<>();
    Map<Integer, String> claims = new TreeMap<>();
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
      } else if (kind.equals("StatefulSet") && name.equals(release.objectName())) {
        set = Optional.of(statefulSet(name, item.object("spec")));
      } else if (kind.equals("Pod") && name.matches(numbered)) {
        pods.put(ordinal(name), pod(item));
      } else if (kind.equals("PersistentVolumeClaim") && name.matches("data-" + numbered)) {
        claims.put(ordinal(name), metadata.text("uid"));
      }
    }
    return new ReleaseStatus(uid, size, set, pods, claims);
  }

  private static int ordinal(String name) {
    return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
  }

  private static StatefulSet statefulSet(String name, JsonObject spec) throws JsonException {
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
        (int) spec.number("replicas"),
        first,
        require(container, "env", "MQ_ADMIN_TOKEN")
            .object("valueFrom")
            .object("secretKeyRef")
            .text("name"),
        require(pod, "volumes", "tls").object("secret").text("secretName"),
        arguments.contains("--allow-faults"));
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
