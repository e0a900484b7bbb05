package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Resumes paused processes when this program ends, even if it is killed. A small shell process
 * reads their pids and resumes them at the end of its input.
 */
public final class PauseGuard implements AutoCloseable {

  private static final String SCRIPT =
      "pids=; while read -r pid; do pids=\"$pids $pid\"; done;"
          + " for pid in $pids; do kill -CONT \"$pid\" 2>/dev/null; done";

  private Process process;

  /** Registers a node if it is a process of this machine. Must be called before it is paused. */
  public void watch(NodeRecord node) {
    node.process().ifPresent(running -> watch(new LocalProcess(running)));
  }

  /** Registers a node and its child processes. Must be called before they are paused. */
  public void watch(LocalProcess running) {
    try {
      if (process == null) {
        process = start();
      }
      OutputStream in = process.getOutputStream();
      for (ProcessHandle each : running.tree()) {
        in.write((each.pid() + "\n").getBytes(StandardCharsets.US_ASCII));
      }
      in.flush();
    } catch (IOException e) {
      throw ClusterException.failed("cannot pause a node safely: " + e.getMessage() + ".");
    }
  }

  /** Uses a separate session, so that signals to this program's process group do not reach it. */
  private static Process start() throws IOException {
    return new ProcessBuilder(ChildProcess.inNewSession(List.of("/bin/sh", "-c", SCRIPT)))
        .redirectOutput(Redirect.DISCARD)
        .redirectError(Redirect.DISCARD)
        .start();
  }

  @Override
  public void close() {
    if (process != null) {
      try {
        process.getOutputStream().close();
      } catch (IOException e) {
        process.destroy();
      }
    }
  }
}
