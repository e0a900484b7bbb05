package io.mq.node.tools.convert;

import io.mq.node.storage.disk.DirectoryLockedException;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.wire.DataLayout;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mqnode convert}. */
@Command(
    name = "mqnode convert",
    mixinStandardHelpOptions = true,
    description = {
      "Convert the data directories of a stopped cluster of release 0.1.",
      "Name those of all nodes. If it is interrupted, run it again. The old files stay",
      "in DIR/" + DataLayout.OLD_FILES + "; delete them when the cluster serves."
    },
    footer = {"", "Exit codes: 0 converted or nothing to do, 1 failed, 2 wrong usage."})
public final class ConvertCommand implements Callable<Integer> {

  /** A conversion continues when the mqctl that started it is killed, and may be about to end. */
  private static final long LOCK_WAIT_SECONDS = 10;

  private static final long POLL_MILLIS = 100;

  @Spec private CommandSpec spec;

  @Parameters(arity = "1..*", paramLabel = "DIR", description = "Data directories.")
  private List<Path> directories;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Set<Path> seen = new HashSet<>();
    for (Path directory : directories) {
      // Nodes create the lock first, and opening any other directory would change it.
      boolean isOfNode =
          Files.exists(directory.resolve("lock")) || Files.exists(directory.resolve("identity"));
      if (!isOfNode || !seen.add(directory.toRealPath())) {
        throw new ParameterException(
            spec.commandLine(), directory + " is not a data directory, or is named twice");
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    List<FileDisk> locks = new ArrayList<>();
    try {
      for (Path directory : directories) {
        locks.add(lock(directory));
      }
      new Conversion(directories, out::println, () -> {}).run();
    } finally {
      out.flush();
      for (FileDisk lock : locks) {
        lock.close();
      }
    }
    return 0;
  }

  private static FileDisk lock(Path directory) throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LOCK_WAIT_SECONDS);
    while (true) {
      try {
        return FileDisk.open(directory);
      } catch (DirectoryLockedException e) {
        if (System.nanoTime() - end >= 0) {
          throw new IOException(
              directory + " is in use; stop all nodes, or wait for another conversion to end", e);
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
  }
}
