package io.mq.ctl.crash.judge.rule;

import static io.mq.ctl.crash.judge.rule.Contents.isSame;
import static io.mq.ctl.crash.judge.rule.Contents.size;
import static io.mq.ctl.crash.judge.rule.Contents.startsWith;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Folder.Entry;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Damage.Condition;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.judge.model.FileHistory;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.judge.model.Harm;
import io.mq.ctl.crash.judge.rule.Replacement.Target;
import io.mq.ctl.crash.plan.Ignored;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rule without a script, which asks whether the data survives. Each file that exists before and
 * after the command is old or new, and a source is gone only if its {@link Replacements} are whole.
 * A command that saves several times has several new versions, each of which it renamed into place.
 */
public final class OldOrNew implements Rule {

  /** Random parts may make a file shorter by up to this share. Beyond it, it is cut short. */
  private static final double VARIATION = 0.1;

  private final Recorded clean;
  private final FileHistory history;
  private final Replacements replacements;
  private final Journals journals;
  private final Links links;

  /** The paths that lead through a link which the command changes. */
  private final Set<String> linked = new TreeSet<>();

  /** Those of them that are new, and ready when their link is switched, each with that link. */
  private final Map<String, String> published = new TreeMap<>();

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
  public OldOrNew(Recorded clean, Map<Integer, Integer> reads, Ignored ignored, Links links) {
    this.clean = clean;
    this.ignored = ignored;
    this.links = links;
    history = new FileHistory(clean.log(), reads);
    history.paths().forEach(path -> linked.addAll(links.pathsThrough(clean.first(), path)));
    history.paths().forEach(this::followLink);
    linked.removeIf(path -> !isCovered(clean, path) && !published.containsKey(path));
    versions = versions(clean.log());
    replacements = new Replacements(history, ignored);
    journals = new Journals(history);
  }

  /** Notes where a link leads in the end. It may have taken the place of a folder. */
  private void followLink(String link) {
    Folder switched = history.at(history.changesOf(link).getLast() + 1);
    for (String path : links.pathsThrough(clean.last(), link)) {
      linked.add(path);
      if (Trees.find(clean.first(), link).isPresent()
          && file(clean.first(), path).isEmpty()
          && isSame(file(switched, path), file(clean.last(), path))
          && !ignored.has(path)) {
        published.put(path, link);
      }
    }
  }

  /** Finds out where the data of the files goes that the command gives up. Not thread-safe. */
  public void learn(Experiments experiments) throws IOException, InterruptedException {
    replacements.learn(clean, experiments);
  }

  private Optional<Inode> file(Folder folder, String path) {
    return links.file(folder, path);
  }

  private boolean hasData(Folder folder, String path) {
    return file(folder, path).filter(it -> size(it) > 0).isPresent();
  }

  public FileHistory history() {
    return history;
  }

  /** Returns true if the rule follows data to other files, or through links. */
  public boolean followsData() {
    return !replacements.isEmpty() || !linked.isEmpty();
  }

  /** Returns true if the command touches no file that the rule is about. */
  public boolean isVacuous() {
    return !followsData() && history.paths().stream().noneMatch(path -> isCovered(clean, path));
  }

  /**
   * Returns a file that has data before and after the command, and none in a state. Scratch files
   * do not count.
   */
  public Optional<String> wipedFile(Recorded run, Folder state) {
    return changedFiles(run, state).stream()
        .filter(path -> !history.isOverwrittenUnread(path))
        .filter(path ->
            !hasData(state, path) && hasData(run.first(), path) && hasData(clean.last(), path))
        .findFirst();
  }

  /** Returns the files that the command leaves, new ones too, and that a state has only in part. */
  public List<String> tornFiles(Recorded run, Folder state) {
    return differingPaths(clean.first(), state).stream()
        .filter(path -> versions.containsKey(path) && file(clean.last(), path).isPresent())
        .filter(path -> !isSame(file(state, path), file(clean.first(), path)))
        .filter(path ->
            file(state, path)
                .filter(it -> isNew(clean, path, it) || isOwnVersion(run, path, it))
                .isEmpty())
        .toList();
  }

  /** Another run may write other bytes, as with a time in them. */
  private boolean isOwnVersion(Recorded run, String path, Inode found) {
    long usual = size(file(clean.last(), path).orElseThrow());
    return isSame(Optional.of(found), file(run.last(), path)) && isLongEnough(run, found, usual);
  }

  /** Returns the last version of each file, and those that were complete when they got its name. */
  private Map<String, List<Inode>> versions(CallLog log) {
    Map<String, List<Inode>> versions = new HashMap<>();
    Map<String, Inode> arrived = new HashMap<>();
    Folder folder = log.initial();
    for (Call call : log.calls()) {
      Folder next = folder.after(call);
      for (String path :
          call instanceof Call.Names ? differingPaths(folder, next) : Set.<String>of()) {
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
    for (String path : differingPaths(log.initial(), folder)) {
      file(folder, path).ifPresent(versions.computeIfAbsent(path, _ -> new ArrayList<>())::add);
    }
    return versions;
  }

  /** Also returns the paths that differ because a link does. */
  private Set<String> differingPaths(Folder before, Folder after) {
    Set<String> paths = Trees.differingPaths(before, after);
    if (paths.stream()
        .flatMap(path -> Contents.file(after, path).stream())
        .anyMatch(Inode.Symlink.class::isInstance)) {
      linked.stream().filter(it -> !file(before, it).equals(file(after, it))).forEach(paths::add);
    }
    return paths;
  }

  @Override
  public Answer judge(Probe probe, Recorded run, Question question) {
    return worst(damages(run, question.folder()));
  }

  private static Answer worst(List<Damage> all) {
    return all.stream()
        .min(Comparator.comparing(Damage::harm))
        .map(Answer::failed)
        .orElse(Answer.PASSED);
  }

  /** Returns at most one damage for each file. */
  public List<Damage> damages(Recorded run, Folder state) {
    Contents contents = new Contents(run.first(), state);
    List<Damage> damages = new ArrayList<>();
    for (String path : changedFiles(run, state)) {
      Optional<Inode> found = file(state, path);
      Inode old = file(run.first(), path).orElseThrow();
      Optional<Replacement> replacement = replacements.of(path);
      if (isSame(found, Optional.of(old))) {
        continue;
      }
      if (replacement.filter(it -> !it.targets().isEmpty()).isPresent()) {
        if (contents.holding(old).isEmpty() && found.filter(it -> startsWith(it, old)).isEmpty()) {
          ofSource(path, replacement.get(), run, state, contents).ifPresent(damages::add);
        }
      } else if (isCovered(run, path)
          && found.map(it -> !isNew(run, path, it)).orElse(replacement.isEmpty())) {
        damages.add(ofFile(path, old, state, contents));
      }
    }
    published.forEach((path, link) -> {
      if (Contents.file(state, link).equals(Contents.file(clean.last(), link))
          && file(state, path).filter(it -> isNew(run, path, it)).isEmpty()) {
        damages.add(new Damage.Unready(Harm.MAY_RECOVER, path, link));
      }
    });
    return damages;
  }

  /** It may still have the name of its draft. Another part with the same bytes does not count. */
  private boolean isWhole(
      Target target, Set<String> all, Recorded run, Folder state, Contents contents) {
    if (contents.holding(target.contents(), path -> !all.contains(path)).isPresent()
        || file(state, target.path())
            .filter(it -> startsWith(it, target.contents()) || isNew(run, target.path(), it))
            .isPresent()) {
      return true;
    }
    // In another run, it is the file that got all its writes.
    return run.failure().isPresent()
        && renamed.contains(target.path())
        && Trees.differingPaths(run.first(), state).stream()
            .filter(path -> file(clean.last(), path).isEmpty())
            .filter(path -> isSame(file(state, path), file(run.last(), path)))
            .flatMap(path -> file(state, path).stream())
            .anyMatch(it -> isLongEnough(run, it, size(target.contents())));
  }

  private Optional<Damage> ofSource(
      String path, Replacement replacement, Recorded run, Folder state, Contents contents) {
    Set<String> all = replacement.targets().stream().map(Target::path).collect(Collectors.toSet());
    List<Target> broken =
        replacement.targets().stream()
            .filter(it -> !isWhole(it, all, run, state, contents))
            .toList();
    if (broken.isEmpty()) {
      return Optional.empty();
    }
    boolean isLost =
        replacement.isLostWithout(broken)
            && replacement.drafts().stream().allMatch(it -> contents.holding(it).isEmpty())
            && !replacements.isReused(path);
    Target target = Collections.max(broken, Comparator.comparing(Target::tie));
    Optional<Inode> found = file(state, target.path());
    Map<String, Condition> lacks = new TreeMap<>();
    for (Target each : broken) {
      lacks.put(
          each.path(),
          file(state, each.path())
              .map(it -> size(it) == 0 ? Condition.EMPTY : Condition.INCOMPLETE)
              .orElse(Condition.MISSING));
    }
    Condition is =
        file(state, path)
            .map(it -> size(it) == 0 ? Condition.EMPTIED : Condition.OVERWRITTEN)
            .orElse(Condition.GONE);
    // Only such a target is known to get the data. Any other may just be written at the same time.
    boolean replaces = isLost && target.tie() == Replacement.Tie.NEEDED;
    boolean isOld = found.isPresent() && isSame(found, file(run.first(), target.path()));

    Inode old = file(run.first(), path).orElseThrow();
    Harm harm = found.filter(it -> startsWith(it, old)).isPresent() ? Harm.CUT_APPEND : Harm.DAMAGE;
    return Optional.of(
        new Damage.OfSource(
            isLost ? harm : Harm.MAY_RECOVER, path, is, lacks, target.path(), replaces, isOld));
  }

  private Damage ofFile(String path, Inode old, Folder state, Contents contents) {
    Optional<Inode> found = file(state, path);
    Inode last = file(clean.last(), path).orElseThrow();
    Condition is = found.map(file -> condition(file, old)).orElse(Condition.MISSING);
    BiFunction<Harm, String, Damage> damage =
        (harm, related) -> new Damage.OfFile(harm, path, is, found, size(old), size(last), related);
    boolean isAppend = startsWith(last, old) && found.filter(it -> startsWith(it, old)).isPresent();
    return contents
        .holding(old)
        .filter(it -> isSpare(it, old))
        .map(it -> damage.apply(Harm.COPY_REMAINS, it))
        .or(() -> replacements.originalOf(path).map(it -> damage.apply(Harm.OLD_BACKUP, it)))
        .or(() -> journals.of(path, state).map(it -> damage.apply(Harm.MAY_RECOVER, it)))
        .orElse(
            isAppend ? new Damage.CutAppend(Harm.CUT_APPEND, path) : damage.apply(Harm.DAMAGE, ""));
  }

  /** A file that happens to hold the same on its way to other contents is no copy. */
  private boolean isSpare(String path, Inode old) {
    return file(clean.last(), path).map(it -> isSame(it, old)).orElse(true);
  }

  /** Returns the files of the start that differ in a state. */
  private List<String> changedFiles(Recorded run, Folder state) {
    Stream<String> direct =
        Trees.differences(run.first(), state).stream()
            .filter(change -> change.before() != null && !Trees.isOfDirectory(change))
            .flatMap(change -> Trees.below(change.before()).stream().map(Entry::path));
    Stream<String> throughLinks =
        linked.stream().filter(it -> !file(run.first(), it).equals(file(state, it)));
    return Stream.concat(direct, throughLinks)
        .distinct()
        .filter(path -> file(run.first(), path).isPresent() && !ignored.has(path))
        .toList();
  }

  private static Condition condition(Inode found, Inode old) {
    if (size(found) == 0) {
      return Condition.EMPTY;
    }
    return found instanceof Inode.Symlink && !(old instanceof Inode.Symlink)
        ? Condition.A_LINK_THAT_LEADS_NOWHERE
        : Condition.NEITHER_OLD_NOR_NEW;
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
    boolean mayBeWhole = isLongEnough(run, found, varying.get(path));
    if (mayBeWhole) {
      passed.merge(path, size(found), Math::min);
    }
    return mayBeWhole;
  }

  /** A file that has met a full disk may not be shorter than usual at all. */
  private static boolean isLongEnough(Recorded run, Inode file, long usual) {
    for (Call call : run.log().calls()) {
      if (call instanceof Call.Failed failed
          && failed.errno() == Failure.Errno.ENOSPC
          && file.equals(run.last().inode(failed.inode()))) {
        return size(file) >= usual;
      }
    }
    return size(file) >= usual * (1 - VARIATION);
  }

  @Override
  public Optional<Doubt> doubt() {
    return passed.keySet().stream()
        .filter(path -> passed.get(path) < varying.get(path))
        .sorted()
        .findFirst()
        .map(path -> new Doubt.MayBeCut(path, passed.get(path), varying.get(path)));
  }

  @Override
  public Answer requireDone(Probe probe, Recorded run, Question question) {
    return worst(undone(run, question));
  }

  /** Returns the files that are not as a command that has succeeded left them. */
  public List<Damage> undone(Recorded run, Question question) {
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
        Condition undone = file(clean.last(), path).isEmpty() ? Condition.BACK : Condition.OLD;
        Condition is =
            found.isEmpty() ? Condition.MISSING : isOld ? undone : Condition.NOT_AS_IT_LEFT_IT;
        damages.add(new Damage.Undone(Harm.BROKEN_PROMISE, path, is));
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
        .forEach((path, others) -> {
          if (versions.containsKey(path) && !others.equals(versions.get(path))) {
            Stream.concat(others.stream(), versions.get(path).stream())
                .forEach(version -> varying.merge(path, size(version), Math::min));
          }
        });
  }
}
