package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.host.NodeProgram;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeSetup;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand;
import io.mq.shared.config.OpenAccess;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** Runs the commands of a cluster's mqnode that work on its files, such as {@code inspect}. */
public final class MqnodeCommands {

  /** For work whose duration grows with the data. */
  public static final long LONG_MILLIS = 24 * 3_600_000L;

  private static final long START_MILLIS = 60_000;
  private static final int DEFAULT_HEAP_MEGABYTES = 768;

  /** The end of a command. Its status is empty if it timed out. */
  public record Ended(OptionalInt status, List<String> lines, String error) {
    public boolean has(int expected) {
      return status.equals(OptionalInt.of(expected));
    }
  }

  private final Cluster cluster;
  private final Path program;

  /** The cluster must run mqnode. */
  public MqnodeCommands(Cluster cluster) {
    this.cluster = cluster;
    this.program = ((NodeProgram.Mqnode) cluster.program()).program();
  }

  public Path program() {
    return program;
  }

  /**
   * Returns the formats that the program supports.
   *
   * @throws ClusterException if the program does not run, or does not say
   */
  public Formats formats() {
    Ended ended = run(List.of("--formats"), START_MILLIS);
    if (!ended.has(0)) {
      throw ClusterException.failed(program + " does not run: " + ended.error());
    }
    return ended.lines().stream()
        .flatMap(line -> Formats.parse(line).stream())
        .findFirst()
        .orElseThrow(() ->
            ClusterException.failed(
                program + " --formats prints no formats; install mqnode again."));
  }

  /** Returns the data directories of all nodes that have one. */
  public List<String> dataFolders() {
    return cluster.state().nodeIds().stream()
        .map(cluster.folder()::dataFolder)
        .filter(
            data -> Files.exists(data.resolve("lock")) || Files.exists(data.resolve("identity")))
        .map(data -> data.toAbsolutePath().toString())
        .toList();
  }

  /** Runs the program, and kills it after a timeout or an interrupt. */
  public Ended run(List<String> arguments, long timeoutMillis) {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put(OpenAccess.VARIABLE, Boolean.toString(isOpen(cluster.state())));
    cluster
        .state()
        .description()
        .find(Fields.HEAP)
        .filter(MqnodeCommands::isLarge)
        .ifPresent(heap -> builder.environment().put("MQ_HEAP", heap));
    try {
      ExternalCommand.Result ended = new ExternalCommand(builder).run(timeoutMillis);
      return ended.exitCode().isEmpty()
          ? new Ended(ended.exitCode(), List.of(), "it did not end in time.")
          : new Ended(ended.exitCode(), ended.output().lines().toList(), error(ended));
    } catch (IOException e) {
      throw ClusterException.failed("cannot run " + program + ": " + e.getMessage() + ".");
    }
  }

  /** An offline backup records this, which the data directories do not know. */
  static boolean isOpen(ClusterState state) {
    return state.setup().users().isEmpty()
        && state.setup().sqsCredentials().isEmpty()
        && !state.setup().environment().containsKey(NodeSetup.SQS_VARIABLE)
        && state.access().tls() != Tls.MUTUAL;
  }

  /** These commands read the logs of all nodes, so a node's small heap may not be enough. */
  private static boolean isLarge(String heap) {
    return heap.matches("[0-9]+[gG]")
        || (heap.matches("[0-9]{1,9}[mM]")
            && Integer.parseInt(heap.substring(0, heap.length() - 1)) > DEFAULT_HEAP_MEGABYTES);
  }

  private static String error(ExternalCommand.Result ended) {
    String text = ended.errors().stripTrailing().replaceFirst("^mqnode( [a-z]+)?: ", "");
    return (text.isEmpty() ? "it ended with exit code " + ended.exitCode().getAsInt() : text) + ".";
  }
}
