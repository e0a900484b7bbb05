package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cli.shell.Tty;
import io.mq.ctl.cli.watch.Probe;
import io.mq.ctl.cli.watch.WatchScreen;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.script.CommandRunner;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl watch}. */
@Command(
    name = "watch",
    description = {
      "Show nodes, links, throughput and events live",
      "",
      "On a terminal, keys select a node and kill, restart, pause, isolate or heal it;",
      "? explains, q quits. Elsewhere, prints one text frame after another."
    },
    footer = {
      "  mqctl watch",
      "  mqctl watch --frames 1 | cat",
      "  mqctl watch -o json --every 1s"
    })
public final class WatchCommand extends BaseCommand {

  private static final int FRAME_LINES = 40;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      description = "Time between text frames (default: 1s)")
  TimeSpan every = TimeSpan.parse("1s");

  @Option(
      names = "--frames",
      paramLabel = "N",
      description = "Print N text frames, even on a terminal")
  Integer frames;

  @Override
  protected ExitCode run() throws IOException, InterruptedException {
    requireRange("--frames", frames == null ? 1 : frames, 1, Integer.MAX_VALUE);
    Cluster cluster = cluster();
    boolean fullScreen =
        frames == null
            && isTable()
            && context().terminals().in()
            && context().terminals().out()
            && !"dumb".equals(context().environment().get("TERM"));
    try (Probe probe = new Probe(cluster)) {
      if (fullScreen) {
        try (Tty tty = context().tty();
            Context keys = context().copy(cluster)) {
          CommandRunner runner = commands(keys);
          new WatchScreen(tty, probe, words -> lastLine(runner, words), style().colored()).run();
        }
      } else {
        var _ = whileRead(() -> printFrames(probe));
      }
    }
    return ExitCode.OK;
  }

  private void printFrames(Probe probe) throws InterruptedException {
    for (int printed = 1; printFrame(probe) && (frames == null || printed < frames); printed++) {
      Thread.sleep(Math.max(1, every.millis()));
    }
  }

  /** Prints the current state. Returns false if the cluster no longer exists. */
  private boolean printFrame(Probe probe) {
    if (isTable()) {
      Optional<List<String>> lines = probe.lines(style().columns().getAsInt(), FRAME_LINES);
      lines.ifPresent(frame -> {
        frame.forEach(out()::println);
        out().println();
      });
      out().flush();
      return lines.isPresent();
    }
    Optional<Map<String, Object>> properties = probe.properties();
    properties.ifPresent(printer()::item);
    out().flush();
    return properties.isPresent();
  }

  /** Runs a command, and returns the last line that it has printed. */
  private static String lastLine(CommandRunner runner, List<String> command) {
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed);
    runner.run(command, out, out);
    return printed.toString().lines().reduce("", (_, line) -> line).replaceFirst("^mqctl: ", "");
  }
}
