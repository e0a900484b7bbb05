package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.os.proxy.ProxyNetwork;
import io.mq.ctl.os.sandbox.Sandbox;
import io.mq.ctl.os.sidecar.Hosts;
import io.mq.ctl.os.sidecar.Sidecar;
import io.mq.ctl.os.sidecar.SidecarConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl sidecar}, which {@code mqctl cluster up} starts for nodes of other programs. */
@Command(
    name = "sidecar",
    hidden = true,
    description = {
      "Run the sidecar of nodes that run other programs",
      "",
      "It carries their traffic, by proxies or a sandbox, and supervises their disks.",
      "mqctl cluster up starts it, and mqctl cluster down stops it."
    },
    footer = "  mqctl sidecar proxies.json")
public final class SidecarCommand extends BaseCommand {

  @Parameters(paramLabel = "FILE", description = "proxies.json in the cluster's folder")
  Path file;

  @Override
  protected ExitCode run() throws Exception {
    SidecarConfig plan = SidecarConfig.parse(Files.readString(file));
    ClusterFolder folder = new ClusterFolder(file.toAbsolutePath().getParent());
    if (folder.read().filter(ClusterState::isSandboxed).isPresent()) {
      return runSandbox(plan, folder);
    }
    try (Sidecar _ = Sidecar.start(plan, ProxyNetwork::new, Hosts.THIS_MACHINE, this::log)) {
      log(plan.links().size() + " proxies, control port " + plan.controlPort());
      new CountDownLatch(1).await(); // Runs until the process is terminated.
    }
    return ExitCode.OK;
  }

  private ExitCode runSandbox(SidecarConfig plan, ClusterFolder folder)
      throws IOException, InterruptedException {
    Sandbox sandbox = new Sandbox(folder.path());
    try (Sidecar _ = Sidecar.start(plan, sandbox::open, sandbox, this::log)) {
      // The processes inside would end anyway, but only a moment after this one.
      Runtime.getRuntime().addShutdownHook(new Thread(() -> close(sandbox), "close sandbox"));
      log("a sandbox with " + plan.nodes().size() + " nodes, control port " + plan.controlPort());
      new CountDownLatch(1).await();
    }
    return ExitCode.OK;
  }

  private void close(Sandbox sandbox) {
    try {
      sandbox.close();
    } catch (IOException e) {
      log(e.getMessage());
    }
  }

  private void log(String line) {
    out().println(Instant.now() + " " + line);
    out().flush();
  }
}
