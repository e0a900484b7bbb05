package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.ServersFile;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.client.Credentials;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.OpenAccess;
import io.mq.shared.config.UsersFile;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files for a cluster on servers. Only their owner can read them. Writing them again keeps the
 * cluster's id, secrets and CA.
 *
 * <pre>
 * secrets.json    the id and the secrets, the first nodes, the last addresses and name
 * admin-token     for mqctl cluster attach
 * founded         see {@link ServerFolder}
 * tls/            see {@link TlsFolder}
 * users.yaml      unless the cluster file names another
 * users.version   see {@link OwnUsers}
 * n1/             all that the server of n1 needs in /etc/mqnode:
 * n1/config.json  its configuration
 * n1/mqnode.env   its secrets and arguments, for systemd or a shell
 * n1/server       its host name or address, for scripts that copy the folder
 * n1/ca.pem, n1/node.pem, n1/node.key, n1/users.yaml, n1/restore.backup
 * retired/        the folders of nodes that have left the cluster file
 * </pre>
 */
public final class ServerFiles {

  private static final String USERS = OwnUsers.FILE;
  private static final String BACKUP = "restore.backup";

  /** A step in the rotation of the cluster secret and the admin token. */
  public enum Rotation {
    START,
    FINISH
  }

  /**
   * What must stay the same.
   *
   * @param firstNodes those that form the cluster; all others join it
   * @param addresses the peer URL of each node, in the order of the cluster file
   * @param lastNumber the highest number that a node of this folder has had
   * @param isRestored whether the first nodes begin with a backup. This never ends, because a node
   *     that began without it would differ from the others
   */
  record Saved(
      String clusterId,
      ServerSecrets secrets,
      List<String> firstNodes,
      Map<String, String> addresses,
      int lastNumber,
      boolean isRestored) {

    Saved {
      lastNumber = Math.max(lastNumber, highestNumber(addresses.keySet().stream()));
    }

    String json() {
      Map<String, Object> fields = new LinkedHashMap<>(Json.object("clusterId", clusterId));
      fields.putAll(secrets.fields());
      fields.putAll(
          Json.object("firstNodes", firstNodes, "addresses", addresses, "restored", isRestored));
      fields.put("lastNumber", lastNumber);
      return Json.writePretty(fields) + "\n";
    }
  }

  /** The folder of a node, and whether that node joins the cluster of the first ones. */
  public record Written(NodeRecord node, Path folder, boolean joins) {}

  private final Path folder;
  private final ServersFile file;
  private final TlsFolder certificates;

  public ServerFiles(Path folder, ServersFile file) {
    this.folder = folder.toAbsolutePath();
    this.file = file;
    this.certificates = new TlsFolder(folder.resolve("tls"));
  }

  public String name() {
    return file.cluster().name().orElse("mq");
  }

  /**
   * Writes all files, with new certificates.
   *
   * @param backup a verified backup with which a new cluster begins
   * @throws ClusterException if the folder holds other files; nothing is written then
   * @throws ConfigException if the file of users is invalid
   */
  public List<Written> write(Optional<Rotation> rotation, Optional<Path> backup)
      throws ConfigException {
    Saved saved = next(read(), rotation, backup.isPresent());
    // The version of users that were copied into a new folder is unknown, so they stay as they are.
    var _ = OwnUsers.upgraded(folder.resolve(USERS));
    Optional<String> users = users();
    createFolder(folder);
    OwnUsers.markCurrent(folder);
    if (ServerFolder.foundsByItself(folder)) {
      ServerFolder.recordFounding(folder, Optional.empty());
    }
    ClusterFolder.writePrivately(folder.resolve("secrets.json"), saved.json());
    ClusterFolder.writePrivately(
        folder.resolve("admin-token"), saved.secrets().current().adminToken() + "\n");
    if (file.users().equals(Optional.of(ClusterFile.OWN_USERS))
        && !Files.exists(folder.resolve(USERS))) {
      ClusterFolder.writePrivately(folder.resolve(USERS), users.orElseThrow());
    }
    ClusterState state = state(saved);
    List<Written> written = new ArrayList<>();
    for (NodeRecord node : state.nodes()) {
      Path own = folder.resolve(node.id().toString());
      boolean joins = !saved.firstNodes().contains(node.id().toString());
      createFolder(own);
      ClusterFolder.writePrivately(own.resolve("config.json"), NodeConfig.write(state, node));
      ClusterFolder.writePrivately(
          own.resolve("mqnode.env"), environment(saved, state, node, joins));
      ClusterFolder.writePrivately(own.resolve("server"), node.ip() + "\n");
      users.ifPresent(text -> ClusterFolder.writePrivately(own.resolve(USERS), text));
      if (file.tls().isUsed()) {
        writeCertificates(state, node, own);
      }
      written.add(new Written(node, own, joins));
    }
    if (file.tls() == Tls.MUTUAL) {
      certificates.issueForTool();
    }
    backup.ifPresent(source -> distribute(source, written));
    return written;
  }

  /** Copies a backup once, and links it into the other folders where the file system allows. */
  private static void distribute(Path backup, List<Written> nodes) {
    Path first = nodes.getFirst().folder().resolve(BACKUP);
    try (InputStream in = Files.newInputStream(backup)) {
      LocalFiles.createPrivately(first);
      try (OutputStream out = Files.newOutputStream(first)) {
        in.transferTo(out);
      }
      for (Written node : nodes.subList(1, nodes.size())) {
        try {
          Files.createLink(node.folder().resolve(BACKUP), first);
        } catch (FileSystemException | UnsupportedOperationException e) {
          Files.copy(first, node.folder().resolve(BACKUP));
        }
      }
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot copy the backup %s: %s; begin again with a new folder."
              .formatted(backup, e.getMessage()));
    }
  }

  /**
   * Moves the folders of nodes that the cluster file no longer has out of the way. On the server of
   * its successor, such a folder would start the old member again.
   *
   * @return the new place of each, by its name
   */
  public SortedMap<String, Path> retireOthers() {
    List<NodeId> listed = file.servers().stream().map(each -> each.address().node()).toList();
    SortedMap<String, Path> moved = new TreeMap<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path old : entries.toList()) {
        String name = old.getFileName().toString();
        if (NodeId.parse(name).filter(node -> !listed.contains(node)).isPresent()
            && Files.exists(old.resolve("mqnode.env"))) {
          Path target = folder.resolve("retired").resolve(name);
          createFolder(target.getParent());
          for (int copy = 2; Files.exists(target); copy++) {
            target = target.resolveSibling(name + "." + copy);
          }
          moved.put(name, Files.move(old, target));
        }
      }
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot move the folder of a former node: " + e.getMessage() + ".");
    }
    return moved;
  }

  /** Returns true if the cluster of this folder has been founded, or may have been. */
  public boolean isFounded() {
    return Files.exists(folder.resolve(ServerFolder.FOUNDED));
  }

  /** Returns true if the nodes have both the old and the next secrets. */
  public boolean isRotating() {
    return read().orElseThrow().secrets().next().isPresent();
  }

  private Optional<Saved> read() {
    Optional<Saved> saved = readSaved(folder);
    if (saved.isEmpty()) {
      // A new cluster may take over the CA and the users of another, so that its clients need no
      // change.
      String[] others =
          folder
              .toFile()
              .list((_, name) -> !Set.of("tls", USERS, OwnUsers.VERSION_FILE).contains(name));
      if (Files.exists(folder) && (others == null || others.length > 0)) {
        throw ClusterException.usage(
            folder
                + " is not an empty folder, and has no secrets.json of an earlier call; choose"
                + " another.");
      }
    }
    return saved;
  }

  static Optional<Saved> readSaved(Path folder) {
    Path saved = folder.resolve("secrets.json");
    if (!Files.exists(saved)) {
      return Optional.empty();
    }
    try {
      JsonObject json = Json.parse(Files.readString(saved));
      Map<String, String> addresses = new LinkedHashMap<>();
      for (String node : json.object("addresses").fields().keySet()) {
        addresses.put(node, json.object("addresses").text(node));
      }
      // Earlier releases kept no number, but the folders of the nodes that have left.
      String[] retired = folder.resolve("retired").toFile().list();
      int lastRetired = retired == null ? 0 : highestNumber(Stream.of(retired));
      return Optional.of(
          new Saved(
              json.text("clusterId"),
              ServerSecrets.read(json),
              json.texts("firstNodes"),
              addresses,
              Math.max(lastRetired, (int) json.number("lastNumber", 0)),
              json.truth("restored", false)));
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot read %s: %s; restore it from a copy.".formatted(saved, e.getMessage()));
    }
  }

  private static int highestNumber(Stream<String> names) {
    return names
        .flatMap(name -> NodeId.parse(name).stream())
        .mapToInt(NodeId::number)
        .max()
        .orElse(0);
  }

  private Saved next(Optional<Saved> before, Optional<Rotation> rotation, boolean restores) {
    if (restores && before.isPresent()) {
      throw ClusterException.usage(
          "%s has the files of cluster %s, and a backup is restored into a new one; choose another folder."
              .formatted(folder, before.get().clusterId()));
    }
    if (rotation.isPresent() && before.isEmpty()) {
      throw ClusterException.usage(
          folder + " has no secrets to rotate; name the folder of the running cluster.");
    }
    Map<String, String> addresses = new LinkedHashMap<>();
    for (ServersFile.Server server : file.servers()) {
      addresses.put(server.address().node().toString(), server.address().peerUrl());
    }
    if (before.isEmpty()) {
      return new Saved(
          name() + "-" + UsersFile.newSecret().substring(0, 12),
          ServerSecrets.random(),
          List.copyOf(addresses.keySet()),
          addresses,
          0,
          restores);
    }
    Saved saved = before.get();
    ServerSecrets secrets =
        rotation
            .map(step ->
                switch (step) {
                  case START -> saved.secrets().startRotation();
                  case FINISH -> saved.secrets().finishRotation();
                })
            .orElse(saved.secrets());
    return new Saved(
        saved.clusterId(),
        secrets,
        saved.firstNodes(),
        addresses,
        saved.lastNumber(),
        saved.isRestored());
  }

  private Optional<String> users() throws ConfigException {
    if (file.users().isEmpty()) {
      return Optional.empty();
    }
    boolean isOwn = file.users().get().equals(ClusterFile.OWN_USERS);
    Path source = isOwn ? folder.resolve(USERS) : Path.of(file.users().get());
    return Optional.of(
        UsersFile.write(
            isOwn && !Files.exists(source)
                ? List.of()
                : UsersFile.read(OwnUsers.upgraded(source))));
  }

  private ClusterState state(Saved saved) {
    ClusterFile cluster = file.cluster();
    List<NodeRecord> nodes = new ArrayList<>();
    for (ServersFile.Server server : file.servers()) {
      NodeAddress at = server.address();
      nodes.add(
          new NodeRecord(
              at.node(),
              at.ip(),
              at.port(),
              at.internalPort(),
              Optional.empty(),
              cluster.nodes().get(nodes.size()).overrides(),
              Optional.empty()));
    }
    ClusterState state =
        new ClusterState(
                name(),
                saved.clusterId(),
                saved.secrets().current().secret(),
                saved.secrets().current().adminToken(),
                cluster.description().find(Fields.SHARED_PORT).orElse(0),
                nodes)
            .with(NodeSetup.of(cluster, Map.of()));
    return certificates.with(state, file.tls());
  }

  private void writeCertificates(ClusterState state, NodeRecord node, Path own) {
    String name = node.id().toString();
    certificates.prepare(state, node);
    certificates.issue(state, node);
    copy(certificates.caFile(), own.resolve("ca.pem"));
    copy(certificates.certificateFile(name), own.resolve("node.pem"));
    copy(certificates.keyFile(name), own.resolve("node.key"));
  }

  /** Paths are relative, because the node runs in the folder with these files. */
  private String environment(Saved saved, ClusterState state, NodeRecord node, boolean joins) {
    int index = state.indexOf(node.id());
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put(
        "MQ_ARGUMENTS",
        "config.json "
            + index
            + (joins ? " --join" : "")
            + (saved.isRestored() && !joins ? " --restore " + BACKUP : "")
            + (file.tls().isUsed() ? " --tls-cert node.pem --tls-key node.key --tls-ca ca.pem" : "")
            + (file.tls() == Tls.MUTUAL ? " " + TlsFolder.MUTUAL_OPTION : "")
            + (file.users().isPresent() ? " --users " + USERS : ""));
    // A restored cluster gets directories of its own, beside those of the cluster that it replaces.
    boolean isBeside = saved.isRestored() && node.overrides().data().isEmpty();
    variables.put(
        "MQ_DATA", file.servers().get(index).data() + (isBeside ? "-" + saved.clusterId() : ""));
    variables.put("MQ_WAIT_FOR_INIT", "true");
    if (file.users().isEmpty()) {
      variables.put(OpenAccess.VARIABLE, "true"); // The cluster file says users: false.
    }
    variables.putAll(state.jvmVariables(node));
    variables.putAll(saved.secrets().variables());
    state.setup().sqsCredentials().ifPresent(pair -> variables.put(NodeSetup.SQS_VARIABLE, pair));
    StringBuilder text = new StringBuilder();
    // systemd and sh read these escapes alike.
    variables.forEach((name, value) ->
        text.append(name + "=\"" + value.replaceAll("[\"\\\\$`]", "\\\\$0") + "\"\n"));
    return text.toString();
  }

  /** Returns the options of {@code cluster attach} that name files of this folder. */
  public List<String> attachOptions() {
    List<String> options =
        new ArrayList<>(List.of("--token-file", folder.resolve("admin-token").toString()));
    Credentials credentials = state(read().orElseThrow()).access().credentials();
    credentials.ca().ifPresent(ca -> options.addAll(List.of("--ca", ca.toString())));
    credentials.certificate().ifPresent(own -> options.addAll(List.of("--cert", own.toString())));
    credentials.key().ifPresent(key -> options.addAll(List.of("--key", key.toString())));
    return options;
  }

  private static void createFolder(Path path) {
    try {
      Files.setPosixFilePermissions(Files.createDirectories(path), LocalFiles.PRIVATE_FOLDER);
    } catch (IOException e) {
      throw ClusterException.failed("cannot create the folder " + path + ".");
    }
  }

  private static void copy(Path from, Path to) {
    ClusterFolder.writePrivately(to, TlsFolder.read(from));
  }
}
