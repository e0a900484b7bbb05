package io.mq.ctl.os.sandbox.view;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what processes have changed in a view, by comparing its layers with their first state. */
final class Changes {

  /** Beyond so many new entries, further ones are not looked at. */
  private static final int MAX_NEW_ENTRIES = 100_000;

  private static final String OF_FOLDER = "unix:ino,mode,uid,gid";
  private static final String OF_FILE = "unix:ino,mode,size,ctime,lastModifiedTime";
  private static final String OF_CONTENTS = "unix:mode,size,lastModifiedTime";

  /** An entry of a layer. */
  private record Stored(Path place, Map<String, Object> stamp) {}

  private final Map<Path, Path> uppers;
  private final List<Path> own;
  private final OverlayMode mode;
  private final Map<Path, Stored> first;

  Changes(Map<Path, Path> uppers, List<Path> own, OverlayMode mode) throws IOException {
    this.uppers = uppers;
    this.own = own;
    this.mode = mode;
    first = read(Integer.MAX_VALUE);
  }

  boolean exist() throws IOException {
    return !now().equals(first);
  }

  /** Returns where those of the own folders are stored that are still in their place. */
  Map<Path, Path> intactFolders() throws IOException {
    Map<Path, Stored> now = now();
    Map<Path, Path> intact = new HashMap<>();
    for (Path folder : own) {
      if (first.get(folder).equals(now.get(folder))) {
        intact.put(folder, now.get(folder).place());
      }
    }
    return intact;
  }

  /** Returns what was created, changed or deleted. A folder stands for itself only if it must. */
  SortedSet<Path> files() throws IOException {
    SortedSet<Path> changed = all();
    changed.removeAll(
        changed.stream().map(Path::getParent).filter(Objects::nonNull).collect(Collectors.toSet()));
    return changed;
  }

  SortedSet<Path> all() throws IOException {
    Map<Path, Stored> now = now();
    SortedSet<Path> changed = new TreeSet<>();
    for (Path path : Stream.concat(first.keySet().stream(), now.keySet().stream()).toList()) {
      Stored stored = now.get(path);
      boolean isSame =
          stored != null && (stored.equals(first.get(path)) || isLikeOriginal(stored, path));
      if (!isSame && !own.contains(path)) {
        changed.add(path);
      }
    }

    return changed;
  }

  /** An overlay copies a file as soon as it is opened for writing, and the folders above it. */
  private boolean isLikeOriginal(Stored stored, Path path) throws IOException {
    boolean isFolder = Files.isDirectory(stored.place(), NOFOLLOW_LINKS);
    String names = isFolder ? "unix:mode" : OF_CONTENTS;
    return Files.exists(path, NOFOLLOW_LINKS)
        && !(isFolder && mode.isOpaque(stored.place()))
        && stamp(stored.place(), names).equals(stamp(path, names));
  }

  private Map<Path, Stored> now() throws IOException {
    return read(first.size() + MAX_NEW_ENTRIES);
  }

  /** Returns the entries of all layers, by their paths in the view. It follows no link. */
  private Map<Path, Stored> read(int limit) throws IOException {
    Map<Path, Stored> found = new HashMap<>();
    for (Map.Entry<Path, Path> upper : uppers.entrySet()) {
      visit(upper.getKey(), upper.getValue(), found, limit);
    }
    return found;
  }

  private void visit(Path path, Path place, Map<Path, Stored> found, int limit) throws IOException {
    boolean isFolder = Files.isDirectory(place, NOFOLLOW_LINKS);
    boolean isOwn = isFolder && own.contains(path);
    found.put(
        path, new Stored(place, stamp(place, isOwn ? "unix:ino" : isFolder ? OF_FOLDER : OF_FILE)));
    if (isFolder && !isOwn && Files.isReadable(place) && Files.isExecutable(place)) {
      for (Path entry : Layers.list(place)) {
        Path inside = path.resolve(entry.getFileName());
        if (found.size() < limit && !uppers.containsKey(inside)) {
          visit(inside, entry, found, limit);
        }
      }
    }
  }

  private static Map<String, Object> stamp(Path path, String names) throws IOException {
    return Files.readAttributes(path, names, NOFOLLOW_LINKS);
  }
}
