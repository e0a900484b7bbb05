package io.mq.ctl.os.process;

import io.mq.ctl.support.ClusterException;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A shell that runs {@code mqctl clean-up} for a folder if this process ends without closing it.
 * The kernel tells it by closing a pipe, so it costs nothing until then.
 */
record CleanUpGuard(OutputStream pipe) implements Closeable {

  /**
   * The guard must survive whatever kills mqctl. So it has its own session, it is no descendant,
   * and its command line does not have the word mqctl. Java closes the pipes of a child that has
   * ended, which {@code cat} prevents.
   */
  private static final String SCRIPT =
      """
      exec 3<&0
      ({
        echo
        read -r _ <&3 || [ ! -e "$FOLDER" ] || exec "$PROGRAM" clean-up "$FOLDER" >/dev/null
      } &) | cat
      """;

  /** Returns when the guard is in place. There is none if mqctl runs without its launcher. */
  static CleanUpGuard start(Path folder) {
    if (System.getProperty("mq.home", "").isEmpty()) {
      return new CleanUpGuard(OutputStream.nullOutputStream());
    }
    ProcessBuilder builder =
        new ProcessBuilder(ChildProcess.inNewSession(List.of("/bin/sh", "-c", SCRIPT)))
            .directory(new File("/"))
            .redirectError(Redirect.DISCARD);
    Map<String, String> variables = builder.environment();
    // If a test of another run has started this mqctl, that run kills what has these variables.
    variables.keySet().removeAll(List.of(FolderProcesses.MARK, "MQ_TEST_ID", "MQ_JAVA_OPTS"));
    variables.put("PROGRAM", Launcher.of("mqctl").toAbsolutePath().toString());
    variables.put("FOLDER", folder.toAbsolutePath().toString());
    try {
      Process shell = builder.start();
      if (shell.getInputStream().read() < 0) {
        throw new IOException("its shell has ended");
      }
      return new CleanUpGuard(shell.getOutputStream());
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot start the process that removes %s: %s.".formatted(folder, e.getMessage()));
    }
  }

  @Override
  public void close() throws IOException {
    try (pipe) {
      pipe.write('\n');
    }
  }
}
