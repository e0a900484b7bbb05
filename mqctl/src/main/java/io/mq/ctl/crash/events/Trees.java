package io.mq.ctl.crash.events;

import io.mq.ctl.crash.events.Folder.Change;
import io.mq.ctl.crash.events.Folder.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds and compares the entries of folders by their paths, in time that the rest does not add to.
 */
public final class Trees {

  private Trees() {}

  /** Returns the entry at a path. The name of one of several tested folders may hold slashes. */
  public static Optional<Entry> find(Folder folder, String path) {
    int number = Folder.ROOT;
    String name = "";
    for (String part : path.split("/", -1)) {
      if (!(folder.inode(number) instanceof Inode.Directory)) {
        return Optional.empty();
      }
      name = name.isEmpty() ? part : name + "/" + part;
      int child = folder.lookUp(number, name);
      if (child != Folder.NONE) {
        number = child;
        name = "";
      }
    }
    return name.isEmpty()
        ? Optional.of(new Entry(path, number, folder.inode(number)))
        : Optional.empty();
  }

  /** Returns an entry and all below it, each directory before what it holds. */
  public static List<Entry> below(Entry top) {
    List<Entry> entries = new ArrayList<>(List.of(top));
    for (int i = 0; i < entries.size(); i++) {
      String prefix = entries.get(i).path().isEmpty() ? "" : entries.get(i).path() + "/";
      if (entries.get(i).inode() instanceof Inode.Directory directory) {
        directory.compare(null, (_, child) -> entries.add(entry(prefix, child)));
      }
    }
    return entries;
  }

  /**
   * Returns the paths whose contents or modes differ, whatever the numbers of their inodes. Nothing
   * is listed below a directory that exists on one side only.
   */
  public static List<Change> differences(Folder before, Folder after) {
    List<Change> changes = new ArrayList<>();
    compare(
        "",
        (Inode.Directory) before.inode(Folder.ROOT),
        (Inode.Directory) after.inode(Folder.ROOT),
        changes);
    changes.sort(Comparator.comparing(Change::path));
    return changes;
  }

  private static void compare(
      String prefix, Inode.Directory before, Inode.Directory after, List<Change> out) {
    after.compare(
        before,
        (old, now) -> {
          if (old != null && now != null && old.inode().hash() == now.inode().hash()) {
            return;
          }
          String path = prefix + (now == null ? old : now).name();
          if (old != null
              && now != null
              && old.inode() instanceof Inode.Directory from
              && now.inode() instanceof Inode.Directory to) {
            compare(path + "/", from, to, out);
            if (from.mode() == to.mode()) {
              return;
            }
          }
          out.add(new Change(path, entry(prefix, old), entry(prefix, now)));
        });
  }

  /** Returns the paths that differ, and all that lie below a directory of one side only. */
  public static SortedSet<String> differingPaths(Folder before, Folder after) {
    SortedSet<String> paths = new TreeSet<>();
    for (Change change : differences(before, after)) {
      paths.add(change.path());
      if (!isOfDirectory(change)) {
        Stream.of(change.before(), change.after())
            .filter(Objects::nonNull)
            .forEach(side -> below(side).forEach(entry -> paths.add(entry.path())));
      }
    }
    return paths;
  }

  /** Returns a folder without the files in which it differs from an earlier one. */
  public static Folder withoutChanged(Folder before, Folder after) {
    Folder rest = after;
    for (Change change : differences(before, after)) {
      rest =
          isOfDirectory(change) || find(rest, change.path()).isEmpty()
              ? rest
              : link(rest, change.path(), Folder.NONE);
    }
    return rest;
  }

  /** Returns true if only the mode of a directory differs. */
  public static boolean isOfDirectory(Change change) {
    return Stream.of(change.before(), change.after())
        .allMatch(side -> side != null && side.inode() instanceof Inode.Directory);
  }

  /** Returns a folder with an inode at a path, or without the path for {@link Folder#NONE}. */
  public static Folder link(Folder folder, String path, int number) {
    return folder.link(parentOf(folder, path).orElseThrow(), nameOf(path), number);
  }

  /** Returns a folder without some of its paths. */
  public static Folder without(Folder folder, List<String> paths) {
    Folder rest = folder;
    for (String path : paths) {
      rest = link(rest, path, Folder.NONE);
    }
    return rest;
  }

  /** Returns a folder in which a file has other contents. */
  public static Folder withBytes(Folder folder, String path, Bytes bytes) {
    int number = find(folder, path).orElseThrow().number();
    return folder.with(number, new Inode.File(bytes, folder.mode(number)));
  }

  /** Returns true if a path is free, and lies in a directory of the folder. */
  public static boolean hasPlaceFor(Folder folder, String path) {
    return parentOf(folder, path).isPresent()
        && find(folder, path).isEmpty()
        && !List.of("", ".", "..").contains(nameOf(path));
  }

  private static Optional<Integer> parentOf(Folder folder, String path) {
    int slash = path.lastIndexOf('/');
    return slash < 0
        ? Optional.of(Folder.ROOT)
        : find(folder, path.substring(0, slash))
            .filter(entry -> entry.inode() instanceof Inode.Directory)
            .map(Entry::number);
  }

  public static String nameOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static Entry entry(String prefix, Inode.Directory.Child child) {
    return child == null ? null : new Entry(prefix + child.name(), child.number(), child.inode());
  }
}
