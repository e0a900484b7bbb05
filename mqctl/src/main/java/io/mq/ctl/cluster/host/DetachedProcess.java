package io.mq.ctl.cluster.host;

import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.sidecar.NodeStart;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts processes that outlive mqctl and do not receive the Ctrl-C of its terminal. */
enum DetachedProcess {

  /**
   * Starts the program as a grandchild: a JVM that exits waits 300 ms for its children. The shell
   * writes the pid file, so that the program is found even if mqctl is killed now. All files that
   * the program creates are private.
   */
  PLAIN("umask 077; \"$0\" \"$@\" >&2 & echo $! > pid; echo $!"),

  /**
   * Does the same, but leaves a shell as the parent, which writes the exit code to the {@link
   * ExitFile}. That shell keeps none of mqctl's pipes open, and is silent about signals.
   */
  WATCHED(
      """
      umask 077
      echo $( ("$0" "$@" >&2 & echo $! > pid; exec 3>> %s; echo $!
        trap '' HUP; cd /; exec >&3 2>/dev/null; wait $!; echo $?) &)
      """
          .formatted(NodeStart.EXIT_FILE));

  private final String script;

  DetachedProcess(String script) {
    this.script = script;
  }

  /**
   * Starts a program, and writes its pid to the file {@code pid} in its working directory.
   *
   * @param name used in error messages
   * @param environment added to the environment of mqctl
   * @param log file to which the output is appended
   */
  LocalProcess start(
      String name, List<String> command, Map<String, String> environment, Path folder, Path log) {
    List<String> shell = new ArrayList<>(List.of("/bin/sh", "-c", script));
    shell.addAll(ChildProcess.inNewSession(command));
    ProcessBuilder builder = new ProcessBuilder(shell);
    builder.environment().putAll(environment);
    builder.directory(folder.toFile());
    builder.redirectInput(Redirect.from(Path.of("/dev/null").toFile()));
    builder.redirectError(Redirect.appendTo(log.toFile()));
    try {
      if (!Files.exists(log)) {
        LocalFiles.createPrivately(log);
      }
      return ProcessHandle.of(readPid(builder.start()))
          .flatMap(LocalProcess::of)
          .orElseThrow(() ->
              ClusterException.exited(name + " exited immediately; its output is in " + log + "."));
    } catch (IOException e) {
      throw ClusterException.failed("cannot start " + command.getFirst() + ": " + e.getMessage());
    }
  }

  private static long readPid(Process shell) throws IOException {
    try (InputStream in = shell.getInputStream()) {
      String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
      try {
        return Long.parseLong(text);
      } catch (NumberFormatException e) {
        throw new IOException("the shell printed no pid, but \"" + text + "\"", e);
      }
    }
  }
}
