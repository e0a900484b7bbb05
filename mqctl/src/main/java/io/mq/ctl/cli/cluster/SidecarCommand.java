package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.host.KeptSidecar;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.os.proxy.ProxyNetwork;
import io.mq.ctl.os.sandbox.Sandbox;
import io.mq.ctl.os.sidecar.Hosts;
import io.mq.ctl.os.sidecar.Sidecar;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.shared.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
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

  @Parameters(
      paramLabel = "FILE",
      description =
          "proxies.json in the cluster's folder, or - to read one such path after another")
  Path file;

  private final AtomicReference<Sandbox> sandbox = new AtomicReference<>();

  @Override
  protected ExitCode run() throws Exception {
    if (file.toString().equals(KeptSidecar.INPUT)) {
      return runSandboxes();
    }
    SidecarConfig plan = SidecarConfig.parse(Files.readString(file));
    ClusterFolder folder = new ClusterFolder(file.toAbsolutePath().getParent());
    if (folder.read().filter(ClusterState::isSandboxed).isPresent()) {
      try (Sidecar _ = startSandbox(plan, folder.path())) {
        new CountDownLatch(1).await();
      }
    } else {
      try (Sidecar _ = Sidecar.start(plan, ProxyNetwork::new, Hosts.THIS_MACHINE, this::log)) {
        log(plan.links().size() + " proxies, control port " + plan.controlPort());
        new CountDownLatch(1).await(); // Runs until the process is terminated.
      }
    }
    return ExitCode.OK;
  }

  /** Runs the sandbox of the file that a line names in JSON, until the next line comes. */
  private ExitCode runSandboxes() throws IOException {
    BufferedReader orders =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = orders.readLine(); line != null; line = orders.readLine()) {
      Path config = Path.of(Json.parseAny(line).toString());
      try (Sidecar _ =
          startSandbox(SidecarConfig.parse(Files.readString(config)), config.getParent())) {
        print(KeptSidecar.DONE);
        var _ = orders.readLine();
      }
      print(KeptSidecar.DONE);
    }
    return ExitCode.OK;
  }

  private Sidecar startSandbox(SidecarConfig plan, Path folder) throws IOException {
    Sandbox next = new Sandbox(folder);
    Sidecar sidecar = Sidecar.start(plan, next::open, next, this::log);
    if (sandbox.getAndSet(next) == null) {
      // The processes inside would end anyway, but only a moment after this one.
      Runtime.getRuntime().addShutdownHook(new Thread(() -> close(sandbox.get()), "close sandbox"));
    }
    log("a sandbox with " + plan.nodes().size() + " nodes, control port " + plan.controlPort());
    return sidecar;
  }

  private void close(Sandbox sandbox) {
    try {
      sandbox.close();
    } catch (IOException e) {
      log(e.getMessage());
    }
  }

  private void log(String line) {
    print(Instant.now() + " " + line);
  }

  private void print(String line) {
    out().println(line);
    out().flush();
  }
}
