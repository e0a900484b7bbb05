package io.mq.ctl.search;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.shared.files.AtomicFile;
import io.mq.shared.json.Json;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of one search, which one process at a time works on:
 *
 * <pre>
 * search.json     the verdict and the cells
 * report.html     the same as a page
 * points.tsv      each point, and what was tried there
 * progress.json   what a later call needs to continue; its format may change
 * TIME-db-kill-seed1/   the run of each trial
 * </pre>
 */
final class SearchFolder implements Closeable {

  static final String STATE = "progress.json";

  public record Saved(Inputs inputs, Progress progress, Optional<PointProgress> points) {
    private boolean isFinished(boolean hasPoints) {
      return progress.next().isEmpty()
          && (!hasPoints
              || progress.obstacle().isPresent()
              || points.filter(PointProgress::isFinished).isPresent());
    }
  }

  private final Path path;
  private final FileChannel lock;
  private final Saved saved;

  private SearchFolder(Path path, FileChannel lock, Saved saved) {
    this.path = path;
    this.lock = lock;
    this.saved = saved;
  }

  /** Opens the latest search of the same command if it can be continued, or else a new one. */
  static SearchFolder open(
      Search.Settings settings,
      Inputs inputs,
      Progress start,
      boolean hasPoints,
      Consumer<String> log)
      throws IOException {
    Files.createDirectories(settings.runs());
    for (Path earlier : settings.isFresh() ? List.<Path>of() : searches(settings.runs())) {
      Optional<Saved> saved = read(earlier);
      if (saved.filter(each -> each.inputs().command().equals(inputs.command())).isEmpty()) {
        continue;
      }
      if (saved.get().isFinished(hasPoints)) {
        break;
      }
      if (!saved.get().inputs().equals(inputs)) {
        log.accept("Files have changed since " + earlier + ", so the search starts again.");
        break;
      }
      Optional<FileChannel> lock = lock(earlier);
      if (lock.isPresent()) {
        log.accept("Continuing the search in " + earlier + ".");
        new RunFolder(earlier).linkAsLatest();
        return new SearchFolder(earlier, lock.get(), saved.get());
      }
    }
    LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
    Path path = RunFolder.create(settings.runs(), "search", 1, now).path();
    return new SearchFolder(
        path, lock(path).orElseThrow(), new Saved(inputs, start, Optional.empty()));
  }

  /** Returns the folders of earlier searches, the latest first. */
  private static List<Path> searches(Path runs) throws IOException {
    try (Stream<Path> all = Files.list(runs)) {
      return all.filter(each -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS))
          .filter(each -> Files.isRegularFile(each.resolve(STATE)))
          .sorted(Comparator.reverseOrder())
          .toList();
    }
  }

  private static Optional<Saved> read(Path folder) {
    try {
      return Optional.of(Json.parse(Files.readString(folder.resolve(STATE))).as(Saved.class))
          .filter(saved -> saved.inputs() != null && saved.progress() != null);
    } catch (IOException e) {
      return Optional.empty(); // It is damaged or from another release, and stays as it is.
    }
  }

  private static Optional<FileChannel> lock(Path folder) throws IOException {
    FileChannel file =
        FileChannel.open(
            folder.resolve(".lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            LinkOption.NOFOLLOW_LINKS);
    try {
      if (file.tryLock() != null) {
        return Optional.of(file);
      }
    } catch (OverlappingFileLockException e) {
      // Another thread of this process works on it.
    }
    file.close();
    return Optional.empty();
  }

  Path path() {
    return path;
  }

  /** Returns what was known when the folder was opened. */
  Progress progress() {
    return saved.progress();
  }

  Optional<PointProgress> points() {
    return saved.points();
  }

  void save(Progress progress, Optional<PointProgress> points) throws IOException {
    try (AtomicFile file = AtomicFile.replacing(path.resolve(STATE))) {
      Files.writeString(
          file.draft(), Json.write(Json.fields(new Saved(saved.inputs(), progress, points))));
      file.commitWithoutSync();
    }
  }

  void write(SearchResult result) throws IOException {
    RunFolder.write(path.resolve("search.json"), Json.writePretty(result.asMap()) + "\n");
    if (!result.points().isEmpty()) {
      RunFolder.write(
          path.resolve("points.tsv"),
          result.points().stream()
              .map(row -> String.join("\t", row) + "\n")
              .collect(Collectors.joining()));
    }
    result.page().write(new RunFolder(path).report());
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
