package io.mq.ctl.search.store;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.loop.Loop;
import io.mq.ctl.search.loop.Observations;
import io.mq.ctl.search.loop.Replay;
import io.mq.ctl.search.model.Shard;
import io.mq.ctl.search.order.Lanes;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ErrorCause;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.json.JsonException;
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
 * trials.jsonl    each trial, and all else that has happened
 * progress.json   for which inputs that holds, and whether the search is closed
 * inputs.json     what a later call needs to say what has changed
 * failed-starts.log     what the nodes of a cluster said when it did not start
 * before-change-N/      those two and search.json, as they were before a change
 * trials-N.jsonl        the trials after a change
 * TIME-db-kill-seed1/   the run of each trial
 * </pre>
 */
public final class SearchFolder implements Closeable {

  static final String STATE = "progress.json";

  static final String TRIALS = "trials.jsonl";

  /** Shards on different machines must get equal digests of equal inputs. */
  private static final String SALT_OF_SHARDS = "shards";

  private static final String REOPENED =
      ", since only the accepted findings have changed; --fresh starts a new one.";

  public static final String RESULT = "search.json";
  private static final String FAILED_STARTS = "failed-starts.log";
  private static final String BEFORE_CHANGE = "before-change-";

  /** A search gets its results back if its inputs return to one of so many earlier states. */
  private static final int MAX_UNDONE = 16;

  private static final int MAX_PROBLEM_CHARS = 400;

  /**
   * How a search has ended. Its saved form does not tell, because it depends on what was accepted.
   *
   * @param accepted see {@link TrialKeys#digest}
   * @param hasOpenFindings whether further entries would change its result
   */
  public record End(String accepted, boolean hasOpenFindings) {}

  /**
   * A head, and the folder in which it lies: that of its search, or a copy from before a change.
   */
  private record Found(Path path, SearchHead head) {}

  /** What becomes of an earlier search of the same command. */
  private sealed interface Sequel {

    /** This call works in its folder. Without a log, it begins one. */
    record Continued(Optional<String> log, Past past) implements Sequel {}

    /** This call begins a new search. */
    record Replaced(Past past) implements Sequel {}
  }

  /** What a search knows before this call, and the entry that says so at the start of a new log. */
  private record Past(Conclusions conclusions, Optional<Entry> first) {
    static final Past NONE = new Past(Conclusions.START, Optional.empty());

    static Past of(Entry.Inherited inherited) {
      return new Past(Conclusions.of(inherited), Optional.of(inherited));
    }
  }

  private final Path path;
  private final FileChannel lock;
  private final SearchHead head;
  private final Conclusions saved;

  private SearchFolder(Path path, FileChannel lock, SearchHead head, Conclusions saved) {
    this.path = path;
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
      Fingerprint fingerprint, Entry.Call entry, String accepted, Replay.Acceptance acceptance) {

    private Shard shard() {
      return entry.options().shard();
    }

    private Inputs inputs(Found like) {
      return like.head()
          .salt()
          .map(fingerprint::salted)
          .orElseGet(() -> OldSearch.inputs(fingerprint, like.path()));
    }

    private boolean hasInputsOf(Found other) {
      return inputs(other)
          .matches(other.head().inputs(), fingerprint.changeSince(other.path()).isEmpty());
    }

    /** That includes the folder and the variables. */
    private boolean hasCommandOf(Found other) {
      return inputs(other).command().equals(other.head().inputs().command());
    }

    private boolean hasOptionsOf(Found other) {
      return hasCommandOf(other)
          || InputList.read(other.path()).filter(fingerprint.list()::hasOptionsOf).isPresent();
    }

    private String changeSince(Found other) {
      return fingerprint.describeChange(other.path(), hasCommandOf(other));
    }

    /** A team that has just accepted a finding need not wait for the whole search again. */
    private boolean continues(SearchHead head, Conclusions saved) {
      return head.end()
          .map(end -> end.hasOpenFindings() && !end.accepted().equals(accepted))
          .orElseGet(() ->
              !new Loop(entry.layout(), entry.options(), new Lanes.Capacity(1, true), saved)
                  .progress()
                  .isClosed());
    }

    private Past afterChange(Conclusions old) {
      return Past.of(old.afterChange(entry.layout(), entry.options(), acceptance.of(entry)));
    }

    private Past afterEnd(Conclusions old) {
      return old.afterEnd(entry.layout(), entry.options(), acceptance.of(entry))
          .map(Past::of)
          .orElse(Past.NONE);
    }
  }

  /**
   * Opens the latest search of the same command if it is unfinished, or else a new one, and notes
   * the call there.
   */
  public static SearchFolder open(Path runs, boolean isFresh, Call call, Consumer<String> log)
      throws IOException {
    Files.createDirectories(runs);
    List<Found> searches = searches(runs);
    String salt = call.shard().isWhole() ? salt(searches) : SALT_OF_SHARDS;
    List<Found> candidates =
        searches.stream().filter(it -> !isFresh && it.head().shard().equals(call.shard())).toList();
    List<Found> own =
        Stream.concat(
                // A merged search has no digest of one folder, but an older one must not hide its
                // findings.
                candidates.stream()
                    .filter(it ->
                        call.hasCommandOf(it)
                            || call.hasInputsOf(it)
                            || (it.head().isMerged() && call.hasOptionsOf(it))),
                candidates.stream().filter(call::hasOptionsOf))
            .distinct()
            .toList();
    for (Found earlier : own) {
      Optional<FileChannel> lock = lock(earlier.path());
      if (lock.isEmpty()) {
        log.accept(refusal(earlier, "another process works on it"));
        continue;
      }
      return switch (sequel(earlier, call, log)) {
        case Sequel.Continued continued -> {
          new RunFolder(earlier.path()).linkAsLatest();
          SearchFolder folder = begin(earlier.path(), lock.get(), call, salt, continued);
          folder.head.write(folder.path);
          yield folder;
        }
        case Sequel.Replaced(Past start) -> {
          lock.get().close();
          yield create(runs, call, salt, start);
        }
      };
    }
    candidates.stream()
        .limit(1)
        .filter(it -> own.isEmpty() && it.head().end().isEmpty())
        .forEach(it -> log.accept(refusal(it, call.changeSince(it))));
    return create(runs, call, salt, Past.NONE);
  }

  private static SearchFolder create(Path runs, Call call, String salt, Past start)
      throws IOException {
    Shard shard = call.shard();
    String name =
        shard.isWhole()
            ? "search-seed1"
            : "search-shard%dof%d".formatted(shard.number(), shard.count());
    Path path = createFolder(runs, name);
    return begin(
        path, lock(path).orElseThrow(), call, salt, new Sequel.Continued(Optional.empty(), start));
  }

  private static Path createFolder(Path runs, String name) throws IOException {
    return RunFolder.create(runs, name, LocalDateTime.now(ZoneId.systemDefault())).path();
  }

  /** Notes the call. A new search gets its head, and so counts, only when a job has ended. */
  private static SearchFolder begin(
      Path path, FileChannel lock, Call call, String salt, Sequel.Continued from)
      throws IOException {
    String trials = from.log().isPresent() ? from.log().get() : createLog(path);
    SearchHead head = SearchHead.of(call.fingerprint().salted(salt), salt, trials, call.shard());
    SearchFolder folder = new SearchFolder(path, lock, head, from.past().conclusions());
    head.log(path).repair();
    head.log(path)
        .append(Stream.concat(from.past().first().stream(), Stream.of(call.entry())).toList());
    call.fingerprint().list().write(path);
    return folder;
  }

  /** Creates the folder of a whole search, which has no entries yet. */
  static SearchFolder ofShards(Path runs, Inputs inputs, String salt) throws IOException {
    Path path = createFolder(runs, "search-merged");
    SearchHead head =
        new SearchHead(
            SearchHead.FORMAT,
            inputs,
            Optional.of(salt),
            Optional.empty(),
            createLog(path),
            Shard.WHOLE,
            true);
    return new SearchFolder(path, lock(path).orElseThrow(), head, Conclusions.START);
  }

  /** Returns the name of a new log. The earlier ones stay, in case their inputs come back. */
  private static String createLog(Path search) throws IOException {
    String name = TRIALS;
    for (int n = 2; Files.exists(search.resolve(name), LinkOption.NOFOLLOW_LINKS); n++) {
      name = "trials-" + n + ".jsonl";
    }
    LocalFiles.createPrivately(search.resolve(name));
    return name;
  }

  private static Sequel sequel(Found latest, Call call, Consumer<String> log) throws IOException {
    int changes = 0;
    while (Files.exists(latest.path().resolve(BEFORE_CHANGE + (changes + 1)))) {
      changes++;
    }
    // Two jobs that differ in a variable take turns, and must not undo each other's work.
    Optional<Found> same =
        Stream.concat(
                Stream.of(latest),
                IntStream.iterate(changes, n -> n > 0, n -> n - 1)
                    .limit(MAX_UNDONE)
                    .boxed()
                    .flatMap(n -> find(latest.path().resolve(BEFORE_CHANGE + n)).stream()))
            .filter(call::hasInputsOf)
            .findFirst();
    Past past;
    try {
      past = read(same.orElse(latest), latest.path(), call);
    } catch (IOException e) {
      log.accept(refusal(latest, e.getMessage())); // It stays as it is.
      return new Sequel.Replaced(Past.NONE);
    }
    Conclusions saved = past.conclusions();
    // One night on which the tests fail without faults must not cost the order of many nights.
    boolean wasBlocked = saved.calm().obstacle().isPresent() && saved.outdated().isPresent();
    boolean isClosed =
        same.isPresent()
            ? !call.continues(same.get().head(), saved)
            : latest.head().end().isPresent() && !wasBlocked;
    if (isClosed) {
      Past start = call.afterEnd(saved);
      if (start.first().isPresent()) {
        log.accept(
            "The trials that failed in %s run first; --fresh forgets them."
                .formatted(latest.path()));
      }
      return new Sequel.Replaced(start);
    }
    log.accept(
        "Continuing the search in "
            + latest.path()
            + same.map(it -> it.head().end().map(_ -> REOPENED).orElse("."))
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
    return new Sequel.Continued(
        same.map(Found::head).filter(it -> !it.isOld()).map(SearchHead::trials),
        same.isPresent() ? past : call.afterChange(saved));
  }

  private static String refusal(Found earlier, String why) {
    return "The search in %s is not continued: %s.".formatted(earlier.path(), why);
  }

  /** With one salt for the folder, the slow hash is computed once. */
  private static String salt(List<Found> searches) {
    return searches.stream()
        .flatMap(each -> each.head().salt().stream())
        .filter(salt -> !salt.equals(SALT_OF_SHARDS))
        .findFirst()
        .orElseGet(() -> UUID.randomUUID().toString());
  }

  /** The one entrance for the searches of all releases. */
  private static Past read(Found found, Path search, Call call) throws IOException {
    if (found.head().isOld()) {
      try {
        String text = Files.readString(found.path().resolve(STATE));
        Entry.Converted old = OldSearch.read(text, found.path(), call.entry().layout());
        return new Past(old.conclusions(), Optional.of(old));
      } catch (JsonException e) {
        throw new IOException("its " + STATE + " is damaged", e);
      }
    }
    Replay replay = new Replay(call.acceptance());
    found.head().log(search).read("", replay::add);
    return new Past(replay.conclusions(), Optional.empty());
  }

  /** Returns the earlier searches, the latest first. */
  private static List<Found> searches(Path runs) throws IOException {
    return LocalFiles.entries(runs).reversed().stream()
        .filter(each -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS))
        .filter(each -> Files.isRegularFile(each.resolve(STATE)))
        .flatMap(each -> find(each).stream())
        .toList();
  }

  private static Optional<Found> find(Path folder) {
    return SearchHead.read(folder).map(head -> new Found(folder, head));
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
    return path;
  }

  /** Returns what was known when the folder was opened. */
  public Conclusions conclusions() {
    return saved;
  }

  /** Saves new entries. The time of the head then says when the search has last worked. */
  public void append(List<Entry> entries) throws IOException {
    head.log(path).append(entries);
    head.write(path);
  }

  /** Notes that nothing is left to do. */
  public void end(End end) throws IOException {
    head.ended(Optional.of(end)).write(path);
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
