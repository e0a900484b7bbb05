package io.mq.ctl.crash.run;

import static io.mq.ctl.crash.run.Contents.file;
import static io.mq.ctl.crash.run.Contents.hasData;
import static io.mq.ctl.crash.run.Contents.isSame;
import static io.mq.ctl.crash.run.Contents.size;
import static io.mq.ctl.crash.run.Contents.startsWith;

import io.mq.ctl.crash.model.Call;
import io.mq.ctl.crash.model.CallLog;
import io.mq.ctl.crash.model.Failure;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.model.Folder.Entry;
import io.mq.ctl.crash.model.Inode;
import io.mq.ctl.crash.model.Trees;
import io.mq.ctl.crash.run.CrashResult.Harm;
import io.mq.ctl.crash.run.Replacements.Target;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The rule without a script, which asks whether the data survives. Each file that exists before and
 * after the command is old or new, and a source is gone only if its {@link Replacements} are whole.
 * A command that saves several times has several new versions, each of which it renamed into place.
 */
final class OldOrNew implements Rule {

  /** Random parts may make a file shorter by up to this share. Beyond it, it is cut short. */
  private static final double VARIATION = 0.1;

  private final Recorded clean;
  private final FileHistory history;
  private final Replacements replacements;
  private final List<String> journals;
  private final Ignored ignored;
  private final Map<String, List<Inode>> versions;

  /**
   * The files that get other contents in each run, as with a time in them, each with the least size
   * that it has had in a run without any fault.
   */
  private final Map<String, Long> varying = new ConcurrentHashMap<>();

  /** The least size of each of those that has passed as new after a failed call. */
  private final Map<String, Long> passed = new ConcurrentHashMap<>();

  /** The files that the command makes under another name in each run. */
  private final Set<String> renamed = ConcurrentHashMap.newKeySet();

  /** Takes the run without any fault, with what {@link FileHistory} needs. */
  OldOrNew(Recorded clean, Map<Integer, Integer> reads, Ignored ignored) {
    this.clean = clean;
    this.ignored = ignored;
    versions = versions(clean.log());
    history = new FileHistory(clean.log(), reads);
    replacements = new Replacements(history, ignored);
    journals = history.journals();
  }

  FileHistory history() {
    return history;
  }

  boolean hasSources() {
    return !replacements.isEmpty();
  }

  /** Returns true if the command touches no file that the rule is about. */
  boolean isVacuous() {
    return !hasSources() && history.paths().stream().noneMatch(path -> isCovered(clean, path));
  }

  /**
   * Returns a file that has data before and after the command, and none in a state. Scratch files
   * do not count.
   */
  Optional<String> wipedFile(Recorded run, Folder state) {
    return changedFiles(run, state).stream()
        .filter(path -> !history.isOverwrittenUnread(path))
        .filter(
            path ->
                !hasData(state, path) && hasData(run.first(), path) && hasData(clean.last(), path))
        .findFirst();
  }

  /**
   * Returns true if a file that the command leaves, be it a new one, is in a state only in part.
   */
  boolean hasTornFile(Folder state) {
    return versions.keySet().stream()
        .anyMatch(
            path -> {
              Optional<Inode> found = file(state, path);
              return file(clean.last(), path).isPresent()
                  && !isSame(found, file(clean.first(), path))
                  && found.filter(file -> isNew(clean, path, file)).isEmpty();
            });
  }

  /** Returns the last version of each file, and those that were complete when they got its name. */
  private static Map<String, List<Inode>> versions(CallLog log) {
    Map<String, List<Inode>> versions = new HashMap<>();
    Map<String, Inode> arrived = new HashMap<>();
    Folder folder = log.initial();
    for (Call call : log.calls()) {
      Folder next = folder.after(call);
      for (String path :
          call instanceof Call.Names ? Trees.differingPaths(folder, next) : Set.<String>of()) {
        Optional<Inode> before = file(folder, path);
        if (before.isPresent() && before.get().equals(arrived.remove(path))) {
          versions.computeIfAbsent(path, _ -> new ArrayList<>()).add(before.get());
        }
        boolean isRename = ((Call.Names) call).changes().size() > 1;
        file(next, path)
            .filter(file -> isRename || size(file) > 0)
            .ifPresent(file -> arrived.put(path, file));
      }
      folder = next;
    }
    for (String path : Trees.differingPaths(log.initial(), folder)) {
      file(folder, path).ifPresent(versions.computeIfAbsent(path, _ -> new ArrayList<>())::add);
    }
    return versions;
  }

  @Override
  public Answer judge(Probe probe, Recorded run, Question question) {
    return worst(damages(run, question.folder()));
  }

  private static Answer worst(List<Damage> all) {
    return all.stream()
        .min(Comparator.comparing(Damage::harm))
        .map(it -> Answer.failed(it.sentence()))
        .orElse(Answer.PASSED);
  }

  /** Returns at most one damage for each file. */
  List<Damage> damages(Recorded run, Folder state) {
    Contents contents = new Contents(run.first(), state);
    List<Damage> damages = new ArrayList<>();
    for (String path : changedFiles(run, state)) {
      Optional<Inode> found = file(state, path);
      Inode old = file(run.first(), path).orElseThrow();
      Optional<List<Target>> targets = replacements.of(path);
      if (isSame(found, Optional.of(old))) {
        continue;
      }
      if (targets.filter(it -> !it.isEmpty()).isPresent()) {
        if (contents.holding(old).isEmpty() && found.filter(it -> startsWith(it, old)).isEmpty()) {
          targets.get().stream()
              .filter(it -> !isWhole(it, run, state, contents))
              .findFirst()
              .ifPresent(it -> damages.add(ofSource(path, old, it, state)));
        }
      } else if (isCovered(run, path)
          && found.map(it -> !isNew(run, path, it)).orElse(targets.isEmpty())) {
        damages.add(ofFile(path, old, state, contents));
      }
    }
    return damages;
  }

  private boolean isWhole(Target target, Recorded run, Folder state, Contents contents) {
    if (contents.holding(target.contents()).isPresent()
        || file(state, target.path())
            .filter(it -> startsWith(it, target.contents()) || isNew(run, target.path(), it))
            .isPresent()) {
      return true;
    }
    // In another run, it is the file that got all its writes.
    return run.failure().isPresent()
        && renamed.contains(target.path())
        && Trees.differingPaths(run.first(), state).stream()
            .anyMatch(
                path ->
                    isSame(file(state, path), file(run.last(), path))
                        && file(state, path)
                            .filter(
                                it ->
                                    size(it)
                                        >= size(target.contents())
                                            * (metFullDisk(run, it) ? 1 : 1 - VARIATION))
                            .isPresent());
  }

  private Damage ofSource(String path, Inode old, Target target, Folder state) {
    Optional<Inode> found = file(state, target.path());
    String sentence =
        "%s is %s, and %s, which %s it, is %s"
            .formatted(
                path,
                file(state, path)
                    .map(it -> size(it) == 0 ? "emptied" : "overwritten")
                    .orElse("gone"),
                target.path(),
                target.isGuess() ? "may replace" : "replaces",
                found.map(it -> size(it) == 0 ? "empty" : "incomplete").orElse("missing"));
    boolean isOnlyAppend = found.filter(it -> startsWith(it, old)).isPresent();
    return new Damage(
        target.isGuess() || journals.contains(path)
            ? Harm.MAY_RECOVER
            : isOnlyAppend ? Harm.CUT_APPEND : Harm.DAMAGE,
        path,
        sentence);
  }

  private Damage ofFile(String path, Inode old, Folder state, Contents contents) {
    Optional<Inode> found = file(state, path);
    Inode last = file(clean.last(), path).orElseThrow();
    String sentence =
        path + " is " + found.map(file -> describe(path, file, old)).orElse("missing");
    Optional<String> copy = contents.holding(old).filter(it -> isSpare(it, old));
    Optional<String> journal = journals.stream().filter(it -> guards(it, path, state)).findFirst();
    if (copy.isPresent()) {
      return new Damage(
          Harm.COPY_REMAINS, path, sentence + "; its old contents are in " + copy.get());
    } else if (journal.isPresent()) {
      return new Damage(
          Harm.MAY_RECOVER, path, sentence + "; " + journal.get() + " looks like a journal");
    } else if (startsWith(last, old) && found.filter(it -> startsWith(it, old)).isPresent()) {
      return new Damage(
          Harm.CUT_APPEND,
          path,
          path + " has its old contents, but only a part of what was appended");
    }
    return new Damage(Harm.DAMAGE, path, sentence);
  }

  /** A file that happens to hold the same on its way to other contents is no copy. */
  private boolean isSpare(String path, Inode old) {
    return file(clean.last(), path).map(it -> isSame(it, old)).orElse(true);
  }

  /** Between two commits, a database is neither old nor new, and its journal is gone. */
  private static boolean guards(String journal, String path, Folder state) {
    return journal.startsWith(path)
        ? hasData(state, journal) || hasData(state, path)
        : journal.startsWith(path.substring(0, path.lastIndexOf('/') + 1))
            && hasData(state, journal)
            && hasData(state, path);
  }

  /** Returns the files of the start that differ in a state. */
  private List<String> changedFiles(Recorded run, Folder state) {
    return Trees.differences(run.first(), state).stream()
        .filter(change -> change.before() != null && !Trees.isOfDirectory(change))
        .flatMap(change -> Trees.below(change.before()).stream().map(Entry::path))
        .filter(path -> file(run.first(), path).isPresent() && !ignored.has(path))
        .toList();
  }

  private String describe(String path, Inode found, Inode old) {
    long last = size(file(clean.last(), path).orElseThrow());
    if (size(found) == 0) {
      return "empty";
    } else if (size(found) == last || size(found) == size(old)) {
      return "neither old nor new: it has the %s size, but other bytes"
          .formatted(size(found) == last ? "new" : "old");
    }
    return "neither old nor new: it has %d bytes, and had %d before the command and %d after it"
        .formatted(size(found), size(old), last);
  }

  private boolean isCovered(Recorded run, String path) {
    return file(run.first(), path).isPresent()
        && file(clean.last(), path).isPresent()
        && !ignored.has(path);
  }

  private boolean isNew(Recorded run, String path, Inode found) {
    List<Inode> known = versions.getOrDefault(path, List.of());
    if (known.stream().anyMatch(version -> isSame(version, found))) {
      return true;
    } else if (!varying.containsKey(path)
        || !versions(run.log()).getOrDefault(path, List.of()).contains(found)) {
      return false;
    }
    // No other run has these bytes, so they count as new unless they are cut short.

    boolean mayBeWhole =
        size(found) >= varying.get(path) * (metFullDisk(run, found) ? 1 : 1 - VARIATION);
    if (mayBeWhole) {
      passed.merge(path, size(found), Math::min);
    }
    return mayBeWhole;
  }

  private static boolean metFullDisk(Recorded run, Inode file) {
    return run.log().calls().stream()
        .anyMatch(
            call ->
                call instanceof Call.Failed failed
                    && failed.errno() == Failure.Errno.ENOSPC
                    && file.equals(run.last().inode(failed.inode())));
  }

  @Override
  public Optional<String> doubt() {
    return passed.keySet().stream()
        .filter(path -> passed.get(path) < varying.get(path))
        .sorted()
        .findFirst()
        .map(
            path ->
                ("%s differs in each run, and after a failed call it has %d bytes instead of at"
                        + " least %d, so it may be cut short; let --read or --check decide")
                    .formatted(path, passed.get(path), varying.get(path)));
  }

  @Override
  public Answer requireDone(Probe probe, Recorded run, Question question) {
    return worst(undone(run, question));
  }

  /** Returns the files that are not as a command that has succeeded left them. */
  List<Damage> undone(Recorded run, Question question) {
    List<Damage> damages = new ArrayList<>();
    SortedSet<String> paths = Trees.differingPaths(run.first(), run.last());
    paths.removeIf(ignored::has);
    versions.keySet().stream().filter(path -> isCovered(run, path)).forEach(paths::add);
    for (String path : paths) {
      Optional<Inode> old = file(run.first(), path);
      Optional<Inode> found = file(question.folder(), path);
      boolean isOld = isSame(found, old);
      if (!isSame(found, file(run.last(), path))
          || (isOld && isCovered(run, path) && !isSame(old, file(clean.last(), path)))) {
        String state =
            found.isEmpty()
                ? "is missing"
                : !isOld
                    ? "is not as it left it"
                    : file(clean.last(), path).isEmpty() ? "is back" : "is old";
        damages.add(
            new Damage(
                Harm.BROKEN_PROMISE, path, "the command had succeeded, but " + path + " " + state));
      }
    }
    return damages;
  }

  @Override
  public void compare(Probe probe, Recorded control) {
    versions.keySet().stream()
        .filter(path -> file(control.last(), path).isEmpty())
        .forEach(renamed::add);
    versions(control.log())
        .forEach(
            (path, others) -> {
              if (versions.containsKey(path) && !others.equals(versions.get(path))) {
                Stream.concat(others.stream(), versions.getOrDefault(path, List.of()).stream())
                    .forEach(version -> varying.merge(path, size(version), Math::min));
              }
            });
  }
}
