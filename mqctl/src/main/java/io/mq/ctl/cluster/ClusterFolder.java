package io.mq.ctl.cluster;

import io.mq.shared.config.ClusterFile;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The files of one cluster. Only their owner can read them.
 *
 * <pre>
 * cluster.json     {@link ClusterState}, with secrets
 * config.json      addresses of all mqnodes, in the format of the RRMQ course
 * lock             held while the state changes
 * backup           restored by the nodes of a new cluster, then deleted
 * proxies.json     configuration of the proxies between nodes of another program
 * proxies.log      their output
 * pid              their pid
 * setup.log        output of the setup command; setup.done exists once that has succeeded
 * n1/              working directory of node n1
 * n1/config.json   its configuration
 * n1/initial.json  the log with which it starts for the first time, if the cluster file has one
 * n1/data/         its data directory, or a link to it; other programs run there
 * n1/log           its output, of all starts
 * n1/pid           its pid, written by the shell that starts it
 * </pre>
 */
public final class ClusterFolder {

  private static final Set<PosixFilePermission> PRIVATE_FILE =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> PRIVATE_FOLDER =
      PosixFilePermissions.fromString("rwx------");

  private final Path folder;

  ClusterFolder(Path folder) {
    this.folder = folder;
  }

  /** Returns the directory. */
  public Path path() {
    return folder;
  }

  /** Returns the name of the cluster. */
  public String name() {
    return folder.getFileName().toString();
  }

  /** Returns true if the name can be used as a directory name. */
  static boolean isName(String name) {
    return name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
  }

  /** Returns true if another mqctl is changing the cluster. */
  public boolean isBeingChanged() {
    return ClusterLock.isHeld(this);
  }

  /** Returns true if the cluster exists. */
  public boolean exists() {
    return Files.exists(stateFile());
  }

  private Path stateFile() {
    return folder.resolve("cluster.json");
  }

  Path lockFile() {
    return folder.resolve("lock");
  }

  Path backupFile() {
    return folder.resolve("backup");
  }

  Path proxyConfigFile() {
    return folder.resolve("proxies.json");
  }

  /** Returns the file with the output of the proxies. */
  public Path proxyLogFile() {
    return folder.resolve("proxies.log");
  }

  Path nodeFolder(NodeId node) {
    return folder.resolve(node.toString());
  }

  Path configFile(NodeId node) {
    return nodeFolder(node).resolve("config.json");
  }

  Path initialFile(NodeId node) {
    return nodeFolder(node).resolve("initial.json");
  }

  /** Returns the data directory of a node. */
  public Path dataFolder(NodeId node) {
    return nodeFolder(node).resolve("data");
  }

  /** Returns the file with the output of a node. */
  public Path logFile(NodeId node) {
    return nodeFolder(node).resolve("log");
  }

  /**
   * Reads the cluster's state, if it exists. Finds processes that are missing in it by their pid
   * files: mqctl may have been killed before it saved them.
   *
   * @throws ClusterException if the file is damaged
   */
  public Optional<ClusterState> load() {
    Path file = stateFile();
    try {
      return Optional.of(withProcesses(ClusterStateJson.parse(Files.readString(file))));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot read %s: %s. Repair it, or stop the nodes and remove %s."
              .formatted(file, e.getMessage(), folder));
    }
  }

  private ClusterState withProcesses(ClusterState saved) {
    ClusterState state = saved;
    for (NodeRecord node : saved.nodes()) {
      state = state.with(node.id(), process(nodeFolder(node.id()), node.process()));
    }
    return state.withProxies(process(folder, saved.program().flatMap(ProgramState::process)));
  }

  /** Returns the process of the pid file in a directory if it is alive, otherwise the saved one. */
  private static Optional<ProcessIdentity> process(Path folder, Optional<ProcessIdentity> saved) {
    Path file = folder.resolve("pid");
    try {
      long pid = Long.parseLong(Files.readString(file).strip());
      if (saved.filter(process -> process.pid() == pid).isPresent()) {
        return saved;
      }
      // The file is written right after the start of the process.
      long startMillis = Files.getLastModifiedTime(file).toMillis();
      return new ProcessIdentity(pid, startMillis)
          .find()
          .flatMap(ProcessIdentity::of)
          .or(() -> saved);
    } catch (IOException | NumberFormatException e) {
      return saved;
    }
  }

  /** Returns the running processes that were started for this cluster but are not in its state. */
  public List<ProcessIdentity> leftovers() {
    // Listed before the state is read, which contains processes that are started in between.
    List<ProcessIdentity> running;
    try (Stream<Path> entries = Files.list(folder)) {
      running =
          Stream.concat(Stream.of(folder), entries.filter(Files::isDirectory).sorted())
              .flatMap(each -> process(each, Optional.empty()).stream())
              .toList();
    } catch (IOException e) {
      return List.of();
    }
    try {
      Optional<ClusterState> state = load();
      return running.stream()
          .filter(process -> state.filter(known -> known.contains(process)).isEmpty())
          .toList();
    } catch (ClusterException e) {
      return running;
    }
  }

  /** Writes the state. */
  void save(ClusterState state) {
    writePrivately(stateFile(), ClusterStateJson.write(state));
  }

  /** Writes the state and the configuration of all nodes, and creates their directories. */
  void write(ClusterState state) {
    prepare(state);
    writeConfig(state);
    save(state);
  }

  void writeConfig(ClusterState state) {
    if (state.program().isEmpty()) {
      writePrivately(folder.resolve("config.json"), NodeConfig.write(state));
    }
    for (NodeRecord node : state.nodes()) {
      String config = NodeConfig.write(state, node);
      writePrivately(configFile(node.id()), config);
      if (state.program().isPresent()) {
        // Some programs ignore their arguments and read it from the folder in which they run.
        writePrivately(dataFolder(node.id()).resolve("config.json"), config);
      }
    }
  }

  void prepare(ClusterState state) {
    try {
      for (NodeRecord node : state.nodes()) {
        Files.createDirectories(nodeFolder(node.id()));
        Path data = dataFolder(node.id());
        Optional<String> elsewhere = node.overrides().data();
        if (elsewhere.isPresent() && !Files.exists(data, LinkOption.NOFOLLOW_LINKS)) {
          Path target = Files.createDirectories(Path.of(elsewhere.get()));
          Files.createSymbolicLink(data, target.toAbsolutePath());
        } else if (!Files.exists(data, LinkOption.NOFOLLOW_LINKS)
            && state.program().flatMap(each -> NodeUser.of(each.program())).isPresent()) {
          // This folder belongs to the cluster, and is deleted with it.
          Files.createSymbolicLink(data, NodeUser.createDataFolder(name()));
        } else if (elsewhere.isEmpty() && state.program().isPresent()) {
          // mqnode creates its data directory itself: a missing one marks a new node.
          Files.createDirectories(data);
        }
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot create " + e.getMessage() + ".");
    }
  }

  /** Writes the logs with which nodes start for the first time. */
  void writeInitial(ClusterFile file) {
    int number = 0;
    for (ClusterFile.Node node : file.nodes()) {
      NodeId id = new NodeId(++number);
      if (node.initial().isPresent()) {
        writePrivately(initialFile(id), node.initial().get().write());
      }
    }
  }

  /** Links or copies a backup here, so that the nodes can read it even if the original is gone. */
  void keepBackup(Path backup) {
    dropBackup();
    try {
      try {
        Files.createLink(backupFile(), backup.toRealPath());
      } catch (IOException | UnsupportedOperationException e) {
        Files.copy(backup, backupFile()); // It is on another file system.
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot copy " + backup + ": " + e.getMessage() + ".");
    }
  }

  void dropBackup() {
    delete(backupFile());
  }

  /** Returns the options of mqnode that give a new node its first log or a backup. */
  List<String> restoreOptions(NodeRecord node) {
    if (Files.exists(initialFile(node.id()))) {
      return List.of("--initial", initialFile(node.id()).toString());
    }
    return !node.joins() && Files.exists(backupFile())
        ? List.of("--restore", backupFile().toString())
        : List.of();
  }

  /** Deletes the data of a node, but not its output. */
  void deleteData(NodeId node) {
    delete(dataFolder(node));
  }

  /** Deletes the cluster. */
  void delete() {
    delete(folder);
  }

  private void delete(Path root) {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (isDataLink(file)) {
          delete(file.toRealPath());
        }
        Files.deleteIfExists(file);
      }
    } catch (NoSuchFileException e) {
      // Deleted already.
    } catch (IOException e) {
      throw ClusterException.failed("cannot delete " + root + ": " + e.getMessage() + ".");
    }
  }

  /** Returns true for the link to a data directory elsewhere. Other links are not followed. */
  private boolean isDataLink(Path file) {
    return Files.isSymbolicLink(file)
        && Files.isDirectory(file)
        && file.getFileName().toString().equals("data")
        && folder.equals(file.getParent().getParent());
  }

  /** Writes a file atomically, readable by its owner only. */
  static void writePrivately(Path file, String text) {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    try {
      Files.createDirectories(file.getParent());
      Files.deleteIfExists(temporary);
      createPrivately(temporary);
      Files.writeString(temporary, text, StandardOpenOption.WRITE);
      Files.move(
          temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw ClusterException.failed("cannot write " + file + ": " + e.getMessage() + ".");
    }
  }

  static void createPrivately(Path file) throws IOException {
    Files.createFile(file, PosixFilePermissions.asFileAttribute(PRIVATE_FILE));
  }

  /** Restricts the permissions of files that earlier versions created. */
  void makePrivate() throws IOException {
    Files.setPosixFilePermissions(folder, PRIVATE_FOLDER);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        boolean isNode = Files.isDirectory(entry);
        Files.setPosixFilePermissions(entry, isNode ? PRIVATE_FOLDER : PRIVATE_FILE);
        if (isNode && Files.exists(entry.resolve("log"))) {
          Files.setPosixFilePermissions(entry.resolve("log"), PRIVATE_FILE);
        }
      }
    }
  }
}
