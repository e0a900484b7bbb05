package io.mq.ctl.search.store;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.search.judge.Site;
import io.mq.ctl.search.loop.Loop;
import io.mq.ctl.search.loop.Observations;
import io.mq.ctl.search.loop.Saved;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.order.Lanes;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ErrorCause;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.LocalFiles;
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
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The files of one search, which one process at a time works on:
 *
 * <pre>
 * search.json     the verdict and the cells
 * report.html     the same as a page
 * points.tsv      each point, and what was tried there
 * progress.json   what a later call needs to continue
 * inputs.json     what a later call needs to say what has changed
 * failed-starts.log     what the nodes of a cluster said when it did not start
 * before-change-N/      those two and search.json, as they were before a change
 * TIME-db-kill-seed1/   the run of each trial
 * </pre>
 */
public final class SearchFolder implements Closeable {

  static final String STATE = "progress.json";

  private static final String REOPENED =
      ", since only the accepted findings have changed; --fresh starts a new one.";

  public static final String RESULT = "search.json";
  private static final String FAILED_STARTS = "failed-starts.log";
  private static final String BEFORE_CHANGE = "before-change-";

  /** A search gets its results back if its inputs return to one of so many earlier states. */
  private static final int MAX_UNDONE = 16;

  private static final int MAX_PROBLEM_CHARS = 400;

  /** The form of today's state. {@link OldSearch} converts the lower ones. */
  private static final int FORMAT = 5;

  /**
   * The contents of {@link #STATE}.
   *
   * @param salt of the inputs
   * @param end present once the search is closed
   */
  public record State(int format, Inputs inputs, String salt, Optional<End> end, Saved search) {}

  /**
   * How a search has ended. Its saved form does not tell, because it depends on what was accepted.
   *
   * @param accepted see {@link TrialKeys#digest}
   * @param hasOpenFindings whether further entries would change its result
   */
  public record End(String accepted, boolean hasOpenFindings) {}

  /** What says whether a search can be continued. */
  private record Head(Path path, Inputs inputs, Optional<String> salt, Optional<End> end) {}

  private final FileChannel lock;
  private final Head head;
  private final Saved saved;

  private SearchFolder(Head head, FileChannel lock, Saved saved) {
    this.lock = lock;
    this.head = head;
    this.saved = saved;
  }

  /**
   * What this call searches.
   *
   * @param accepted see {@link TrialKeys#digest}
   */
  public record Call(
      Fingerprint fingerprint,
      Layout layout,
      Options options,
      String accepted,
      BiPredicate<Site, Outcome> accepts) {

    private Inputs inputs(Head like) {
      return like.salt()
          .map(fingerprint::salted)
          .orElseGet(() -> OldSearch.inputs(fingerprint, like.path()));
    }

    private boolean hasInputsOf(Head other) {
      return inputs(other).matches(other.inputs(), fingerprint.changeSince(other.path()).isEmpty());
    }

    /** That includes the folder and the variables. */
    private boolean hasCommandOf(Head other) {
      return inputs(other).command().equals(other.inputs().command());
    }

    private boolean hasOptionsOf(Head other) {
      return hasCommandOf(other)
          || InputList.read(other.path()).filter(fingerprint.list()::hasOptionsOf).isPresent();
    }

    private String changeSince(Head other) {
      return fingerprint.describeChange(other.path(), hasCommandOf(other));
    }

    private Head head(Path path, String salt) {
      return new Head(path, fingerprint.salted(salt), Optional.of(salt), Optional.empty());
    }

    /** A team that has just accepted a finding need not wait for the whole search again. */
    private boolean continues(Head head, Saved saved) {
      return head.end()
          .map(end -> end.hasOpenFindings() && !end.accepted().equals(accepted))
          .orElseGet(() ->
              !new Loop(layout, options, new Lanes.Capacity(1, true), saved).progress().isClosed());
    }
  }

  /** Opens the latest search of the same command if it is unfinished, or else a new one. */
  public static SearchFolder open(Path runs, boolean isFresh, Call call, Consumer<String> log)
      throws IOException {
    Files.createDirectories(runs);
    List<Head> searches = searches(runs);
    String salt = salt(searches);
    List<Head> candidates = isFresh ? List.of() : searches;
    List<Head> own =
        Stream.concat(
                candidates.stream().filter(it -> call.hasCommandOf(it) || call.hasInputsOf(it)),
                candidates.stream().filter(call::hasOptionsOf))
            .distinct()
            .toList();
    for (Head earlier : own) {
      Optional<FileChannel> lock = lock(earlier.path());
      if (lock.isEmpty()) {
        log.accept(refusal(earlier, "another process works on it"));
        continue;
      }
      Optional<Saved> saved = resume(earlier, call, log);
      if (saved.isEmpty()) {
        lock.get().close();
        break;
      }
      new RunFolder(earlier.path()).linkAsLatest();
      SearchFolder folder =
          new SearchFolder(call.head(earlier.path(), salt), lock.get(), saved.get());
      folder.save(saved.get());
      call.fingerprint().list().write(earlier.path());
      return folder;
    }
    candidates.stream()
        .limit(1)
        .filter(it -> own.isEmpty() && it.end().isEmpty())
        .forEach(it -> log.accept(refusal(it, call.changeSince(it))));
    LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
    Path path = RunFolder.create(runs, "search", 1, now).path();
    call.fingerprint().list().write(path);
    return new SearchFolder(call.head(path, salt), lock(path).orElseThrow(), Saved.START);
  }

  /** Returns the state with which a search continues; empty if it does not. */
  private static Optional<Saved> resume(Head latest, Call call, Consumer<String> log)
      throws IOException {
    int changes = 0;
    while (Files.exists(latest.path().resolve(BEFORE_CHANGE + (changes + 1)))) {
      changes++;
    }
    // Two jobs that differ in a variable take turns, and must not undo each other's work.
    Optional<Head> same =
        Stream.concat(
                Stream.of(latest),
                IntStream.iterate(changes, n -> n > 0, n -> n - 1)
                    .limit(MAX_UNDONE)
                    .boxed()
                    .flatMap(n -> head(latest.path().resolve(BEFORE_CHANGE + n)).stream()))
            .filter(call::hasInputsOf)
            .findFirst();
    Optional<Saved> saved = saved(same.orElse(latest), call.layout());
    if (saved.isEmpty()) {
      log.accept(refusal(latest, "its " + STATE + " is damaged, or of a later release"));
      return saved;
    }
    // One night on which the tests fail without faults must not cost the order of many nights.
    boolean wasBlocked =
        saved.get().calm().obstacle().isPresent() && saved.get().outdated().isPresent();
    if (same.isPresent()
        ? !call.continues(same.get(), saved.get())
        : latest.end().isPresent() && !wasBlocked) {
      return Optional.empty();
    }
    log.accept(
        "Continuing the search in "
            + latest.path()
            + same.map(it -> it.end().map(_ -> REOPENED).orElse("."))
                .orElseGet(() ->
                    (", but %s. Its results no longer count: it tries what has failed, then"
                            + " what it has never tried, and then the oldest.")
                        .formatted(call.changeSince(latest))));
    if (!same.equals(Optional.of(latest))) {
      Path copy = Files.createDirectory(latest.path().resolve(BEFORE_CHANGE + (changes + 1)));
      for (String name : List.of(STATE, InputList.FILE, RESULT)) {
        if (Files.exists(latest.path().resolve(name))) {
          Files.copy(
              latest.path().resolve(name), copy.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
    }
    return same.isPresent()
        ? saved
        : saved.map(it -> it.afterChange(call.layout(), call.options(), call.accepts()));
  }

  private static String refusal(Head earlier, String why) {
    return "The search in %s is not continued: %s.".formatted(earlier.path(), why);
  }

  /** With one salt for the folder, the slow hash is computed once. */
  private static String salt(List<Head> searches) {
    return searches.stream()
        .flatMap(each -> each.salt().stream())
        .findFirst()
        .orElseGet(() -> UUID.randomUUID().toString());
  }

  private static Optional<Saved> saved(Head head, Layout layout) {
    try {
      String text = Files.readString(head.path().resolve(STATE));
      JsonObject json = Json.parse(text);
      if (json.number("format", 1) < FORMAT) {
        return Optional.of(OldSearch.read(text, head.path(), layout));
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
    return LocalFiles.entries(runs).reversed().stream()
        .filter(each -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS))
        .filter(each -> Files.isRegularFile(each.resolve(STATE)))
        .flatMap(each -> head(each).stream())
        .toList();
  }

  private static Optional<Head> head(Path folder) {
    try {
      JsonObject json = Json.parse(Files.readString(folder.resolve(STATE)));
      return Optional.of(
          new Head(
              folder,
              json.object("inputs").as(Inputs.class),
              Optional.ofNullable(json.text("salt", null)),
              json.optional("end", End.class)));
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

  public Path path() {
    return head.path();
  }

  /** Returns what was known when the folder was opened. */
  public Saved saved() {
    return saved;
  }

  public void save(Saved search) throws IOException {
    save(search, Optional.empty());
  }

  public void save(Saved search, Optional<End> end) throws IOException {
    State state = new State(FORMAT, head.inputs(), head.salt().orElseThrow(), end, search);
    try (AtomicFile file = AtomicFile.replacing(path().resolve(STATE))) {
      Files.writeString(file.draft(), Json.write(Json.fields(state)));
      file.commitWithoutSync();
    }
  }

  /** Saves the error of a cluster that has failed, because its logs are removed with it. */
  public Observations.FailedStart keep(ClusterException failure, boolean wasSupervised)
      throws IOException {
    Files.writeString(
        path().resolve(FAILED_STARTS),
        failure.getMessage() + "\n\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND,
        LinkOption.NOFOLLOW_LINKS);
    return new Observations.FailedStart(
        Excerpt.of(failure.problem(), MAX_PROBLEM_CHARS),
        ErrorCause.ofExit(failure.output()).map(it -> Excerpt.of(it.message())).stream().toList(),
        FAILED_STARTS,
        wasSupervised,
        1);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
