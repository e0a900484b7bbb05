package io.mq.ctl.cluster.host;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.FileTree;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.FileStamps;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The {@code copies} and {@code inputs} of a cluster file in one data folder. A record of each
 * tells later whether the original or the copy has changed.
 */
public record Copies(ClusterFolder folder, ClusterState state, Path data) {

  private static final String DATA = "{data}";

  /** The fingerprints of an original and of its copy, when that was made. */
  public record Made(String original, String copy, boolean hasContents) {}

  /** Returns the command of the client, whose {@code {data}} is a folder of the cluster. */
  public static List<String> clientCommand(ClusterFolder folder, ClusterState state) {
    Map<String, String> values = Map.of("data", ofClient(folder).toString());
    return client(state).stream().map(word -> OtherProgram.fill(word, values)).toList();
  }

  /** Makes the copies that the client's command names. */
  static void writeForClient(ClusterFolder folder, ClusterState state) {
    if (client(state).stream().anyMatch(word -> word.contains(DATA))) {
      new Copies(folder, state, ofClient(folder)).write();
    }
  }

  private static List<String> client(ClusterState state) {
    return state.description().find(Fields.CLIENT).orElse(List.of());
  }

  private static Path ofClient(ClusterFolder folder) {
    return folder.path().toAbsolutePath().resolve("client-files/data");
  }

  /** Says which node has stored something among its inputs, and so began with the user's data. */
  public static Optional<String> changedInput(ClusterFolder folder, ClusterState state) {
    try {
      for (NodeId node : state.nodeIds()) {
        Copies copies = new Copies(folder, state, folder.dataFolder(node));
        for (Map.Entry<String, String> input : state.description().get(Fields.INPUTS).entrySet()) {
          if (copies.isChanged(input.getKey())) {
            return Optional.of(
                "%s changed its copy of %s, so it may have started with your data; write {data}/%s in the command for an empty one, or name it in copies"
                    .formatted(Containers.nameOf(state, node), input.getValue(), input.getKey()));
          }
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw ClusterException.failed("cannot read the inputs of a node: " + e.getMessage() + ".");
    }
  }

  private boolean isChanged(String name) throws IOException {
    Optional<Made> made = made(name).filter(Made::hasContents);
    return made.isPresent()
        && Files.exists(data.resolve(name))
        && !made.get().copy().equals(fingerprintOfCopy(name));
  }

  /** Makes those that are missing, and renews those of which only the original has changed. */
  void write() {
    try {
      Files.createDirectories(data);
      for (Map.Entry<String, String> copy :
          state.program().orElseThrow().program().copies().entrySet()) {
        write(copy.getKey(), Path.of(copy.getValue()));
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot write the files of " + data + ": " + e + ".");
    }
  }

  private void write(String name, Path original) throws IOException {
    Path copy = data.resolve(name);
    if (!GivenFiles.isMissing(data, name)) {
      if (!isOutdated(name, original)) {
        return;
      }
      LocalFiles.deleteTree(copy);
    }
    FileTree tree = read(original);
    // An interrupted copy must not be taken for a whole one.
    Path draft = Files.createTempDirectory(Files.createDirectories(copy.getParent()), "draft");
    for (Map.Entry<Path, BasicFileAttributes> entry : tree.entries().entrySet()) {
      Path target = draft.resolve("copy").resolve(entry.getKey());
      try {
        var _ =
            entry.getValue().isDirectory()
                ? Files.createDirectory(target)
                : Files.copy(original.resolve(entry.getKey()), target, COPY_ATTRIBUTES);
      } catch (NoSuchFileException e) {
        // It has just been deleted.
      }
    }
    Files.move(draft.resolve("copy"), copy);
    Files.delete(draft);
    Made made = new Made(fingerprint(tree), fingerprintOfCopy(name), tree.bytes() > 0);
    ClusterFolder.writePrivately(recordOf(name), Json.write(Json.fields(made)));
  }

  /** The nodes of a test keep the files with which it began. */
  private boolean isOutdated(String name, Path original) throws IOException {
    Optional<Made> made = made(name);
    return !folder.isTemporary()
        && made.isPresent()
        && Files.isReadable(original)
        && data.resolve(name).getParent().toRealPath().startsWith(data.toRealPath())
        && made.get().copy().equals(fingerprintOfCopy(name))
        && !made.get().original().equals(fingerprint(read(original)));
  }

  /** Leaves out the cluster's own folders, which may lie in the project. */
  private FileTree read(Path original) throws IOException {
    List<Path> own = new ArrayList<>(List.of(LocalFiles.realPath(folder.path())));
    state.nodeIds().forEach(node -> own.add(LocalFiles.realPath(folder.dataFolder(node))));
    FileTree tree =
        FileTree.of(original, own)
            .orElseThrow(() ->
                ClusterException.usage(
                    "cannot copy %s for the nodes: it holds more than %s; use {folder} to name it in place."
                        .formatted(original, FileTree.LIMITS)));
    if (tree.entries().isEmpty()) {
      throw ClusterException.failed(
          "cannot copy %s for the nodes: it is missing, or cannot be read.".formatted(original));
    }
    return tree;
  }

  private Path recordOf(String name) {
    return data.resolveSibling("copied").resolve(FileStamps.digest(name));
  }

  private Optional<Made> made(String name) throws IOException {
    return Files.exists(recordOf(name))
        ? Optional.of(Json.parse(Files.readString(recordOf(name))).as(Made.class))
        : Optional.empty();
  }

  private String fingerprintOfCopy(String name) throws IOException {
    return FileTree.of(data.resolve(name), List.of()).map(Copies::fingerprint).orElse("");
  }

  /** Python writes its caches beside whatever it imports. */
  private static String fingerprint(FileTree tree) {
    StringBuilder text = new StringBuilder();
    tree.entries()
        .forEach((path, file) -> {
          if (!path.toString().contains("__pycache__")) {
            text.append(path).append('\0');
            text.append(file.isDirectory() ? "" : FileStamps.of(file));
          }
        });
    return FileStamps.digest(text.toString());
  }
}
