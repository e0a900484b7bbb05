package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Folder.Entry;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trees;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The paths at which a real folder may differ from the state that it is to show. */
final class Suspects {

  /** These may differ with all that is below them. The empty path stands for everything. */
  private final Set<String> trees = new HashSet<>();

  /** For each directory on the way to them, the names that lead on. */
  private final Map<String, Set<String>> ways = new HashMap<>();

  void addTree(String path) {
    trees.add(path);
    addDirectory(path);
  }

  /** Adds a directory whose own mode or times may differ. */
  void addDirectory(String path) {
    for (String way = path; !way.isEmpty(); way = parent(way)) {
      ways.computeIfAbsent(parent(way), _ -> new HashSet<>())
          .add(way.substring(way.lastIndexOf('/') + 1));
    }
  }

  /** Adds the other names of the files among them, since a write shows under all. */
  void addLinks(Folder state) {
    for (Entry entry : isTree("") ? List.<Entry>of() : entriesOf(state)) {
      if (!(entry.inode() instanceof Inode.Directory)) {
        state.paths(entry.number()).forEach(this::addTree);
      }
    }
  }

  /** Returns true if a path may differ with all that is below it. */
  boolean isTree(String path) {
    return trees.contains(path) || (!path.isEmpty() && isTree(parent(path)));
  }

  /** Returns the names to look at in a directory that is no such tree. */
  Set<String> namesIn(String directory) {
    return ways.getOrDefault(directory, Set.of());
  }

  /** Returns what a state has at these paths, each directory before what it holds. */
  List<Entry> entriesOf(Folder state) {
    if (isTree("")) {
      return state.entries();
    }
    SortedMap<String, Entry> entries = new TreeMap<>();
    ways.forEach((directory, names) -> {
      for (String name : names) {
        String path = join(directory, name);
        Trees.find(state, path)
            .map(entry -> trees.contains(path) ? Trees.below(entry) : List.of(entry))
            .ifPresent(found -> found.forEach(entry -> entries.put(entry.path(), entry)));
      }
    });
    return List.copyOf(entries.values());
  }

  static String join(String directory, String name) {
    return directory.isEmpty() ? name : directory + "/" + name;
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }
}
