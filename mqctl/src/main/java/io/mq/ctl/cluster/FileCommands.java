package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Inside;
import io.mq.ctl.cluster.host.NodeProgram;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.FolderProcesses;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The commands of a cluster file that run to their end: {@code setup}, which turns started nodes
 * into a cluster, {@code version}, and those of {@code members}.
 */
public final class FileCommands {

  private static final String SET_UP = "setup.done";
  private static final long POLL_MILLIS = 25;
  private static final long VERSION_MILLIS = 20_000;
  private static final int MAX_VERSION_CHARS = 200;

  private FileCommands() {}

  /**
   * Runs {@code setup} as soon as all nodes listen, unless it has succeeded before. Does nothing if
   * a node has exited, which the caller reports with the node's output.
   *
   * @throws ClusterException if the command fails or times out
   */
  static void setUp(Cluster cluster, Progress progress, long timeoutMillis) {
    ClusterState state = cluster.state();
    List<String> words = state.description().get(Fields.SETUP);
    Path done = cluster.folder().path().resolve(SET_UP);
    if (words.isEmpty() || Files.exists(done)) {
      return;
    }
    for (NodeRecord node : state.nodes()) {
      if (!Threads.await(
          POLL_MILLIS,
          timeoutMillis,
          () -> !Host.of(state).isAlive(node) || Inside.listens(cluster.folder(), state, node))) {
        throw ClusterException.unreachable(
                "setup cannot run: %s did not listen on {port}, %s, within %s ms."
                    .formatted(Containers.nameOf(state, node.id()), node.port(), timeoutMillis))
            .quoting(cluster.log(node.id()).lastLines(0));
      }
      if (!Host.of(state).isAlive(node)) {
        return;
      }
    }
    progress.note("Running the setup command.");
    execute("setup", words, valuesOfFirst(cluster), cluster, timeoutMillis);
    ClusterFolder.writePrivately(done, "");
  }

  /** Notes that the data of a cluster has been set up before. */
  static void skipSetUp(ClusterFolder folder) {
    ClusterFolder.writePrivately(folder.path().resolve(SET_UP), "");
  }

  /** Returns the first line that the {@code version} command prints, or why that is unknown. */
  public static Optional<String> version(Cluster cluster) {
    List<String> words = cluster.state().description().get(Fields.VERSION);
    if (words.isEmpty()) {
      return Optional.empty();
    }
    String text;
    try (InputStream in =
        Files.newInputStream(
            execute("version", words, valuesOfFirst(cluster), cluster, VERSION_MILLIS))) {
      text = new String(in.readNBytes(8_192), StandardCharsets.UTF_8);
    } catch (ClusterException | IOException e) {
      text = "unknown: " + e.getMessage().replaceAll("\\s+", " ");
    }
    String line = text.strip().lines().findFirst().orElse("unknown: the command printed nothing");
    return Optional.of(
        line.substring(0, Math.min(line.length(), MAX_VERSION_CHARS))
            .replaceAll("\\p{Cntrl}", " "));
  }

  /**
   * Runs a command of {@code members} with the placeholders of a node.
   *
   * @param other the member that {@code {other.ip}} and the like stand for
   * @throws ClusterException if the command fails or times out
   */
  public static void changeMember(
      String name,
      List<String> words,
      Cluster cluster,
      NodeId node,
      NodeId other,
      long timeoutMillis) {
    Map<String, String> values = new LinkedHashMap<>(values(cluster, node));
    values(cluster, other).forEach((key, value) -> values.put("other." + key, value));
    execute(name, words, values, cluster, timeoutMillis);
  }

  private static Map<String, String> valuesOfFirst(Cluster cluster) {
    return values(cluster, cluster.state().nodeIds().getFirst());
  }

  private static Map<String, String> values(Cluster cluster, NodeId node) {
    ClusterState state = cluster.state();
    return new NodeProgram.Other(state.program().orElseThrow().program())
        .values(cluster.folder(), state, state.node(node));
  }

  /** Runs a command, and returns the file with its output. */
  private static Path execute(
      String name,
      List<String> words,
      Map<String, String> values,
      Cluster cluster,
      long timeoutMillis) {
    List<String> command = words.stream().map(word -> OtherProgram.fill(word, values)).toList();
    Path folder = cluster.folder().path();
    Path log = folder.resolve(name + ".log");
    ClusterFolder.writePrivately(log, "");
    ProcessBuilder builder =
        new ProcessBuilder(Inside.onClients(cluster.folder(), cluster.state(), command))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log.toFile()));
    builder.environment().put(SidecarConfig.CLIENT_VARIABLE, name);
    builder.environment().putAll(FolderProcesses.mark(folder));
    OptionalInt exitCode;
    try {
      exitCode = new ExternalCommand(builder).run(timeoutMillis).exitCode();
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot start the " + name + " command: " + e.getMessage() + ".");
    }
    if (exitCode.isEmpty()) {
      throw ClusterException.unreachable(
              "the %s command did not end within %s ms.".formatted(name, timeoutMillis))
          .quoting(new NodeLog(log).lastLines(0));
    }
    if (exitCode.getAsInt() != 0) {
      throw ClusterException.failed(
              "the %s command failed with exit code %s.".formatted(name, exitCode.getAsInt()))
          .quoting(new NodeLog(log).lastLines(0));
    }
    return log;
  }
}
