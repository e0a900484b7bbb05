package io.mq.ctl.cluster;

import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The directory that holds all clusters: {@code $XDG_STATE_HOME/mqctl/clusters}, by default below
 * {@code ~/.local/state}. The file {@code use.json} beside it names the current cluster.
 */
public final class StateHome {

  /** The name of a cluster that is started without a name. */
  public static final String DEFAULT_NAME = "default";

  private final Path clusters;

  private StateHome(Path clusters) {
    this.clusters = clusters;
  }

  /**
   * The clusters that {@code mqctl cluster use} has selected.
   *
   * @param current used by commands that name no cluster
   * @param previous selected again by {@code mqctl cluster use -}
   */
  public record Selection(Optional<String> current, Optional<String> previous) {}

  /** Returns the directory that the environment names. */
  public static StateHome from(Map<String, String> environment) {
    String base = environment.getOrDefault("XDG_STATE_HOME", "");
    // The XDG specification says to ignore relative paths.
    Path state =
        base.startsWith("/")
            ? Path.of(base)
            : Path.of(environment.getOrDefault("HOME", "."), ".local", "state").toAbsolutePath();
    return new StateHome(state.resolve("mqctl").resolve("clusters"));
  }

  /** Returns the directory. */
  public Path clusters() {
    return clusters;
  }

  /** Returns the file with the command history of the shell. */
  public Path historyFile() {
    return clusters.resolveSibling("history");
  }

  /** Returns the folder that keeps what is left of the clusters of failed scripts. */
  public Path failedScripts() {
    return clusters.resolveSibling("failed");
  }

  private Path selectionFile() {
    return clusters.resolveSibling("use.json");
  }

  /**
   * Returns the directory of a cluster, which need not exist.
   *
   * @throws ClusterException if the name is invalid
   */
  public ClusterFolder folder(String name) {
    if (!ClusterFolder.isName(name)) {
      throw ClusterException.usage(
          "a cluster name consists of letters, digits, dots, dashes and underscores; got \""
              + name
              + "\".");
    }
    return new ClusterFolder(clusters.resolve(name));
  }

  private ClusterFolder existing(String name) {
    ClusterFolder folder = folder(name);
    if (!folder.exists()) {
      throw ClusterException.usage(
          "there is no cluster " + name + "; mqctl cluster list shows all clusters.");
    }
    return folder;
  }

  /** Returns all clusters, sorted by name. */
  public List<ClusterFolder> folders() {
    return entries().stream().filter(ClusterFolder::exists).toList();
  }

  /** Returns the clusters that are not the temporary ones of a demo, a script or a search. */
  public List<ClusterFolder> lasting() {
    return folders().stream().filter(folder -> !folder.isTemporary()).toList();
  }

  /** Returns all directories, including those without a cluster's state, sorted by name. */
  public List<ClusterFolder> entries() {
    try (Stream<Path> entries = Files.list(clusters)) {
      return entries.filter(Files::isDirectory).sorted().map(ClusterFolder::new).toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw ClusterException.failed("cannot read " + clusters + ": " + e.getMessage() + ".");
    }
  }

  /** Returns the selected clusters, which may have been removed since. */
  public Selection selection() {
    Path file = selectionFile();
    try {
      JsonObject json = Json.parse(Files.readString(file));
      return new Selection(
          Optional.ofNullable(json.text("current", null)),
          Optional.ofNullable(json.text("previous", null)));
    } catch (NoSuchFileException e) {
      return new Selection(Optional.empty(), Optional.empty());
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot read %s: %s. Remove it; it only contains the selected cluster."
              .formatted(file, e.getMessage()));
    }
  }

  private void select(Optional<String> current, Optional<String> previous) {
    Map<String, Object> json = new LinkedHashMap<>();
    current.ifPresent(name -> json.put("current", name));
    previous.ifPresent(name -> json.put("previous", name));
    ClusterFolder.writePrivately(selectionFile(), Json.writePretty(json) + "\n");
  }

  /** Returns the current cluster, if one is selected and exists. */
  public Optional<ClusterFolder> current() {
    return selection().current().map(this::folder).filter(ClusterFolder::exists);
  }

  /**
   * Selects the current cluster.
   *
   * @throws ClusterException if it does not exist
   */
  public ClusterFolder use(String name) {
    ClusterFolder folder = existing(name);
    Selection before = selection();
    if (!before.current().equals(Optional.of(name))) {
      select(Optional.of(name), before.current());
    }
    return folder;
  }

  /**
   * Selects the previous cluster.
   *
   * @throws ClusterException if there was none or it no longer exists
   */
  public ClusterFolder usePrevious() {
    return use(
        selection()
            .previous()
            .orElseThrow(() ->
                ClusterException.usage(
                    "there is no previous cluster; select one with mqctl cluster use NAME.")));
  }

  /**
   * Unselects the current cluster if it no longer exists.
   *
   * @return its name
   */
  public Optional<String> forgetIfGone() {
    Selection selection = selection();
    Optional<String> gone = selection.current().filter(name -> !folder(name).exists());
    gone.ifPresent(_ -> select(Optional.empty(), selection.previous()));
    return gone;
  }

  /**
   * Returns the cluster to work with: the named one, else {@link #inUse}.
   *
   * @throws ClusterException if there is no such cluster, or several
   */
  public ClusterFolder choose(Optional<String> name) {
    return name.map(this::existing).or(this::inUse).orElseThrow(this::noneOrSeveral);
  }

  /**
   * Returns the cluster of commands that name none: the current one, else the only one, else the
   * only one that runs. The temporary cluster of a script counts only while no lasting one runs,
   * and those of demos and searches never do.
   */
  public Optional<ClusterFolder> inUse() {
    return current()
        .or(() -> Optional.of(candidates()).filter(all -> all.size() == 1).map(List::getFirst));
  }

  /** Returns true if a command that names no cluster may destroy the data of this one. */
  public boolean isSelectedOrDefault(String name) {
    return name.equals(current().map(ClusterFolder::name).orElse(DEFAULT_NAME));
  }

  /** Returns the clusters that run, or all if none does. */
  private List<ClusterFolder> candidates() {
    List<ClusterFolder> all = lasting();
    List<ClusterFolder> running = all.stream().filter(StateHome::isRunning).toList();
    if (running.isEmpty()) {
      running =
          folders().stream()
              .filter(folder -> folder.isScripted() && (all.isEmpty() || isRunning(folder)))
              .toList();
    }
    return running.isEmpty() ? all : running;
  }

  /** Returns true if any node of a cluster runs. */
  public static boolean isRunning(ClusterFolder folder) {
    return Host.load(folder).filter(Host::isRunning).isPresent();
  }

  private ClusterException noneOrSeveral() {
    List<ClusterFolder> candidates = candidates();
    if (candidates.isEmpty()) {
      return ClusterException.usage(
          "there is no cluster yet; mqctl cluster up starts one."
              + folders().stream()
                  .findFirst()
                  .map(it -> " To use a temporary one, name it, as in --cluster " + it.name() + ".")
                  .orElse(""));
    }
    return ClusterException.usage(
        ("several clusters %s (%s): name one with --cluster NAME, or select one with "
                + "mqctl cluster use NAME.")
            .formatted(
                isRunning(candidates.getFirst()) ? "are running" : "exist",
                String.join(", ", candidates.stream().map(ClusterFolder::name).toList())));
  }
}
