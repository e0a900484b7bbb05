package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.host.Inside;
import io.mq.ctl.cluster.host.NodeProgram;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Parameters;

/** {@code mqctl exec}. */
@Command(
    name = "exec",
    description = {
      "Run a command on a node of a sandbox",
      "",
      "The command has the node's network, files, processes and variables. The exit",
      "code is that of the command."
    },
    footer = {"  mqctl exec n1 -- ps -ef", "  mqctl exec client -- redis-cli -h n2 ping"})
public final class ExecCommand extends BaseCommand implements IExitCodeGenerator {

  @Parameters(
      index = "0",
      paramLabel = "NODE",
      description = "n1, n2, ..., leader, or client for the clients' host")
  String node;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The program and its arguments, after --")
  List<String> command;

  private int status;

  @Override
  protected ExitCode run() throws IOException, InterruptedException {
    Cluster cluster = cluster();
    ClusterState state = cluster.state();
    if (!state.isSandboxed()) {
      throw ClusterException.usage(
          "cluster %s has no sandbox: its file lacks sandbox: true; run the command directly."
              .formatted(state.name()));
    }
    OtherProgram program = state.program().orElseThrow().program();
    NodeId host =
        state.nodeIds().stream()
            .filter(id -> program.names(id).contains(node))
            .findFirst()
            .or(() -> NodeId.parseHost(node).filter(NodeId.CLIENT::equals))
            .orElseGet(() -> selectOne(cluster, node));
    if (!Inside.isUp(cluster.folder(), host)) {
      throw ClusterException.unreachable(
          "the sandbox of " + host + " is not running; mqctl cluster up starts it.");
    }
    Path current = Path.of("").toAbsolutePath();
    if (Inside.lacks(cluster.folder(), state, host, current)) {
      warn("%s does not have the folder %s; running in its own /tmp.".formatted(host, current));
    }
    ProcessBuilder builder =
        new ProcessBuilder(Inside.onNode(cluster.folder(), state, host, command));
    if (!host.equals(NodeId.CLIENT)) {
      builder
          .environment()
          .putAll(new NodeProgram.Other(program).environment(state, state.node(host)));
    }
    status = execute(builder);
    return ExitCode.OK;
  }

  /** Passes the streams on as they are, unless a script wants the output. */
  private int execute(ProcessBuilder builder) throws IOException, InterruptedException {
    boolean isDirect = out() instanceof StandardStream;
    Process process = (isDirect ? builder.inheritIO() : builder).start();
    Thread onExit = new Thread(process::destroyForcibly, "end command");
    Runtime.getRuntime().addShutdownHook(onExit);
    try {
      process.getOutputStream().close();
      Thread output = copy(process.inputReader(StandardCharsets.UTF_8), out());
      Thread errors = copy(process.errorReader(StandardCharsets.UTF_8), err());
      int exitValue = process.waitFor();
      output.join();
      errors.join();
      return exitValue;
    } finally {
      process.destroyForcibly();
      try {
        Runtime.getRuntime().removeShutdownHook(onExit);
      } catch (IllegalStateException e) {
        // mqctl is exiting.
      }
    }
  }

  private static Thread copy(Reader from, PrintWriter to) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try (from) {
            from.transferTo(to);
          } catch (IOException e) {
            // The command has been killed.
          }
        });
  }

  @Override
  public int getExitCode() {
    return status;
  }
}
