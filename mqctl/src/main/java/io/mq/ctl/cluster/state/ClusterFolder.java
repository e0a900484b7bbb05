package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.os.process.TemporaryFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.Progress;
import io.mq.shared.events.EventFile;
import io.mq.shared.files.AtomicFile;
import io.mq.shared.id.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The files of one cluster. Only their owner can read them.
 *
 * <pre>
 * cluster.json     {@link ClusterState}, with secrets
 * config.json      addresses of all mqnodes, in the format of the RRMQ course
 * users.yaml       the users, with secrets, if the cluster has some and names no other file
 * users.version    see {@link OwnUsers}
 * lock             held while the state changes
 * events.jsonl     what mqctl has done to the cluster
 * faults/          {@link FaultFile}, once a fault has been injected
 * backup           restored by the nodes of a new cluster, then deleted
 * proxies.json     configuration of the sidecar of another program
 * proxies.log      its output
 * pid              their pid
 * setup.log        output of the setup command; setup.done exists once that has succeeded
 * sandbox.json     the published ports of a sandbox; hosts is its /etc/hosts
 * mqctl-owner      the mqctl with which a temporary cluster ends; other clusters lack the file
 * client/          the clients' machine in a sandbox, with files like those of a node
 * tls/             {@link TlsFolder}, if the cluster has TLS
 * n1/              working directory of node n1
 * n1/config.json   its configuration
 * n1/initial.json  the log with which it starts for the first time, if the cluster file has one
 * n1/data/         its data directory, or a link to it; other programs run there
 * n1/data-origin   whether the target of that link was created, empty or shared
 * n1/data-before   the files that a shared target held
 * n1/replaced-n1/  its data directory, after node rejoin has replaced it
 * n1/log           its output, of all starts
 * n1/events.jsonl  its events, if it is an mqnode
 * n1/pid           its pid, written by the shell that starts it
 * n1/machine.json  what its machine in a sandbox sees
 * n1/overlays.json the folders of this machine whose changes go to n1/root
 * n1/root/         the files that only this machine has, such as root/var/log
 * </pre>
 */
public final class ClusterFolder {

  private record Parsed(String text, ClusterState state) {}

  private final Path folder;

  /** A run reads the state many times a second, and parsing costs far more than reading. */
  private volatile Parsed last;

  public ClusterFolder(Path folder) {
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
  public static boolean isName(String name) {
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

  /** Returns true if the directory is missing, or holds nothing but the lock. */
  public boolean isEmpty() {
    return TemporaryFolder.isEmpty(folder);
  }

  private Path stateFile() {
    return folder.resolve("cluster.json");
  }

  /** Returns the file that names the owner of a temporary folder. */
  public Path ownerFile() {
    return folder.resolve(TemporaryFolder.OWNER_FILE);
  }

  public boolean isTemporary() {
    return Files.exists(ownerFile());
  }

  /** Returns true for a temporary cluster that the user's own script or shell has started. */
  public boolean isScripted() {
    return isTemporary() && Files.exists(scriptedFile());
  }

  /** Tells a temporary cluster apart from those that demos and searches start for themselves. */
  public void markScripted() {
    try {
      Files.writeString(scriptedFile(), "");
      Files.setPosixFilePermissions(scriptedFile(), LocalFiles.PRIVATE_FILE);
    } catch (NoSuchFileException e) {
      // Ctrl-C has removed the cluster, whose folder must not come back.
    } catch (IOException e) {
      throw ClusterException.failed("cannot write " + e.getMessage() + ".");
    }
  }

  private Path scriptedFile() {
    return folder.resolve("scripted");
  }

  /** Keeps a new cluster from being removed as the rest of a temporary one of the same name. */
  public void disown() {
    deleteFile(ownerFile());
  }

  public Path lockFile() {
    return folder.resolve(TemporaryFolder.LOCK_FILE);
  }

  public TlsFolder tls() {
    return new TlsFolder(folder.resolve("tls"));
  }

  /** Returns the file of users that the nodes are started with, if any, in today's form. */
  public Optional<Path> usersFile(ClusterState state) {
    return state
        .setup()
        .users()
        .map(file -> folder.resolve(file.equals(ClusterFile.OWN_USERS) ? OwnUsers.FILE : file))
        .map(OwnUsers::upgraded);
  }

  public Path backupFile() {
    return folder.resolve("backup");
  }

  public Path sidecarConfigFile() {
    return folder.resolve("proxies.json");
  }

  /** Returns the file with the output of the sidecar. */
  public Path sidecarLogFile() {
    return folder.resolve("proxies.log");
  }

  public Path nodeFolder(NodeId node) {
    return folder.resolve(node.toString());
  }

  public Path configFile(NodeId node) {
    return nodeFolder(node).resolve("config.json");
  }

  public Path initialFile(NodeId node) {
    return nodeFolder(node).resolve("initial.json");
  }

  /** Returns the data directory of a node. */
  public Path dataFolder(NodeId node) {
    return nodeFolder(node).resolve("data");
  }

  /** Returns the events that an mqnode has recorded, in all its starts. */
  public EventFile events(NodeId node) {
    return new EventFile(nodeFolder(node).resolve("events.jsonl"));
  }

  /** Returns the file with the output of a node. */
  public Path logFile(NodeId node) {
    return nodeFolder(node).resolve("log");
  }

  /**
   * Reads the cluster's state as it was saved, if it exists. Processes may be missing in it, which
   * {@code Host.load} finds.
   *
   * @throws ClusterException if the file is damaged
   */
  public Optional<ClusterState> read() {
    Path file = stateFile();
    try {
      String text = Files.readString(file);
      Parsed known = last;
      if (known == null || !known.text().equals(text)) {
        known = new Parsed(text, ClusterStateJson.parse(text));
        last = known;
      }
      return Optional.of(known.state());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot read %s: %s. Repair it, or stop the nodes and remove %s."
              .formatted(file, e.getMessage(), folder));
    }
  }

  /** Writes the state. */
  public void save(ClusterState state) {
    writePrivately(stateFile(), ClusterStateJson.write(state));
  }

  /** Writes the state and the configuration of all nodes, and creates their directories. */
  public void write(ClusterState state) {
    if (isTemporary() && !exists()) {
      save(state); // Its removal needs the state to find data folders that lie elsewhere.
    }
    if (state.attachment().isEmpty()) {
      prepare(state);
      writeConfig(state);
    }
    save(state);
  }

  public void writeConfig(ClusterState state) {
    if (state.kind().isMqnode()) {
      writePrivately(folder.resolve("config.json"), NodeConfig.write(state));
    }
    for (NodeRecord node : state.nodes()) {
      String config = NodeConfig.write(state, node);
      writePrivately(configFile(node.id()), config);
      if (!state.kind().isMqnode()) {
        // Some programs ignore their arguments and read it from the folder in which they run.
        writePrivately(dataFolder(node.id()).resolve("config.json"), config);
      }
    }
  }

  public void prepare(ClusterState state) {
    try {
      for (NodeRecord node : state.nodes()) {
        Files.createDirectories(nodeFolder(node.id()));
        new DataFolder(this, state, node.id()).prepare();
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot create " + e.getMessage() + ".");
    }
  }

  /** Writes the logs with which nodes start for the first time. */
  public void writeInitial(ClusterFile file) {
    int number = 0;
    for (ClusterFile.Node node : file.nodes()) {
      NodeId id = new NodeId(++number);
      if (node.initial().isPresent()) {
        writePrivately(initialFile(id), node.initial().get().write());
      }
    }
  }

  /** Links or copies a backup here, so that the nodes can read it even if the original is gone. */
  public void keepBackup(Path backup) {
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

  public void dropBackup() {
    deleteFile(backupFile());
  }

  /** Returns the options of mqnode that give a new node its first log or a backup. */
  public List<String> restoreOptions(NodeRecord node) {
    if (Files.exists(initialFile(node.id()))) {
      return List.of("--initial", initialFile(node.id()).toString());
    }
    return !node.joins() && Files.exists(backupFile())
        ? List.of("--restore", backupFile().toString())
        : List.of();
  }

  /** Returns the folders outside of this one that hold data of nodes. */
  public List<Path> dataElsewhere(ClusterState state) {
    return data(state, state.nodeIds()).stream()
        .flatMap(data -> data.elsewhere().stream())
        .toList();
  }

  private List<DataFolder> data(ClusterState state, Collection<NodeId> nodes) {
    return nodes.stream().distinct().map(node -> new DataFolder(this, state, node)).toList();
  }

  /**
   * Deletes the data of nodes, but not their output.
   *
   * @throws ClusterException if a process has locked any of it; nothing is deleted then
   */
  public void deleteData(ClusterState state, Collection<NodeId> nodes, Progress progress) {
    List<DataFolder> folders = data(state, nodes);
    List<Closeable> locks = new ArrayList<>();
    try {
      try {
        for (DataFolder data : folders) {
          locks.add(data.lock());
        }
        for (DataFolder data : folders) {
          data.delete(progress::deleted);
        }
      } finally {
        for (Closeable lock : locks) {
          lock.close();
        }
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot delete " + e.getMessage() + ".");
    }
  }

  /** Keeps the data of a stopped mqnode where no node uses it, and no replacement deletes it. */
  public void moveDataAside(ClusterState state, NodeId node, Progress progress) {
    DataFolder data = new DataFolder(this, state, node);
    try (Closeable _ = data.lock()) {
      data.moveAside(progress::deleted);
    } catch (IOException e) {
      throw ClusterException.failed("cannot move " + e.getMessage() + ".");
    }
  }

  /** Deletes the cluster, once its data is gone. */
  public void delete(Progress progress) {
    TemporaryFolder.delete(folder);
    progress.deleted("Removed " + folder + ".");
  }

  /** Returns the text of a small file; an empty string if it is missing or cannot be read. */
  public static String readOrEmpty(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return "";
    }
  }

  /** Deletes a file, unless it is missing. */
  public static void deleteFile(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw ClusterException.failed("cannot delete " + e.getMessage() + ".");
    }
  }

  /** Writes a file atomically, readable by its owner only. */
  public static void writePrivately(Path file, String text) {
    try {
      Files.createDirectories(file.getParent());
      try (AtomicFile next = AtomicFile.replacing(file)) {
        Files.writeString(next.draft(), text, StandardOpenOption.WRITE);
        next.commitWithoutSync();
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot write " + file + ": " + e.getMessage() + ".");
    }
  }

  /** Restricts the permissions of files that earlier versions created. */
  void makePrivate() throws IOException {
    Files.setPosixFilePermissions(folder, LocalFiles.PRIVATE_FOLDER);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        if (Files.isSymbolicLink(entry) || entry.equals(backupFile())) {
          continue; // Links, whose permissions are those of a user's file.
        }
        boolean isNode = Files.isDirectory(entry);
        Files.setPosixFilePermissions(
            entry, isNode ? LocalFiles.PRIVATE_FOLDER : LocalFiles.PRIVATE_FILE);
        if (isNode && Files.exists(entry.resolve("log"))) {
          Files.setPosixFilePermissions(entry.resolve("log"), LocalFiles.PRIVATE_FILE);
        }
      }
    }
  }
}
