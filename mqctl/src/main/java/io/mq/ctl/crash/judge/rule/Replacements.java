package io.mq.ctl.crash.judge.rule;

import static io.mq.ctl.crash.judge.rule.Contents.file;
import static io.mq.ctl.crash.judge.rule.Contents.hasData;
import static io.mq.ctl.crash.judge.rule.Contents.isSame;
import static io.mq.ctl.crash.judge.rule.Contents.size;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Folder.Entry;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.judge.model.FileHistory;
import io.mq.ctl.crash.judge.rule.Replacement.Target;
import io.mq.ctl.crash.judge.rule.Replacement.Tie;
import io.mq.ctl.crash.plan.Ignored;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The files whose data a command takes elsewhere, as gzip and logrotate do, and where it goes. Such
 * a <em>source</em> ends up missing, empty, or with the next file of a rotation under its name.
 */
public final class Replacements {

  /** With one target that is written in time, an experiment seldom changes anything. */
  private static final int MAX_PLAIN_EXPERIMENTS = 8;

  private final FileHistory history;
  private final Ignored ignored;
  private final Folder first;
  private final Folder last;
  private final Contents atEnd;
  private final List<String> given;
  private final TreeSet<Integer> sourceReads = new TreeSet<>();
  private final Map<String, Replacement> bySource = new TreeMap<>();

  /** The files that the command fills with the data of another one, and that original. */
  private final Map<String, String> originals = new HashMap<>();

  public Replacements(FileHistory history, Ignored ignored) {
    this.history = history;
    this.ignored = ignored;
    first = history.at(0);
    last = history.at(history.end());
    atEnd = new Contents(first, last);
    given =
        history.paths().stream()
            .filter(it -> !ignored.has(it) && file(first, it).isPresent())
            .toList();
    List<String> sources = given.stream().filter(this::isVacated).toList();
    sources.forEach(it -> history.readOf(it).ifPresent(sourceReads::add));
    sources.forEach(it -> bySource.put(it, hasData(first, it) ? find(it) : Replacement.NONE));
  }

  /** Returns what replaces a source; empty for other files. */
  public Optional<Replacement> of(String path) {
    return Optional.ofNullable(bySource.get(path));
  }

  public boolean isEmpty() {
    return bySource.values().stream().allMatch(it -> it.targets().isEmpty());
  }

  /**
   * Returns the file whose data the command puts in the place of this one's, which it gives up
   * unread. That is how an old backup is refreshed, but also how a new version is installed.
   */
  Optional<String> originalOf(String path) {
    return Optional.ofNullable(originals.get(path));
  }

  /** Traces the data with experiments where possible. Not thread-safe. */
  public void learn(Recorded clean, Experiments experiments)
      throws IOException, InterruptedException {
    List<String> open = new ArrayList<>();
    List<String> plain = new ArrayList<>();
    bySource.forEach((source, it) -> {
      List<Tie> ties = it.targets().stream().map(Target::tie).toList();
      if (!ties.isEmpty() && !ties.contains(Tie.NEEDED)) {
        (ties.equals(List.of(Tie.DERIVED)) ? plain : open).add(source);
      }
    });
    plain.stream().limit(MAX_PLAIN_EXPERIMENTS).forEach(open::add);
    for (String source : open) {
      bySource.put(source, bySource.get(source).narrowed(source, clean, experiments));
    }
    // A rotation moves the last archive aside, and packs the log under its name.
    bySource.values().stream()
        .flatMap(it -> it.targets().stream())
        .filter(it -> it.tie() != Tie.LATER)
        .map(Target::path)
        .distinct()
        .filter(it ->
            history.changesOf(it).stream()
                .limit(1)
                .anyMatch(i -> file(history.at(i + 1), it).isEmpty()))
        .toList()
        .forEach(path -> moved(path).ifPresent(to -> bySource.putIfAbsent(path, only(to))));
    Set<String> givenUp = new HashSet<>(given.stream().filter(this::isGivenUp).toList());
    for (String path : givenUp.isEmpty() ? List.<String>of() : given) {
      for (String copy : copiesOf(path, givenUp, clean, experiments)) {
        originals.putIfAbsent(copy, path);
      }
    }
  }

  /** A file that is replaced by a rename is never damaged on the way, so it is left out. */
  private boolean isGivenUp(String path) {
    int change = history.changesOf(path).getFirst();
    return hasData(last, path)
        && !history.isRename(change)
        && !onlyGrows(path)
        && history.readOf(path).filter(read -> read <= change).isEmpty()
        && atEnd.holding(file(first, path).orElseThrow()).isEmpty();
  }

  private boolean onlyGrows(String path) {
    long size = size(file(first, path).orElseThrow());
    return size > 0
        && history.changesOf(path).stream()
            .allMatch(i -> history.call(i) instanceof Call.OnBytes it && it.offset() >= size);
  }

  /** Returns those of some files that get the old data of one which the command then changes. */
  private List<String> copiesOf(
      String path, Set<String> some, Recorded clean, Experiments experiments)
      throws IOException, InterruptedException {
    if (bySource.containsKey(path)) {
      return bySource.get(path).targets().stream()
          .filter(it -> it.tie() != Tie.LATER && some.contains(it.path()))
          .map(Target::path)
          .toList();
    }
    int change = history.changesOf(path).getFirst();
    Inode old = file(first, path).orElseThrow();
    List<String> written =
        history.writtenIn(Math.min(history.readOf(path).orElse(change), change), change).stream()
            .flatMap(inode -> last.paths(inode).stream())
            .filter(it -> some.contains(it) && history.changesOf(it).getLast() < change)
            .toList();
    if (written.stream().allMatch(it -> isSame(file(last, it), Optional.of(old)))) {
      return written;
    }
    Optional<Recorded> run =
        experiments.onMadeUp(Trees.withBytes(first, path, Replacement.noise(size(old))));
    return written.stream()
        .filter(it ->
            isSame(file(last, it), Optional.of(old))
                || (run.isPresent()
                    && hasData(run.get().last(), it)
                    && !isSame(file(run.get().last(), it), file(first, it))
                    && Replacement.isResized(it, run.get(), clean)))
        .toList();
  }

  private static Replacement only(Target target) {
    return new Replacement(List.of(target), List.of());
  }

  private boolean isVacated(String path) {
    return !hasData(last, path)
        || first.paths(Trees.find(last, path).orElseThrow().number()).stream()
            .anyMatch(donor ->
                !donor.equals(path)
                    && (file(last, donor).isPresent() || moved(path).isPresent())
                    && !isSame(file(last, donor), file(last, path))
                    && !isSame(file(first, path), file(last, path)));
  }

  private Optional<Target> moved(String path) {
    return Trees.find(first, path)
        .flatMap(old ->
            last.paths(old.number()).stream()
                .filter(it -> !it.equals(path) && !history.changesOf(it).isEmpty())
                .findFirst()
                .map(it -> new Target(it, last.inode(old.number()), Tie.NEEDED)));
  }

  private Replacement find(String source) {
    Optional<Integer> read = history.readOf(source);
    Entry old = Trees.find(first, source).orElseThrow();
    Optional<Target> same =
        moved(source)
            .or(() ->
                read.flatMap(_ -> atEnd.holding(old.inode()))
                    .map(it -> new Target(it, old.inode(), Tie.NEEDED)));
    if (same.isPresent() || read.isEmpty()) {
      return same.map(Replacements::only).orElse(Replacement.NONE);
    }
    int gone =
        IntStream.range(read.get(), history.end())
            .filter(i ->
                history.at(i).paths(old.number()).isEmpty()
                    || size(history.at(i).inode(old.number())) == 0)
            .findFirst()
            .orElse(history.end());
    int done = Objects.requireNonNullElse(sourceReads.ceiling(gone), history.end());
    Set<Integer> meanwhile = new HashSet<>(history.writtenIn(read.get(), gone));
    List<Target> targets = new ArrayList<>();
    List<Inode> drafts = new ArrayList<>();
    for (int inode : history.writtenIn(read.get(), done)) {
      Optional<String> path = last.paths(inode).stream().filter(it -> !ignored.has(it)).findFirst();
      Inode contents = history.at(done).inode(inode);
      if (inode == old.number()) {
        continue;
      }
      if (path.isPresent() && size(last.inode(inode)) > 0) {
        Tie tie = meanwhile.contains(inode) ? Tie.DERIVED : Tie.LATER;
        targets.add(new Target(path.get(), contents, tie));
      } else if (path.isEmpty() && meanwhile.contains(inode) && history.isRead(inode)) {
        drafts.add(contents);
      }
    }
    return new Replacement(targets, drafts);
  }

  /** Returns true if the command overwrites a source itself, as it does with a journal. */
  boolean isReused(String source) {
    long size = size(file(first, source).orElseThrow());
    return history.changesOf(source).stream()
        .limit(1)
        .anyMatch(i -> history.call(i) instanceof Call.OnBytes write && write.offset() < size);
  }
}
