package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.search.loop.Loop;
import io.mq.ctl.chaos.search.loop.Saved;
import io.mq.ctl.chaos.search.model.Layout;
import io.mq.ctl.chaos.search.model.Options;
import io.mq.ctl.chaos.search.order.Lanes;
import io.mq.shared.files.AtomicFile;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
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
 * progress.json   what a later call needs to continue
 * TIME-db-kill-seed1/   the run of each trial
 * </pre>
 */
final class SearchFolder implements Closeable {

  static final String STATE = "progress.json";

  /** The files of format 1 have no number, and no release has written format 2. */
  private static final int FORMAT = 3;

  /** The contents of {@link #STATE}. */
  public record State(int format, Inputs inputs, Saved search) {}

  private final Path path;
  private final FileChannel lock;
  private final Inputs inputs;
  private final Saved saved;

  private SearchFolder(Path path, FileChannel lock, Inputs inputs, Saved saved) {
    this.path = path;
    this.lock = lock;
    this.inputs = inputs;
    this.saved = saved;
  }

  /** Opens the latest search of the same command if it can be continued, or else a new one. */
  static SearchFolder open(
      Search.Settings settings, Inputs inputs, Layout layout, Options options, Consumer<String> log)
      throws IOException {
    Files.createDirectories(settings.runs());
    for (Path earlier : settings.isFresh() ? List.<Path>of() : searches(settings.runs())) {
      Optional<Inputs> its = read(earlier, json -> json.object("inputs").as(Inputs.class));
      if (its.filter(each -> inputs.command().equals(each.command()) || inputs.matches(each))
          .isEmpty()) {
        continue;
      }
      if (!its.get().matches(inputs)) {
        log.accept("Files have changed since " + earlier + ", so the search starts again.");
        break;
      }
      Optional<FileChannel> lock = lock(earlier);
      if (lock.isEmpty()) {
        continue;
      }
      Optional<Saved> saved =
          read(earlier, json -> saved(json, layout))
              .filter(
                  it ->
                      !new Loop(layout, options, new Lanes.Capacity(1, true), it)
                          .progress()
                          .isFinished());
      if (saved.isEmpty()) {
        lock.get().close();
        break;
      }
      log.accept("Continuing the search in " + earlier + ".");
      new RunFolder(earlier).linkAsLatest();
      return new SearchFolder(earlier, lock.get(), inputs, saved.get());
    }
    LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
    Path path = RunFolder.create(settings.runs(), "search", 1, now).path();
    return new SearchFolder(path, lock(path).orElseThrow(), inputs, Saved.START);
  }

  private static Saved saved(JsonObject json, Layout layout) throws JsonException {
    if (!json.has("format")) {
      return FirstFormat.read(json, layout);
    }
    if (json.number("format") != FORMAT) {
      throw json.wrong("format", Integer.toString(FORMAT));
    }
    return json.as(State.class).search();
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

  private interface Part<T> {
    T of(JsonObject json) throws JsonException;
  }

  private static <T> Optional<T> read(Path folder, Part<T> part) {
    try {
      return Optional.of(part.of(Json.parse(Files.readString(folder.resolve(STATE)))));
    } catch (IOException e) {
      return Optional.empty(); // It is damaged or from a later release, and stays as it is.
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
  Saved saved() {
    return saved;
  }

  void save(Saved search) throws IOException {
    try (AtomicFile file = AtomicFile.replacing(path.resolve(STATE))) {
      Files.writeString(file.draft(), Json.write(Json.fields(new State(FORMAT, inputs, search))));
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
