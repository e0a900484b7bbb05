package io.mq.ctl.cluster.state;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.id.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data directory of a node. It lies in the cluster's own folder, or is a link to a folder that
 * the cluster file names. Such a folder is the user's: it may hold other files, or the data of
 * another cluster, and only what is certainly this node's is deleted from it.
 */
public final class DataFolder {

  private static final String LOCK = "lock";
  private static final String IDENTITY = "identity";
  private static final String CONFIG = "config.json";

  /** The names of all files that mqnode writes, including unfinished and damaged ones. */
  private static final Pattern MQNODE_FILE =
      Pattern.compile(
          "(damaged-)*(lock|identity|(origin|peers)(-copy)?|log-end|repair|diverged|refused|(segment|kept)-[0-9]{10}\\.log"
              + "|snapshot-[0-9]{19}\\.snap)((\\.[0-9]+)?\\.tmp)?");

  /** The files of mqnode name their cluster within so many bytes. */
  private static final int HEADER_BYTES = 1024;

  /** What the user's folder was when the node got it. */
  private enum Origin {
    CREATED,
    EMPTY,
    /** It held other files, or there is no record of what it held. */
    SHARED
  }

  private final Path path;
  private final Path originFile;
  private final Path earlierFiles;
  private final ClusterState state;
  private final NodeRecord node;

  public DataFolder(ClusterFolder cluster, ClusterState state, NodeId node) {
    this.path = cluster.dataFolder(node);
    this.originFile = path.resolveSibling("data-origin");
    this.earlierFiles = path.resolveSibling("data-before");
    this.state = state;
    this.node = state.node(node);
  }

  private boolean runsMqnode() {
    return state.kind().isMqnode();
  }

  /** Creates the directory or the link, unless it exists. */
  void prepare() throws IOException {
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (node.overrides().data().isPresent()) {
      Path target = Path.of(node.overrides().data().get()).toAbsolutePath();
      Origin origin = Origin.CREATED;
      if (Files.exists(target)) {
        origin = LocalFiles.entries(target).isEmpty() ? Origin.EMPTY : Origin.SHARED;
      }
      link(Files.createDirectories(target), origin);
    } else if (state.kind() instanceof NodeKind.Other other
        && NodeUser.of(other.program()).isPresent()) {
      link(NodeUser.createDataFolder(state.name()), Origin.CREATED);
    } else if (!runsMqnode()) {
      // mqnode creates its data directory itself: a missing one marks a new node.
      Files.createDirectories(path);
    }
  }

  private void link(Path target, Origin origin) throws IOException {
    if (origin == Origin.SHARED && !runsMqnode()) {
      EarlierFiles.record(target.toRealPath(), earlierFiles);
    }
    ClusterFolder.writePrivately(originFile, origin + " " + target.toRealPath());
    Files.createSymbolicLink(path, target);
  }

  /**
   * Rejects a new cluster whose folders belong to other nodes, or hold files that its own nodes
   * would replace.
   */
  public static void requireUnused(ClusterState cluster, List<ClusterFolder> others) {
    Map<Path, String> owners = new LinkedHashMap<>();
    try {
      for (ClusterFolder folder : others) {
        for (NodeRecord node : folder.read().map(ClusterState::nodes).orElse(List.of())) {
          Path data = node.overrides().data().map(Path::of).orElse(folder.dataFolder(node.id()));
          owners.put(LocalFiles.resolved(data), node.id() + " of cluster " + folder.name());
        }
      }
      for (NodeRecord node : cluster.nodes()) {
        if (node.overrides().data().isPresent()) {
          Path data = LocalFiles.resolved(Path.of(node.overrides().data().get()));
          requireUnused(data, owners, cluster.kind().isMqnode());
          owners.put(data, node.id().toString());
        }
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot read " + e.getMessage() + ".");
    }
  }

  private static void requireUnused(Path data, Map<Path, String> owners, boolean runsMqnode)
      throws IOException {
    String advice = "; set data to another folder.";
    for (Map.Entry<Path, String> owner : owners.entrySet()) {
      if (data.startsWith(owner.getKey()) || owner.getKey().startsWith(data)) {
        throw ClusterException.usage(
            data + " overlaps the data folder of " + owner.getValue() + advice);
      }
    }
    if (Files.exists(data) && !Files.isDirectory(data)) {
      throw ClusterException.usage(data + " is a file" + advice);
    }
    for (Path file : Files.exists(data) ? LocalFiles.entries(data) : List.<Path>of()) {
      if (runsMqnode ? isOfMqnode(file) || isCleanedUp(file) : file.endsWith(CONFIG)) {
        throw ClusterException.usage(
            "%s already holds a file %s, which a new node would take for its own%s"
                .formatted(data, file.getFileName(), advice));
      }
    }
  }

  /** Returns where a replaced node's successor keeps its data: a new node needs an empty folder. */
  public static String forReplacement(String folder, NodeId successor) {
    String[] kept = Path.of(folder).toFile().list();
    return kept == null || kept.length == 0 ? folder : folder + "/" + successor;
  }

  /** Returns the user's folder that the directory is a link to, if it is one. */
  Optional<Path> elsewhere() {
    try {
      return Files.isSymbolicLink(path) ? Optional.of(path.toRealPath()) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // The link leads nowhere.
    }
  }

  /**
   * Takes the lock that a running mqnode holds, so that no node runs or starts here until it is
   * closed.
   *
   * @throws ClusterException if a process has it
   */
  Closeable lock() throws IOException {
    Path file = path.resolve(LOCK);
    if (!Files.isRegularFile(file) || belongsToAnotherCluster()) {
      return () -> {};
    }
    FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
    if (!ClusterLock.tryLock(channel)) {
      channel.close();
      throw ClusterException.failed(
          "%s is locked by a running process, so nothing was deleted; stop that process first."
              .formatted(elsewhere().orElse(path)));
    }
    return channel;
  }

  /**
   * Moves the files of an mqnode to a folder of their own, and reports where. In a folder of the
   * user they stay on their disk, which may be mounted there.
   */
  void moveAside(Consumer<String> report) throws IOException {
    List<Path> own =
        Files.isDirectory(path) && !belongsToAnotherCluster() ? mqnodeFiles(path) : List.of();
    if (own.stream().allMatch(file -> file.endsWith(LOCK))) {
      return;
    }
    Optional<Path> elsewhere = elsewhere();
    Path aside = elsewhere.orElse(path.getParent()).resolve("replaced-" + node.id());
    if (elsewhere.isEmpty()) {
      Files.move(path, aside);
    } else {
      Files.createDirectories(
          aside, PosixFilePermissions.asFileAttribute(LocalFiles.PRIVATE_FOLDER));
      for (Path file : own) {
        Files.move(file, aside.resolve(file.getFileName()));
      }
    }
    report.accept("Moved the data of " + node.id() + " to " + aside + ".");
  }

  /** Deletes the node's data, and reports what it deletes and keeps in a folder of the user. */
  void delete(Consumer<String> report) throws IOException {
    Optional<Path> elsewhere = elsewhere();
    if (elsewhere.isPresent()) {
      deleteFrom(elsewhere.get(), report);
    }
    LocalFiles.deleteTree(path);
    deleteSandboxFiles();
    Files.deleteIfExists(originFile);
    Files.deleteIfExists(earlierFiles);
  }

  /** In a sandbox, a node may also keep data in its own {@code /var/lib} or {@code /tmp}. */
  private void deleteSandboxFiles() throws IOException {
    if (state.isSandboxed()) {
      LocalFiles.deleteTree(path.resolveSibling("root"));
    }
  }

  /**
   * Checks that {@link #erase} would delete the data of another program, and nothing else.
   *
   * @param name what users call the node
   * @throws ClusterException if the folder may hold files of the user, or holds none of the node
   */
  public void requireErasable(String name) {
    try {
      Path folder = ownFolder(name);
      List<Path> given =
          Stream.concat(
                  Stream.of(CONFIG), state.program().orElseThrow().program().givenFiles().stream())
              .map(file -> folder.resolve(file).normalize())
              .toList();
      if (!holdsOtherFiles(folder, given)) {
        throw ClusterException.usage(
            "cannot delete the data of %s: it has stored nothing in %s; let it keep its data there."
                .formatted(name, folder));
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot read " + e.getMessage() + ".");
    }
  }

  private static boolean holdsOtherFiles(Path folder, List<Path> given) throws IOException {
    for (Path entry : LocalFiles.entries(folder)) {
      boolean holdsGiven = given.stream().anyMatch(file -> file.startsWith(entry));
      if (!holdsGiven || (Files.isDirectory(entry) && holdsOtherFiles(entry, given))) {
        return true;
      }
    }
    return false;
  }

  /** Deletes the data of another program. The folder stays, because it may be mounted. */
  public void erase(String name) {
    try {
      for (Path entry : LocalFiles.entries(ownFolder(name))) {
        if (!entry.endsWith(CONFIG)) {
          LocalFiles.deleteTree(entry);
        }
      }
      deleteSandboxFiles();
    } catch (IOException e) {
      throw ClusterException.failed("cannot delete " + e.getMessage() + ".");
    }
  }

  /**
   * Returns a test, by real path, for the files that the cluster has made. No fault may damage any
   * other.
   *
   * @param name what users call the node
   * @throws ClusterException if they cannot be told from those of the user
   */
  public Predicate<Path> madeByCluster(String name) throws IOException {
    Optional<Path> elsewhere = elsewhere();
    if (elsewhere.isEmpty() || origin(elsewhere.get()) != Origin.SHARED) {
      return _ -> true;
    }
    Path folder = elsewhere.get();
    boolean isRecorded = savedOrigin().equals(Origin.SHARED + " " + folder);
    return EarlierFiles.later(folder, earlierFiles)
        .filter(_ -> isRecorded)
        .orElseThrow(() ->
            ClusterException.usage(
                "cannot damage the data of %s: %s may hold files that are not the node's; set data to an empty folder."
                    .formatted(name, folder)));
  }

  private String savedOrigin() throws IOException {
    return Files.exists(originFile) ? Files.readString(originFile) : "";
  }

  private Path ownFolder(String name) throws IOException {
    Optional<Path> elsewhere = elsewhere();
    if (elsewhere.isPresent() && origin(elsewhere.get()) == Origin.SHARED) {
      throw ClusterException.usage(
          "cannot delete the data of %s: %s held other files before the node; set data to an empty folder."
              .formatted(name, elsewhere.get()));
    }
    return elsewhere.orElse(path);
  }

  private void deleteFrom(Path folder, Consumer<String> report) throws IOException {
    Origin origin = origin(folder);
    List<Path> own = ownFiles(folder, origin);
    for (Path file : own) {
      LocalFiles.deleteTree(file);
    }
    List<Path> kept = LocalFiles.entries(folder);
    if (kept.isEmpty() && origin == Origin.CREATED) {
      Files.delete(folder);
      report.accept("Removed " + folder + ", the data folder of " + node.id() + ".");
      return;
    }
    if (!own.isEmpty()) {
      report.accept("Removed from " + folder + ": " + names(own) + ".");
    }
    if (!kept.isEmpty()) {
      report.accept("Kept in " + folder + ": " + names(kept) + ".");
    }
  }

  /** The record holds the folder, because the link may have been changed since. */
  private Origin origin(Path folder) throws IOException {
    String saved = savedOrigin();
    return Stream.of(Origin.values())
        .filter(origin -> saved.equals(origin + " " + folder))
        .findFirst()
        .orElse(Origin.SHARED);
  }

  /** The files of another program have no known names: it owns a folder only if it had it alone. */
  private List<Path> ownFiles(Path folder, Origin origin) throws IOException {
    if (runsMqnode()) {
      return belongsToAnotherCluster() ? List.of() : mqnodeFiles(folder);
    }
    return LocalFiles.entries(folder).stream()
        .filter(file -> origin != Origin.SHARED || file.endsWith(CONFIG))
        .toList();
  }

  private boolean belongsToAnotherCluster() throws IOException {
    if (!runsMqnode() || elsewhere().isEmpty() || !Files.exists(path.resolve(IDENTITY))) {
      return false;
    }
    for (Path file : mqnodeFiles(path)) {
      // Closing any descriptor of the lock file would release the lock.
      if (!file.endsWith(LOCK) && header(file).contains(state.clusterId())) {
        return false;
      }
    }
    return true;
  }

  private static String header(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(HEADER_BYTES), StandardCharsets.ISO_8859_1);
    }
  }

  private static List<Path> mqnodeFiles(Path folder) throws IOException {
    return LocalFiles.entries(folder).stream()
        .filter(file -> isOfMqnode(file) && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        .toList();
  }

  private static boolean isOfMqnode(Path file) {
    return MQNODE_FILE.matcher(file.getFileName().toString()).matches();
  }

  /** mqnode takes any file with such a name for a leftover of its own, and deletes it. */
  private static boolean isCleanedUp(Path file) {
    return file.getFileName().toString().matches("(damaged|snapshot|kept)-.*");
  }

  private static String names(List<Path> files) {
    int shown = Math.min(files.size(), 8);
    return files.stream()
            .limit(shown)
            .map(file -> file.getFileName().toString())
            .collect(Collectors.joining(", "))
        + (shown < files.size() ? " and " + (files.size() - shown) + " more" : "");
  }
}
