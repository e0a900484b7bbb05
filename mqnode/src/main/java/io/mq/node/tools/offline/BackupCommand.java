package io.mq.node.tools.offline;

import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.backup.BackupWriter;
import io.mq.shared.config.OpenAccess;
import io.mq.shared.files.AtomicFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mqnode backup}. */
@Command(
    name = "mqnode backup",
    mixinStandardHelpOptions = true,
    description = {
      "Make a backup from the data directories of stopped nodes, without changing them.",
      "Name all that are left, damaged ones too: each may have what another has lost."
    },
    footer = {
      "",
      "With MQ_OPEN=true, the backup says that its cluster was open to anyone.",
      "",
      "Exit codes: 0 the backup has every acknowledged message, 1 failed,",
      "2 wrong usage, 5 the backup was written but may lack some."
    })
public final class BackupCommand implements Callable<Integer> {

  private static final int INCOMPLETE = 5;

  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "FILE", description = "The file to write.")
  private Path file;

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "DIR", description = "Data directories.")
  private List<Path> directories;

  @Option(names = "--force", description = "Replace the file if it exists.")
  private boolean force;

  @Override
  public Integer call() throws IOException {
    checkPaths();
    List<FileChannel> locks = new ArrayList<>();
    OfflineBackup backup;
    try {
      List<StoppedNode> nodes = new ArrayList<>();
      for (Path directory : directories) {
        lock(directory, locks);
        nodes.add(StoppedNode.inspect(directory.toString(), FileDisk.openReadOnly(directory)));
      }
      backup = new OfflineBackup(nodes, OneFounding.SOUND);
      write(backup);
    } finally {
      for (FileChannel lock : locks) {
        lock.close();
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    backup.findings().forEach(out::println);
    backup.doubts().forEach(doubt -> out.println("cannot vouch for the backup: " + doubt));
    out.flush();
    return backup.doubts().isEmpty() ? 0 : INCOMPLETE;
  }

  private void checkPaths() throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (Files.isDirectory(file) || !Files.isDirectory(folder)) {
      throw usage("cannot write " + file + "; name a file in an existing folder first");
    }
    if (!force && Files.exists(file)) {
      throw usage(file + " exists; use --force to replace it");
    }
    Set<Path> seen = new HashSet<>();
    for (Path directory : directories) {
      if (!Files.isDirectory(directory) || !seen.add(directory.toRealPath())) {
        throw usage(directory + " is not a directory, or is named twice");
      }
      if (Files.isSameFile(folder, directory)) {
        throw usage(file + " is in the data directory " + directory + "; choose another folder");
      }
    }
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /** A shared lock keeps nodes out, and works on a disk that is mounted read-only. */
  private static void lock(Path directory, List<FileChannel> locks) throws IOException {
    Path file = directory.resolve("lock");
    if (Files.exists(file)) {
      locks.add(FileChannel.open(file));
      if (locks.getLast().tryLock(0, Long.MAX_VALUE, true) == null) {
        throw new IOException("a node runs in " + directory + "; stop it first");
      }
    }
  }

  /** The file appears only when it is complete and on disk. */
  private void write(OfflineBackup backup) throws IOException {
    try (AtomicFile next = AtomicFile.replacing(file)) {
      next.draft().toFile().deleteOnExit(); // For Ctrl-C.
      try (OutputStream out = Files.newOutputStream(next.draft(), StandardOpenOption.WRITE)) {
        BackupWriter writer =
            new BackupWriter(
                out, Instant.now(), OpenAccess.isAllowed(System.getenv(OpenAccess.VARIABLE)));
        backup.writeTo(writer);
        writer.finish();
      }
      next.commit();
    }
  }
}
