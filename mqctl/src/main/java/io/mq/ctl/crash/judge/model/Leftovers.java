package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Shapes;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.os.disk.Loss;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * The files, such as locks, that exist only while a command runs, and that a check trips over after
 * a kill. They are a cause of their own, and must not hide what else is wrong with a state.
 */
public final class Leftovers {

  /** Each attempt costs a run of the check. */
  private static final int MAX_ATTEMPTS = 24;

  private static final int MAX_SINGLE_FILES = 4;

  private final Folder first;
  private final Folder last;
  private final Set<String> harmful = new HashSet<>();

  /** Creates an instance that knows of no such file yet. */
  public Leftovers(CallLog log) {
    first = log.initial();
    last = log.last();
  }

  /**
   * Finds the files without which a rejected state of a kill passes. After a power loss, a file
   * that is back again points to a missing sync instead.
   */
  public void learn(Collection<CrashState> rejected, BiPredicate<CrashState, Folder> passes) {
    Set<Set<String>> seen = new HashSet<>();
    int attempts = 0;
    for (CrashState state :
        rejected.stream()
            .filter(each -> each.loss() == Loss.KILL)
            .sorted(Comparator.comparingInt(CrashState::point))
            .toList()) {
      Folder folder = removedFrom(state.folder());
      List<String> all = temporary(folder);
      if (all.isEmpty() || !seen.add(shapes(all)) || passes.test(state, folder)) {
        continue;
      }
      List<List<String>> choices =
          new ArrayList<>(all.stream().limit(MAX_SINGLE_FILES).map(List::of).toList());
      choices.addAll(all.size() > 1 ? List.of(all) : List.of());
      for (List<String> paths : choices) {
        if (attempts++ < MAX_ATTEMPTS && passes.test(state, Trees.without(folder, paths))) {
          harmful.addAll(shapes(paths));
          break;
        }
      }
    }
  }

  /** Returns those of them that a state has. */
  public List<String> in(Folder state) {
    return harmful.isEmpty()
        ? List.of()
        : temporary(state).stream().filter(path -> harmful.contains(Shapes.of(path))).toList();
  }

  /** Returns a state without them. */
  public Folder removedFrom(Folder state) {
    return Trees.without(state, in(state));
  }

  private List<String> temporary(Folder state) {
    List<String> paths = new ArrayList<>();
    for (String path : Trees.differingPaths(first, state)) {
      if (Trees.find(first, path).isEmpty()
          && Trees.find(last, path).isEmpty()
          && paths.stream().noneMatch(above -> path.startsWith(above + "/"))) {
        paths.add(path);
      }
    }
    return paths;
  }

  private static Set<String> shapes(List<String> paths) {
    return paths.stream().map(Shapes::of).collect(Collectors.toSet());
  }
}
