package io.mq.ctl.e2e;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A search or crash test that a release left unfinished. It is continued only at the path where it
 * began, and with the same file times, so both are those of {@code scripts/fixtures}.
 */
final class UnfinishedWork implements AutoCloseable {

  private static final Path TOP = Path.of("/tmp/mq-saved-runs");
  private static final Path FOLDER = TOP.resolve("work");
  private static final FileTime FILE_TIME = FileTime.from(Instant.ofEpochSecond(1_700_000_000));

  private final Tool mqctl;
  private final FileChannel lock;

  /** The folder {@code name} of the release's files has a script of that name, which continues. */
  UnfinishedWork(String release, String name, Tool mqctl) throws IOException {
    this.mqctl = mqctl;
    lock = FileChannel.open(Path.of(TOP + ".lock"), CREATE, WRITE);
    var _ = lock.lock(); // Another build on this machine may need the folder, too.
    remove();
    Files.createDirectories(TOP);
    Path saved = Fixture.unpackFiles(release, mqctl).resolve(name);
    for (Path file : tree(saved)) {
      Files.copy(file, FOLDER.resolve(saved.relativize(file)));
    }
    if (!FOLDER.resolve(name).toFile().setExecutable(true, false)) {
      throw new IOException("cannot make " + name + " executable");
    }
    for (Path file : tree(FOLDER)) {
      Files.setLastModifiedTime(file, FILE_TIME);
    }
  }

  Tool.Ended run(String line) throws IOException, InterruptedException {
    return mqctl.shell(FOLDER, line);
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      remove();
    }
  }

  private static void remove() throws IOException {
    if (Files.exists(TOP)) {
      for (Path file : tree(TOP).reversed()) {
        Files.delete(file);
      }
    }
  }

  /** Lists each folder before its contents. */
  private static List<Path> tree(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.sorted(Comparator.naturalOrder()).toList();
    }
  }
}
