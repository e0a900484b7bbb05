package io.mq.ctl.os.sandbox;

import io.mq.ctl.support.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
  record Shared(Path source, Writes writes) implements Entry {}

  /** Where the changes to something {@link Shared} go. */
  enum Writes {
    NOWHERE,
    /** To the machine's own files, through an overlay; nowhere if Linux refuses that. */
    TO_OWN_FILES,
    THROUGH
  }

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

  /** No overlay can lie on these. Devices can be written to on a read-only mount, too. */
  private static final Map<String, Writes> KERNEL_OF_NODE =
      Map.of("/dev", Writes.NOWHERE, "/proc", Writes.THROUGH, "/sys", Writes.THROUGH);

  private static final List<String> OPENED = List.of("/opt", "/srv", "/var", "/var/lib");
  private static final List<String> EMPTY = List.of("/tmp", "/var/tmp");
  private static final List<String> IN_MEMORY = List.of("/run", "/dev/shm");

  /** Programs expect the folders that their packages have created there, but none of the files. */
  private static final List<String> ONLY_FOLDERS =
      List.of("/run", "/var/cache", "/var/log", "/var/spool");

  /** Sorted so that a folder comes before what is in it. */
  private final SortedMap<Path, Entry> entries = new TreeMap<>();

  /** Where the changes to the user's files go. */
  private final Writes writes;

  private Layout(boolean isNode) {
    writes = isNode ? Writes.TO_OWN_FILES : Writes.THROUGH;
  }

  /**
   * Returns the entries of a machine, each folder before its contents.
   *
   * @param identity the files of this machine that appear in {@code /etc}, such as {@code hosts}
   */
  static SortedMap<Path, Entry> of(MachineSpec spec, List<Path> identity) throws IOException {
    Layout layout = new Layout(spec.isNode());
    layout.addSystem();
    for (String folder : spec.empty()) {
      layout.put(resolved(folder), new Own());
    }
    for (String folder : spec.writable().stream().sorted().toList()) {
      layout.share(Path.of(folder), layout.writes);
    }
    for (String file : spec.visible().stream().sorted().toList()) {
      layout.share(Path.of(file), Writes.NOWHERE);
    }
    Optional<Path> home = spec.home().map(Path::of).filter(Files::isDirectory);
    if (home.isPresent() && list(home.get()).size() <= MAX_ENTRIES) {
      layout.openHome(home.get().toRealPath());
    }
    for (String path : Stream.concat(spec.run().stream(), spec.named().stream()).toList()) {
      layout.writeThrough(resolved(path));
    }
    for (Path file : identity) {
      layout.put(resolved("/etc/" + file.getFileName()), new Shared(file, Writes.NOWHERE));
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
      layout.put(resolved(data.path()), new Shared(Path.of(data.source()), Writes.THROUGH));
    }
    return layout.entries;
  }

  private void addSystem() throws IOException {
    entries.put(ROOT, new Own());
    for (Path entry : list(ROOT)) {
      Writes usual = READ_ONLY.contains(entry.toString()) ? Writes.NOWHERE : writes;
      entries.put(
          entry,
          copyOf(
              entry,
              writes == Writes.THROUGH
                  ? usual
                  : KERNEL_OF_NODE.getOrDefault(entry.toString(), usual)));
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
          entries.putIfAbsent(entry, copyOf(entry, Writes.NOWHERE));
        } else if (Files.isDirectory(entry)) {
          entries.putIfAbsent(entry, new Own());
        }
      }
    }
  }

  /** Shows a path of this machine, unless it is shown already or is one of the private folders. */
  private void share(Path path, Writes wanted) throws IOException {
    Path nearest = nearest(path);
    boolean isNeeded =
        switch (entries.get(nearest)) {
          // A folder that needs an overlay gets an entry in case that of its parent fails.
          case Shared shared ->
              wanted != Writes.NOWHERE
                  && shared.writes() != Writes.THROUGH
                  && path.getNameCount() > 1;
          case Own _, Memory _ -> !nearest.equals(path) || path.getNameCount() > 2;
          case Link _, Text _ -> false;
        };
    if (isNeeded && Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      entries.put(path, copyOf(path, wanted));
    }
  }

  private void writeThrough(Path path) throws IOException {
    if (path.equals(ROOT)) {
      throw new IOException("writable cannot name /; name the folders in which nodes must write");
    }
    boolean isDone =
        entries.get(nearest(path)) instanceof Shared shared && shared.writes() == Writes.THROUGH;
    if (!isDone && Files.exists(path)) {
      replace(path, new Shared(path, Writes.THROUGH));
    }
  }

  /**
   * Its entries get overlays. {@code /home} then gets none, because Linux logs a warning if the
   * changes of one overlay lie among those of another.
   */
  private void openHome(Path home) throws IOException {
    open(home);
    if (home.getNameCount() > 1
        && entries.get(ROOT.resolve(home.getName(0))) instanceof Shared top) {
      entries.put(top.source(), new Shared(top.source(), Writes.NOWHERE));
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
      entries.putIfAbsent(entry, copyOf(entry, shared.writes()));
    }
  }

  /** Returns the path itself, or the nearest folder above it, that has an entry. */
  private Path nearest(Path path) {
    return entries.containsKey(path) ? path : nearest(path.getParent());
  }

  private static Entry copyOf(Path path, Writes writes) throws IOException {
    return Files.isSymbolicLink(path)
        ? new Link(Files.readSymbolicLink(path))
        : new Shared(path, writes);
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
    return LocalFiles.resolved(Path.of(name).normalize());
  }
}
