package io.mq.ctl.cluster;

import io.mq.ctl.power.DiskRecord;
import io.mq.ctl.power.FileDamage;
import io.mq.ctl.power.PowerLoss;
import io.mq.ctl.power.Requirements;
import io.mq.ctl.proxy.NodeStart;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.config.DiskSettings;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;

/** The disks of nodes that run another program: power losses, and damage to their files. */
public final class ProgramDisks {

  /** Longer than the supervisor waits for killed processes. */
  private static final int TIMEOUT_MILLIS = 60_000;

  private static final String SCRIPT = "umask 077; echo $$ > pid; exec \"$0\" \"$@\"";

  /** Marks a node whose files were damaged. Nobody can tell whether it has repaired them. */
  private static final String DAMAGED = "damaged";

  private final Cluster cluster;

  /** Returns the disks of a cluster that runs another program. */
  public ProgramDisks(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns what the cluster file says about disks. */
  public DiskSettings settings() {
    return settings(cluster.state());
  }

  static DiskSettings settings(ClusterState state) {
    return state.program().map(other -> other.program().disks()).orElse(DiskSettings.NONE);
  }

  /**
   * Checks that this system can supervise nodes.
   *
   * @throws ClusterException naming what it lacks
   */
  public static void requireMeans() {
    Optional<String> lack = Requirements.missing();
    if (lack.isPresent()) {
      throw ClusterException.failed(lack.get() + "; bit-flip and truncate work on any system.");
    }
  }

  /** Has the supervisor start a node, as {@link DetachedProcess} would. */
  static ProcessIdentity start(
      ClusterFolder folder,
      ClusterState state,
      NodeRecord node,
      List<String> command,
      Map<String, String> variables) {
    List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT));
    words.addAll(command);
    Map<String, String> environment = new LinkedHashMap<>(System.getenv());
    environment.putAll(variables);
    Path log = folder.logFile(node.id());
    NodeStart start =
        new NodeStart(
            words,
            environment.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .toList(),
            folder.dataFolder(node.id()).toAbsolutePath().toString(),
            log.toAbsolutePath().toString(),
            settings(state).isStrict());
    ClusterFolder.writePrivately(
        folder.nodeFolder(node.id()).resolve(NodeStart.FILE), Json.write(Json.fields(start)));
    try {
      return ProcessHandle.of(ask(state, node.id(), "POST", "start").number("pid"))
          .flatMap(ProcessIdentity::of)
          .orElseThrow(
              () ->
                  ClusterException.failed(
                      node.id() + " exited immediately; its output is in " + log + "."));
    } catch (IOException e) {
      throw failed("start", node.id(), e);
    }
  }

  /**
   * Cuts the power of nodes, all at the same time.
   *
   * @param seed chooses a part of the unsynced data to drop; without one, all of it is dropped
   * @return what those nodes that ran have lost
   */
  public Map<NodeId, PowerLoss> losePower(Collection<NodeId> nodes, OptionalLong seed) {
    ClusterState state = cluster.state();
    Map<NodeId, CompletableFuture<Optional<PowerLoss>>> cuts = new TreeMap<>();
    for (NodeId node : nodes) {
      String query = seed.isPresent() ? "?seed=" + (seed.getAsLong() + node.number()) : "";
      cuts.put(
          node,
          CompletableFuture.supplyAsync(
              () -> losePower(state, node, query), task -> Thread.ofPlatform().start(task)));
    }
    Map<NodeId, PowerLoss> losses = new TreeMap<>();
    try {
      CompletableFuture.allOf(cuts.values().toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ClusterException cause ? cause : e;
    }
    cuts.forEach((node, cut) -> cut.join().ifPresent(loss -> losses.put(node, loss)));
    return losses;
  }

  private static Optional<PowerLoss> losePower(ClusterState state, NodeId node, String query) {
    try {
      JsonObject answer = ask(state, node, "POST", "power-loss" + query);
      return answer.has("cause") ? Optional.of(answer.as(PowerLoss.class)) : Optional.empty();
    } catch (IOException e) {
      throw failed("cut the power of", node, e);
    }
  }

  /** Counts all that a node has written so far as synced. */
  public void sync(NodeId node) {
    try {
      var _ = ask(cluster.state(), node, "POST", "sync");
    } catch (IOException e) {
      throw failed("sync the disk of", node, e);
    }
  }

  /** Returns what has happened on a node's disk since a time, in milliseconds since the epoch. */
  public DiskRecord record(NodeId node, long sinceMillis) {
    try {
      return ask(cluster.state(), node, "GET", "disk?since=" + sinceMillis).as(DiskRecord.class);
    } catch (IOException e) {
      throw failed("ask about the disk of", node, e);
    }
  }

  private static JsonObject ask(ClusterState state, NodeId node, String method, String route)
      throws IOException {
    try (AdminClient admin = new AdminClient(state)) {
      return admin.exchange(
          state.node(node), HttpRequest.of(method, "/admin/" + route), TIMEOUT_MILLIS);
    }
  }

  private static ClusterException failed(String action, NodeId node, IOException cause) {
    return ClusterException.failed(
        "cannot %s %s: the supervisor %s.".formatted(action, node, cause.getMessage()));
  }

  /** Returns the nodes whose files have been damaged. */
  public List<NodeId> damaged() {
    return cluster.state().nodeIds().stream().filter(node -> Files.exists(mark(node))).toList();
  }

  private Path mark(NodeId node) {
    return cluster.folder().nodeFolder(node).resolve(DAMAGED);
  }

  /**
   * Damages one file of each node, and returns what was done to those that have a matching one.
   *
   * @throws ClusterException if a node runs, or more than a minority would be damaged
   */
  public Map<NodeId, String> damage(
      Collection<NodeId> nodes, FileDamage damage, RandomGenerator random) {
    String glob =
        settings()
            .damage()
            .orElseThrow(
                () ->
                    ClusterException.usage(
                        damage
                            + " needs a cluster file with the fields command and damage, such as"
                            + " damage: \"**/*.wal\"."));
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      requireStoppedMinority(nodes, damage);
      Map<NodeId, String> done = new TreeMap<>();
      for (NodeId node : nodes) {
        Optional<String> what = damage.apply(cluster.folder().dataFolder(node), glob, random);
        if (what.isPresent()) {
          ClusterFolder.writePrivately(mark(node), what.get() + "\n");
          done.put(node, what.get());
        }
      }
      if (done.isEmpty()) {
        throw ClusterException.failed(
            "no file with data matches damage: \"%s\"; the pattern is relative to the data folder."
                .formatted(glob));
      }
      return done;
    } catch (IOException e) {
      throw ClusterException.failed("cannot damage a file: " + e.getMessage() + ".");
    }
  }

  private void requireStoppedMinority(Collection<NodeId> nodes, FileDamage damage) {
    ClusterState state = cluster.state();
    Set<NodeId> all = new TreeSet<>(nodes);
    all.addAll(damaged());
    if (2 * all.size() >= state.nodes().size()) {
      throw ClusterException.usage(
          "%s may damage only a minority of the nodes, but that would make %d of %d: %s."
              .formatted(
                  damage,
                  all.size(),
                  state.nodes().size(),
                  String.join(", ", all.stream().map(NodeId::toString).toList())));
    }
    for (NodeId node : nodes) {
      if (state.host().isAlive(state.node(node))) {
        throw ClusterException.usage(
            "%s damages only stopped nodes; run mqctl kill %s first.".formatted(damage, node));
      }
    }
  }
}
