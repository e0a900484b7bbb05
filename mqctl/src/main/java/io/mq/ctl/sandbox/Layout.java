package io.mq.ctl.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Plans the file tree of a machine. It reads this machine's folders, and changes nothing.
 *
 * <p>An ordinary user cannot create a file in a folder of root, not even through an overlay. So
 * such a folder is <em>opened</em>: the machine gets a folder of its own in its place, in which
 * each entry of the original is mounted.
 */
final class Layout {

  /** What a path and all below it are, unless a longer path has an entry of its own. */
  sealed interface Entry {}

  /** A file or folder of this machine. */
  record Shared(Path source, boolean isWritable) implements Entry {}

  /** A folder that belongs to the machine, and keeps its contents across restarts. */
  record Own() implements Entry {}

  /** A folder in memory, which is empty at each start. */
  record Memory() implements Entry {}

  /** A copy of a symbolic link. */
  record Link(Path target) implements Entry {}

  /** A file of the cluster file. */
  record Text(String text) implements Entry {}

  /** Each entry of an opened folder takes a mount, and Linux allows 100,000. */
  private static final int MAX_ENTRIES = 10_000;

  private static final Path ROOT = Path.of("/");

  /** A node may have the rights of root, because mqctl has them. */
  private static final List<String> READ_ONLY =
      List.of("/bin", "/boot", "/etc", "/lib", "/lib64", "/sbin", "/usr", "/var");

  private static final List<String> OPENED = List.of("/opt", "/srv", "/var", "/var/lib");
  private static final List<String> EMPTY = List.of("/tmp", "/var/tmp");
  private static final List<String> IN_MEMORY = List.of("/run", "/dev/shm");

  /** Programs expect the folders that their packages have created there, but none of the files. */
  private static final List<String> ONLY_FOLDERS =
      List.of("/run", "/var/cache", "/var/log", "/var/spool");

  /** Sorted so that a folder comes before what is in it. */
  private final SortedMap<Path, Entry> entries = new TreeMap<>();

  private Layout() {}

  /**
   * Returns the entries of a machine, each folder before its contents.
   *
   * @param identity the files of this machine that appear in {@code /etc}, such as {@code hosts}
   */
  static SortedMap<Path, Entry> of(MachineSpec spec, List<Path> identity) throws IOException {
    Layout layout = new Layout();
    layout.addSystem();
    for (String folder : spec.empty()) {
      layout.put(resolved(folder), new Own());
    }
    for (String folder : spec.writable().stream().sorted().toList()) {
      layout.share(Path.of(folder), true);
    }
    for (String file : spec.visible().stream().sorted().toList()) {
      layout.share(Path.of(file), false);
    }
    Optional<Path> home = spec.home().map(Path::of).filter(Files::isDirectory);
    if (home.isPresent() && list(home.get()).size() <= MAX_ENTRIES) {
      layout.open(home.get().toRealPath());
    }
    for (Path file : identity) {
      layout.put(resolved("/etc/" + file.getFileName()), new Shared(file, false));
    }
    layout.replace(Entrance.MARK, new Text(""));
    for (MachineSpec.File file : spec.files()) {
      Path path = Path.of(file.path()).normalize();
      if (Files.isDirectory(path) || path.startsWith("/proc") || path.startsWith("/sys")) {
        throw new IOException(
            "cannot write " + path + " of files: it is a folder, or the kernel's");
      }
      Path folder = resolved(path.getParent().toString());
      layout.open(folder);
      layout.replace(folder.resolve(path.getFileName()), new Text(file.text()));
    }
    if (spec.data().isPresent()) {
      MachineSpec.Mount data = spec.data().get();
      layout.put(resolved(data.path()), new Shared(Path.of(data.source()), true));
    }
    return layout.entries;
  }

  private void addSystem() throws IOException {
    entries.put(ROOT, new Own());
    for (Path entry : list(ROOT)) {
      entries.put(entry, copyOf(entry, !READ_ONLY.contains(entry.toString())));
    }
    for (String folder : OPENED) {
      open(resolved(folder));
    }
    for (String folder : Stream.concat(EMPTY.stream(), ONLY_FOLDERS.stream()).toList()) {
      put(resolved(folder), new Own());
    }
    for (String folder : IN_MEMORY) {
      put(resolved(folder), new Memory());
    }
    for (String folder : ONLY_FOLDERS) {
      for (Path entry : list(resolved(folder))) {
        if (Files.isSymbolicLink(entry)) {
          entries.putIfAbsent(entry, copyOf(entry, false));
        } else if (Files.isDirectory(entry)) {
          entries.putIfAbsent(entry, new Own());
        }
      }
    }
  }

  /** Shows a path of this machine, unless it is shown already or is one of the private folders. */
  private void share(Path path, boolean isWritable) throws IOException {
    Path nearest = nearest(path);
    boolean isNeeded =
        switch (entries.get(nearest)) {
          case Shared shared -> isWritable && !shared.isWritable() && path.getNameCount() > 1;
          case Own _, Memory _ -> !nearest.equals(path) || path.getNameCount() > 2;
          case Link _, Text _ -> false;
        };
    if (isNeeded && Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      entries.put(path, copyOf(path, isWritable));
    }
  }

  /** Sets what a path is, and makes sure that it can be mounted there. */
  private void put(Path path, Entry entry) throws IOException {
    boolean isFolder = !(entry instanceof Shared shared) || Files.isDirectory(shared.source());
    if (!(isFolder ? Files.isDirectory(path) : Files.isRegularFile(path))) {
      open(path.getParent());
    }
    replace(path, entry);
  }

  private void replace(Path path, Entry entry) {
    entries.keySet().removeIf(other -> other.startsWith(path));
    entries.put(path, entry);
  }

  /** Lets the machine create files in a folder, which need not exist or be readable. */
  private void open(Path folder) throws IOException {
    if (!(entries.get(nearest(folder)) instanceof Shared shared)) {
      return;
    }
    if (!Files.isDirectory(folder)) {
      open(folder.getParent());
    }
    List<Path> contents = list(folder);
    if (contents.size() > MAX_ENTRIES) {
      throw new IOException(
          "cannot add a file to %s, which has more than %d entries".formatted(folder, MAX_ENTRIES));
    }
    entries.put(folder, new Own());
    for (Path entry : contents) {
      entries.putIfAbsent(entry, copyOf(entry, shared.isWritable()));
    }
  }

  /** Returns the path itself, or the nearest folder above it, that has an entry. */
  private Path nearest(Path path) {
    return entries.containsKey(path) ? path : nearest(path.getParent());
  }

  private static Entry copyOf(Path path, boolean isWritable) throws IOException {
    return Files.isSymbolicLink(path)
        ? new Link(Files.readSymbolicLink(path))
        : new Shared(path, isWritable);
  }

  /** Returns the entries of a folder; empty if it is missing or closed to this user. */
  private static List<Path> list(Path folder) throws IOException {
    if (!Files.isDirectory(folder) || !Files.isReadable(folder) || !Files.isExecutable(folder)) {
      return List.of();
    }
    try (Stream<Path> contents = Files.list(folder)) {
      return contents.limit(MAX_ENTRIES + 1).toList();
    }
  }

  /** Returns a path without symbolic links, although its end may not exist. */
  private static Path resolved(String name) throws IOException {
    Path path = Path.of(name).normalize();
    return Files.exists(path)
        ? path.toRealPath()
        : resolved(path.getParent().toString()).resolve(path.getFileName());
  }
}
