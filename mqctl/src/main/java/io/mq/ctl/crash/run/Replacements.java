package io.mq.ctl.crash.run;

import static io.mq.ctl.crash.run.Contents.file;
import static io.mq.ctl.crash.run.Contents.hasData;
import static io.mq.ctl.crash.run.Contents.isSame;
import static io.mq.ctl.crash.run.Contents.size;

import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.model.Folder.Entry;
import io.mq.ctl.crash.model.Inode;
import io.mq.ctl.crash.model.Trees;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The files whose data a command takes elsewhere, as gzip and logrotate do, and where it goes. Such
 * a <em>source</em> ends up missing, empty, or with the next file of a rotation under its name.
 */
final class Replacements {
  /**
   * A file that must be whole once its source is gone.
   *
   * @param contents what it holds when the command is done with the source; it may grow further
   * @param isGuess whether nothing but the order of the calls ties it to the source
   */
  record Target(String path, Inode contents, boolean isGuess) {}

  private final FileHistory history;
  private final Folder first;
  private final Folder last;
  private final Contents atEnd;
  private final List<String> written;
  private final TreeSet<Integer> sourceReads = new TreeSet<>();
  private final Map<String, List<Target>> targets = new HashMap<>();

  Replacements(FileHistory history, Ignored ignored) {
    this.history = history;
    first = history.at(0);
    last = history.at(history.end());
    atEnd = new Contents(first, last);
    List<String> paths = history.paths().stream().filter(it -> !ignored.has(it)).toList();
    written =
        paths.stream().filter(it -> hasData(last, it) && !history.writesOf(it).isEmpty()).toList();
    List<String> sources =
        paths.stream().filter(it -> file(first, it).isPresent() && isVacated(it)).toList();
    sources.forEach(it -> history.readOf(it).ifPresent(sourceReads::add));
    sources.forEach(it -> targets.put(it, hasData(first, it) ? find(it) : List.of()));
    // A rotation moves the last archive aside, and packs the log under its name.
    targets.values().stream()
        .flatMap(List::stream)
        .map(Target::path)
        .toList()
        .forEach(path -> moved(path).ifPresent(to -> targets.putIfAbsent(path, List.of(to))));
  }

  /**
   * Returns what replaces a source, which is nothing if it is simply deleted; empty for other
   * files.
   */
  Optional<List<Target>> of(String path) {
    return Optional.ofNullable(targets.get(path));
  }

  boolean isEmpty() {
    return targets.values().stream().allMatch(List::isEmpty);
  }

  private boolean isVacated(String path) {
    return !hasData(last, path)
        || first.paths(Trees.find(last, path).orElseThrow().number()).stream()
            .anyMatch(
                donor ->
                    !donor.equals(path)
                        && (file(last, donor).isPresent() || moved(path).isPresent())
                        && !isSame(file(last, donor), file(last, path))
                        && !isSame(file(first, path), file(last, path)));
  }

  private Optional<Target> moved(String path) {
    return Trees.find(first, path)
        .flatMap(
            old ->
                last.paths(old.number()).stream()
                    .filter(it -> !it.equals(path) && !history.changesOf(it).isEmpty())
                    .findFirst()
                    .map(it -> new Target(it, last.inode(old.number()), false)));
  }

  private List<Target> find(String source) {
    Optional<Integer> read = history.readOf(source);
    Entry old = Trees.find(first, source).orElseThrow();
    Optional<Target> same =
        moved(source)
            .or(
                () ->
                    read.flatMap(_ -> atEnd.holding(old.inode()))
                        .map(it -> new Target(it, old.inode(), false)));
    if (same.isPresent() || read.isEmpty()) {
      return same.stream().toList();
    }
    int gone =
        IntStream.range(read.get(), history.end())
            .filter(
                i ->
                    history.at(i).paths(old.number()).isEmpty()
                        || size(history.at(i).inode(old.number())) == 0)
            .findFirst()
            .orElse(history.end());
    int done = Objects.requireNonNullElse(sourceReads.ceiling(gone), history.end());
    List<String> meanwhile = writtenIn(read.get(), gone);
    List<String> all = writtenIn(read.get(), done);
    // The likeliest come first: a.gz for a, then a new archive, then a file that it was added to.
    List<String> sure =
        Stream.of(
                all.stream().filter(it -> isNamedAfter(it, source)),
                meanwhile.stream().filter(it -> !hasData(first, it)),
                meanwhile.stream())
            .map(Stream::toList)
            .filter(it -> !it.isEmpty())
            .findFirst()
            .orElse(List.of());
    Stream<String> chosen =
        sure.isEmpty() ? all.stream().filter(it -> !hasData(first, it)) : sure.stream();
    return chosen
        .map(
            it ->
                new Target(
                    it,
                    history.at(done).inode(Trees.find(last, it).orElseThrow().number()),
                    sure.isEmpty()))
        .toList();
  }

  private List<String> writtenIn(int from, int to) {
    return written.stream()
        .filter(path -> history.writesOf(path).stream().anyMatch(i -> i >= from && i < to))
        .toList();
  }

  /** Compares up to the first dot. A lock is named after its file too, but holds no data. */
  private static boolean isNamedAfter(String one, String other) {
    return stem(one).equals(stem(other)) && !other.matches("(?s).*[.](lock|pid|tmp)");
  }

  private static String stem(String path) {
    return path.substring(path.lastIndexOf('/') + 1).replaceFirst("(?s)(?<=.)[.].*", "");
  }
}
