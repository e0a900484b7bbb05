package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Call;
import io.mq.ctl.crash.model.CallLog;
import io.mq.ctl.crash.model.Failure;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.model.Folder.Entry;
import io.mq.ctl.crash.model.Inode;
import io.mq.ctl.crash.model.Trees;
import io.mq.ctl.crash.record.Originals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The rule without a script: each file that exists before and after the command is old or new. A
 * command that saves several times has several new versions, each of which it renamed into place.
 */
final class OldOrNew implements Rule {

  /** Random parts may make a file shorter by up to this share. Beyond it, it is cut short. */
  private static final double VARIATION = 0.1;

  /** A file that breaks the rule, and where else its old contents are. */
  private record Damage(String sentence, Optional<String> copy) {}

  private final Recorded clean;
  private final Map<String, List<Inode>> versions;

  /**
   * The files that get other contents in each run, as with a time in them, each with the least size
   * that it has had in a run without any fault.
   */
  private final Map<String, Long> varying = new ConcurrentHashMap<>();

  /** The least size of each of those that has passed as new after a failed call. */
  private final Map<String, Long> passed = new ConcurrentHashMap<>();

  /** Takes the run without any fault. */
  OldOrNew(Recorded clean) {
    this.clean = clean;
    versions = versions(clean.log());
  }

  /** Returns true if the command touches no file that the rule is about. */
  boolean isVacuous() {
    Folder folder = clean.first();
    for (Call call : clean.log().calls()) {
      Folder next = folder.after(call);
      if (Trees.differingPaths(folder, next).stream().anyMatch(path -> isCovered(clean, path))) {
        return false;
      }
      folder = next;
    }
    return true;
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
    List<Damage> all = damages(run, question.folder());
    if (all.isEmpty()) {
      return Answer.PASSED;
    }
    Damage worst =
        all.stream().filter(each -> each.copy().isEmpty()).findFirst().orElse(all.getFirst());
    return Answer.failed(
        worst.sentence()
            + worst.copy().map(path -> "; its old contents are in " + path).orElse("")
            + (all.size() > 1 ? "; and " + CrashResult.counted(all.size() - 1, "more file") : ""));
  }

  @Override
  public boolean hasCopies(Recorded run, Folder state) {
    return damages(run, state).stream().allMatch(damage -> damage.copy().isPresent());
  }

  private List<Damage> damages(Recorded run, Folder state) {
    List<Damage> damages = new ArrayList<>();
    Map<Object, String> byContents = null;
    for (String path : coveredChanges(run, state)) {
      Optional<Inode> found = file(state, path);
      Inode old = file(run.first(), path).orElseThrow();
      if (found.isEmpty() || !(isSame(found.get(), old) || isNew(run, path, found.get()))) {
        if (byContents == null) {
          byContents = byContents(run, state);
        }
        Optional<String> copy =
            Optional.ofNullable(size(old) == 0 ? null : byContents.get(key(old)));
        damages.add(
            new Damage(
                path + " is " + found.map(file -> describe(path, file, old)).orElse("missing"),
                copy));
      }
    }
    return damages;
  }

  /** Returns the paths of the files that are new or changed in a state, by their contents. */
  private static Map<Object, String> byContents(Recorded run, Folder state) {
    Map<Object, String> paths = new HashMap<>();
    for (String path : Trees.differingPaths(run.first(), state)) {
      file(state, path).ifPresent(file -> paths.putIfAbsent(key(file), path));
    }
    return paths;
  }

  private static Object key(Inode inode) {
    return inode instanceof Inode.File file ? file.bytes() : inode;
  }

  /** Returns the files that the rule is about, and that differ from those at the start. */
  private List<String> coveredChanges(Recorded run, Folder state) {
    return Trees.differences(run.first(), state).stream()
        .filter(change -> change.before() != null && !Trees.isOfDirectory(change))
        .flatMap(change -> Trees.below(change.before()).stream().map(Entry::path))
        .filter(path -> isCovered(run, path))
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
    return file(run.first(), path).isPresent() && file(clean.last(), path).isPresent();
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
    boolean metFullDisk =
        run.log().calls().stream()
            .anyMatch(
                call ->
                    call instanceof Call.Failed failed
                        && failed.errno() == Failure.Errno.ENOSPC
                        && found.equals(run.last().inode(failed.inode())));
    boolean mayBeWhole = size(found) >= varying.get(path) * (metFullDisk ? 1 : 1 - VARIATION);
    if (mayBeWhole) {
      passed.merge(path, size(found), Math::min);
    }
    return mayBeWhole;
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
    SortedSet<String> paths = Trees.differingPaths(run.first(), run.last());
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
        return Answer.failed("the command had succeeded, but " + path + " " + state);
      }
    }
    return Answer.PASSED;
  }

  @Override
  public void compare(Probe probe, Recorded control) {
    versions(control.log())
        .forEach(
            (path, others) -> {
              if (isCovered(control, path) && !others.equals(versions.get(path))) {
                Stream.concat(others.stream(), versions.getOrDefault(path, List.of()).stream())
                    .forEach(version -> varying.merge(path, size(version), Math::min));
              }
            });
  }

  /** Returns the regular file or symbolic link at a path. */
  private static Optional<Inode> file(Folder folder, String path) {
    return Trees.find(folder, path)
        .map(Entry::inode)
        .filter(inode -> !(inode instanceof Inode.Directory));
  }

  private static long size(Inode inode) {
    return switch (inode) {
      case Inode.File file -> file.bytes().size();
      case Inode.Unread file -> file.size();
      case Inode.Symlink link -> link.target().length();
      case Inode.Directory _ -> 0;
    };
  }

  private static boolean isSame(Optional<Inode> one, Optional<Inode> other) {
    return (one.isPresent() && other.isPresent())
        ? isSame(one.get(), other.get())
        : one.equals(other);
  }

  /** Compares the contents, and not the permissions. */
  private static boolean isSame(Inode one, Inode other) {
    return one.equals(other) || (size(one) == size(other) && contents(one).equals(contents(other)));
  }

  private static Object contents(Inode inode) {
    try {
      return switch (inode) {
        case Inode.File file -> file.bytes();
        case Inode.Unread file -> Originals.contents(file);
        case Inode.Symlink _, Inode.Directory _ -> inode;
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
