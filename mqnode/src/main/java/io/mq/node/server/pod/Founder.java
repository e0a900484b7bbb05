package io.mq.node.server.pod;

import io.mq.shared.id.NodeId;
import io.mq.shared.wire.PodName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Lets pod 0 start a new cluster if the volumes of all pods are empty. For one thread. */
public final class Founder {

  /** The other pods of the StatefulSet. */
  public interface Pods {

    /**
     * Returns the id of a pod's volume if it is empty; nothing if it has a name.
     *
     * @throws IOException if the pod says neither
     */
    Optional<String> emptyVolume(int ordinal) throws IOException;

    /** Offers a name to a pod. */
    void name(int ordinal, PodName name) throws IOException;
  }

  private final Volume volume;
  private final Pods pods;
  private final Consumer<String> log;
  private boolean clusterExists;
  private String lastLine = "";

  /** Creates the founder of the pod with this volume. */
  public Founder(Volume volume, Pods pods, Consumer<String> log) {
    this.volume = volume;
    this.pods = pods;
    this.log = log;
  }

  /**
   * Tries once to start a cluster, or to finish that after a restart.
   *
   * @param size the number of pods
   * @param objection why no new cluster may be started, even if all volumes are empty
   * @return true if this pod has a name, and owes none to another pod
   * @throws IOException if the pod's own volume fails
   */
  public boolean step(int size, Optional<String> objection) throws IOException {
    if (volume.name().isEmpty() && objection.isPresent()) {
      report("no new cluster is started: " + objection.get());
    } else if (volume.name().isEmpty() && !clusterExists) {
      Optional<List<String>> founders = emptyVolumes(size);
      if (founders.isPresent()) {
        // Recorded first, so that a restart gives the same names to the same volumes.
        if (volume.take(name(UUID.randomUUID().toString(), founders.get(), 0))) {
          report("all " + size + " volumes are empty: starting a new cluster");
        }
      }
    }
    return volume.name().filter(this::nameOthers).isPresent();
  }

  private Optional<List<String>> emptyVolumes(int size) {
    List<String> volumes = new ArrayList<>(List.of(volume.id()));
    Optional<String> obstacle = Optional.empty();
    for (int ordinal = 1; ordinal < size && !clusterExists; ordinal++) {
      try {
        Optional<String> empty = pods.emptyVolume(ordinal);
        empty.ifPresent(volumes::add);
        if (empty.isEmpty()) {
          clusterExists = true;
          obstacle = Optional.of("pod " + ordinal + " has data, so no new cluster is started");
        }
      } catch (IOException e) {
        obstacle = Optional.of(waitingFor(ordinal, e));
      }
    }
    obstacle.ifPresent(this::report);
    return obstacle.isEmpty() ? Optional.of(volumes) : Optional.empty();
  }

  private boolean nameOthers(PodName own) {
    for (int ordinal = 1; ordinal < own.founders().size(); ordinal++) {
      PodName name = name(own.clusterId(), own.founders(), ordinal);
      try {
        // A pod with another volume may have run under this name already.
        if (pods.emptyVolume(ordinal).equals(Optional.of(name.volume()))) {
          pods.name(ordinal, name);
        }
      } catch (IOException e) {
        report(waitingFor(ordinal, e));
        return false;
      }
    }
    return true;
  }

  private static PodName name(String clusterId, List<String> founders, int ordinal) {
    return new PodName(
        founders.get(ordinal), clusterId, new NodeId(ordinal + 1).toString(), founders);
  }

  private static String waitingFor(int ordinal, IOException reason) {
    return "waiting for pod " + ordinal + ": " + reason.getMessage();
  }

  private void report(String line) {
    if (!line.equals(lastLine)) {
      log.accept(line);
    }
    lastLine = line;
  }
}
