package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.search.loop.Loop;
import io.mq.ctl.chaos.search.loop.Saved;
import io.mq.ctl.chaos.search.model.Layout;
import io.mq.ctl.chaos.search.model.Options;
import io.mq.ctl.chaos.search.order.Lanes;
import io.mq.shared.files.AtomicFile;
import io.mq.shared.json.Json;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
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
 * inputs.json     what a later call needs to say why it does not
 * TIME-db-kill-seed1/   the run of each trial
 * </pre>
 */
final class SearchFolder implements Closeable {

  static final String STATE = "progress.json";

  private static final String REOPENED =
      ", since only the accepted findings have changed; --fresh starts a new one.";

  /** The files of format 1 have no number, and no release has written format 2. */
  private static final int FORMAT = 3;

  /**
   * The contents of {@link #STATE}.
   *
   * @param salt of the inputs; absent up to release 0.7
   * @param settings see {@link Fingerprint#settings}; absent up to release 0.7
   * @param end present once nothing is left, but never up to release 0.7
   */
  public record State(
      int format,
      Inputs inputs,
      Optional<String> salt,
      Optional<String> settings,
      Optional<End> end,
      Saved search) {}

  /**
   * How a search has ended. Its saved form does not tell, because it depends on what was accepted.
   *
   * @param accepted see {@link Acceptance#digest}
   * @param hasOpenFindings whether further entries would change its result
   */
  public record End(String accepted, boolean hasOpenFindings) {}

  /** What says whether a search can be continued. */
  private record Head(
      Path path,
      Inputs inputs,
      Optional<String> salt,
      Optional<String> settings,
      Optional<End> end) {}

  private final FileChannel lock;
  private final Head head;
  private final Saved saved;

  private SearchFolder(Head head, FileChannel lock, Saved saved) {
    this.lock = lock;
    this.head = head;
    this.saved = saved;
  }

  /**
   * Opens the latest search of the same command if it can be continued, or else a new one.
   *
   * @param accepted see {@link Acceptance#digest}
   */
  static SearchFolder open(
      Search.Settings settings,
      Fingerprint fingerprint,
      Layout layout,
      Options options,
      String accepted,
      Consumer<String> log)
      throws IOException {
    Files.createDirectories(settings.runs());
    List<Head> searches = searches(settings.runs());
    String salt = salt(searches);
    List<Head> candidates = settings.isFresh() ? List.of() : searches;
    Function<Path, Head> headOf =
        path ->
            new Head(
                path,
                fingerprint.salted(salt),
                Optional.of(salt),
                Optional.of(fingerprint.settings()),
                Optional.empty());
    Optional<String> refusal = Optional.empty();
    List<Head> others = new ArrayList<>();
    for (Head its : candidates) {
      Path earlier = its.path();
      Inputs inputs =
          its.salt().map(fingerprint::salted).orElseGet(() -> fingerprint.unsalted(earlier));
      if (!inputs.matches(its.inputs(), fingerprint.changeSince(earlier).isEmpty())) {
        if (!inputs.command().equals(its.inputs().command())) {
          others.add(its);
          continue;
        }
        refusal = refusal.or(() -> refusal(its, fingerprint.describeChange(earlier, true)));
        break;
      }
      Optional<FileChannel> lock = lock(earlier);
      if (lock.isEmpty()) {
        refusal = refusal.or(() -> refusal(its, "another process works on it"));
        continue;
      }
      Optional<Saved> saved = saved(its, layout);
      if (saved.filter(it -> continues(its, it, layout, options, accepted)).isEmpty()) {
        lock.get().close();
        if (saved.isEmpty()) {
          refusal = refusal(its, "its " + STATE + " is damaged, or of a later release");
        }
        break;
      }
      log.accept("Continuing the search in " + earlier + its.end().map(_ -> REOPENED).orElse("."));
      new RunFolder(earlier).linkAsLatest();
      fingerprint.list().write(earlier);
      return new SearchFolder(headOf.apply(earlier), lock.get(), saved.get());
    }
    nearest(others, candidates, fingerprint)
        .flatMap(its -> refusal(its, fingerprint.describeChange(its.path(), false)))
        .ifPresent(log);
    refusal.ifPresent(log);
    LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
    Path path = RunFolder.create(settings.runs(), "search", 1, now).path();
    fingerprint.list().write(path);
    return new SearchFolder(headOf.apply(path), lock(path).orElseThrow(), Saved.START);
  }

  private static Optional<String> refusal(Head earlier, String why) {
    return Optional.of("The search in %s is not continued: %s.".formatted(earlier.path(), why));
  }

  /**
   * Returns the unfinished search of another command that the user may have meant to continue: the
   * latest with the same options, or else the very latest.
   */
  private static Optional<Head> nearest(List<Head> others, List<Head> all, Fingerprint inputs) {
    return others.stream()
        .filter(it -> it.settings().equals(Optional.of(inputs.settings())))
        .findFirst()
        .or(() -> all.stream().limit(1).filter(others::contains).findFirst())
        .filter(it -> it.end().isEmpty());
  }

  /** With one salt for the folder, the slow hash is computed once. */
  private static String salt(List<Head> searches) {
    return searches.stream()
        .flatMap(each -> each.salt().stream())
        .findFirst()
        .orElseGet(() -> UUID.randomUUID().toString());
  }

  /** A team that has just accepted a finding need not wait for the whole search again. */
  private static boolean continues(
      Head head, Saved saved, Layout layout, Options options, String accepted) {
    return head.end()
        .map(end -> end.hasOpenFindings() && !end.accepted().equals(accepted))
        .orElseGet(
            () ->
                !new Loop(layout, options, new Lanes.Capacity(1, true), saved)
                    .progress()
                    .isFinished());
  }

  private static Optional<Saved> saved(Head head, Layout layout) {
    try {
      String text = Files.readString(head.path().resolve(STATE));
      JsonObject json =
          Json.parse(head.salt().isPresent() ? text : Fingerprint.removeValues(text, head.path()));
      if (!json.has("format")) {
        return Optional.of(FirstFormat.read(json, layout));
      }
      return json.number("format") == FORMAT
          ? Optional.of(json.as(State.class).search())
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // It is damaged, and stays as it is.
    }
  }

  /** Returns the earlier searches, the latest first. */
  private static List<Head> searches(Path runs) throws IOException {
    try (Stream<Path> all = Files.list(runs)) {
      return all.filter(each -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS))
          .filter(each -> Files.isRegularFile(each.resolve(STATE)))
          .sorted(Comparator.reverseOrder())
          .flatMap(each -> head(each).stream())
          .toList();
    }
  }

  private static Optional<Head> head(Path folder) {
    try {
      JsonObject json = Json.parse(Files.readString(folder.resolve(STATE)));
      return Optional.of(
          new Head(
              folder,
              json.object("inputs").as(Inputs.class),
              Optional.ofNullable(json.text("salt", null)),
              Optional.ofNullable(json.text("settings", null)),
              json.has("end") ? Optional.of(json.object("end").as(End.class)) : Optional.empty()));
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
    return head.path();
  }

  /** Returns what was known when the folder was opened. */
  Saved saved() {
    return saved;
  }

  void save(Saved search) throws IOException {
    save(search, Optional.empty());
  }

  void save(Saved search, Optional<End> end) throws IOException {
    State state = new State(FORMAT, head.inputs(), head.salt(), head.settings(), end, search);
    try (AtomicFile file = AtomicFile.replacing(path().resolve(STATE))) {
      Files.writeString(file.draft(), Json.write(Json.fields(state)));
      file.commitWithoutSync();
    }
  }

  void write(SearchResult result) throws IOException {
    RunFolder.write(path().resolve("search.json"), Json.writePretty(result.asMap()) + "\n");
    if (!result.points().isEmpty()) {
      RunFolder.write(
          path().resolve("points.tsv"),
          result.points().stream()
              .map(row -> String.join("\t", row) + "\n")
              .collect(Collectors.joining()));
    }
    result.page().write(new RunFolder(path()).report());
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
