package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.words.report.JunitFile;
import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.cli.base.ErrorHandler;
import io.mq.ctl.cli.base.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import picocli.CommandLine.Option;

/** The option {@code --junit} of the commands that give verdicts. */
final class JunitOption {

  @Option(
      names = "--junit",
      paramLabel = "FILE",
      description = "Also write the verdicts as JUnit XML, for a CI server")
  Path path;

  private final Set<Exception> recorded = ConcurrentHashMap.newKeySet();
  private volatile JunitFile file;

  /**
   * Runs a command that passes its verdicts to {@link #add}. If it fails, its message becomes a
   * case. If it is interrupted, the file stays unfinished and says so.
   */
  ExitCode around(String suite, Callable<ExitCode> command) throws Exception {
    recorded.clear();
    file = path == null ? null : JunitFile.create(path, suite);
    if (file == null) {
      return command.call();
    }
    ExitCode code;
    try {
      code = command.call();
    } catch (Exception e) {
      if (!isInterrupt(e)) {
        addError("mqctl", e);
        file.finish();
      }
      throw e;
    }
    file.finish();
    return code;
  }

  /** Records a verdict, if the option was given. */
  void add(Case verdict) throws IOException {
    if (file != null) {
      file.add(verdict);
    }
  }

  /** Records why something has no verdict, once for each exception. */
  void addError(String name, Exception problem) throws IOException {
    if (file != null && !isInterrupt(problem) && recorded.add(problem)) {
      file.add(Case.error(name, ErrorHandler.message(problem)));
    }
  }

  private static boolean isInterrupt(Exception problem) {
    return problem instanceof InterruptedException || Thread.currentThread().isInterrupted();
  }
}
