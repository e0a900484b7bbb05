package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Commands;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.ui.UiServer;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.script.CommandRunner;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl ui}. */
@Command(
    name = "ui",
    description = {
      "Show the cluster live in the browser, to watch and to break",
      "",
      "Prints a link that works once, and serves the page on this machine until Ctrl-C."
    },
    footer = {"  mqctl ui", "  mqctl ui --no-open --port 8080"})
public final class UiCommand extends BaseCommand {

  private static final int MAX_PORT = 65_535;

  @Option(names = "--port", paramLabel = "N", description = "Port (default: any free one)")
  int port;

  @Option(names = "--no-open", description = "Print the link, but do not open the browser")
  boolean noOpen;

  @Option(
      names = "--runs",
      paramLabel = "DIR",
      description = "Parent of the folders of chaos runs (default: runs)")
  Path runs = Path.of("runs");

  @Override
  protected ExitCode run() throws Exception {
    requireRange("--port", port, 0, MAX_PORT);
    Cluster cluster = cluster();
    try (Context page = context().copy(cluster)) {
      Commands client = commands(page);
      CommandRunner operator = client.forBackground().orElseThrow();
      UiServer.serve(cluster, port, client, operator, runs, this::opened);
    }
    note("The cluster was removed.");
    return ExitCode.OK;
  }

  private void opened(String link) {
    out().println(link);
    out().flush();
    if (!noOpen) {
      openBrowser(link);
    }
  }

  /** Opens the link if this machine has a desktop. */
  private void openBrowser(String link) {
    boolean isMac = System.getProperty("os.name").startsWith("Mac");
    Map<String, String> environment = context().environment();
    if (isMac || environment.containsKey("DISPLAY") || environment.containsKey("WAYLAND_DISPLAY")) {
      try {
        new ProcessBuilder(isMac ? "open" : "xdg-open", link)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD)
            .start();
      } catch (IOException e) {
        note("No browser was found; open the link yourself.");
      }
    }
  }
}
