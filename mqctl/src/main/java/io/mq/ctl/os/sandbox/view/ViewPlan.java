package io.mq.ctl.os.sandbox.view;

import static io.mq.ctl.os.sandbox.view.ViewSpec.isIn;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.os.linux.MountTable;
import io.mq.ctl.os.linux.MountTable.Mount;
import io.mq.ctl.os.linux.RawPaths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides what lies where in a view. It reads this machine's folders, and changes nothing.
 *
 * <p>Root gets one overlay for each mount, so the view has the mounts of the machine. Other users
 * get no overlay on a folder with a mount below it, such as {@code /}, but one on each of its
 * folders.
 */
final class ViewPlan {

  /** What a path and all below it are, unless a longer path has an entry of its own. */
  enum Kind {
    OVERLAY,
    /** A new folder with an entry for each of the original. */
    OPENED,
    READ_ONLY,
    /** A Unix socket that must not be reached. */
    HIDDEN,
    WRITABLE,
    OWN,
    ALIAS,
    COPY
  }

  /** Each entry of an opened folder takes a mount, and Linux allows 100,000. */
  private static final int MAX_ENTRIES = 10_000;

  private static final int MAX_SOCKETS = 1_000;
  private static final int S_IFMT = 0170000;
  private static final int S_IFSOCK = 0140000;

  /** A larger file in an opened folder is read-only until it is one of the copies. */
  private static final long SMALL_BYTES = 256 << 10;

  private static final List<Path> KERNEL = List.of(Path.of("/proc"), Path.of("/sys"));

  /** Devices can be written to on a read-only mount, but not opened through an overlay. */
  private static final Path DEVICES = Path.of("/dev");

  /** Other mounts may be slow or many, and get an overlay only if they hold one of the ways. */
  private static final Set<String> LOCAL =
      Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "f2fs", "zfs", "bcachefs", "tmpfs");

  final ViewSpec spec;
  final MountTable mounts;
  final Set<Path> ways = new HashSet<>();

  /** Each folder comes before its contents. */
  final SortedMap<Path, Kind> entries = new TreeMap<>();

  private final boolean isPrivileged;

  ViewPlan(ViewSpec spec, MountTable mounts, boolean isPrivileged, NetworkAccess network)
      throws IOException {
    this.spec = spec;
    this.mounts = mounts;
    this.isPrivileged = isPrivileged;
    ways.addAll(spec.ways());
    spec.own().stream().filter(own -> !mounts.isPoint(own)).forEach(o -> ways.add(o.getParent()));
    for (Mount mount : mounts.visible()) {
      add(mount);
    }
    spec.copies().stream().sorted().toList().reversed().forEach(path -> replace(path, Kind.COPY));
    switch (network) {
      case MACHINE -> keepSockets();
      case OWN_LOOPBACK -> hideSockets();
    }
    KERNEL.stream().filter(Files::isDirectory).forEach(path -> replace(path, Kind.WRITABLE));
    spec.writable().forEach(path -> replace(path, Kind.WRITABLE));
    spec.own().forEach(path -> replace(path, Kind.OWN));
    spec.aliases().keySet().forEach(path -> replace(path, Kind.ALIAS));
  }

  /** An overlay would cut them off. */
  private void keepSockets() throws IOException {
    for (Path socket : sockets()) {
      if (liesIn(socket, Kind.OVERLAY)) {
        entries.putIfAbsent(socket, Kind.READ_ONLY);
      }
    }
  }

  /**
   * A read-only mount would let connections through. A socket that is mounted into a container is
   * not in the table of this network, but has an entry.
   */
  private void hideSockets() throws IOException {
    entries.replaceAll(
        (path, kind) -> kind == Kind.READ_ONLY && isSocket(path) ? Kind.HIDDEN : kind);
    for (Path socket : sockets()) {
      if (liesIn(socket, Kind.READ_ONLY)) {
        entries.put(socket, Kind.HIDDEN);
      }
    }
  }

  private boolean liesIn(Path path, Kind kind) {
    return holder(path).map(entries::get).equals(Optional.of(kind));
  }

  private static boolean isSocket(Path path) {
    try {
      return ((int) Files.getAttribute(path, "unix:mode", NOFOLLOW_LINKS) & S_IFMT) == S_IFSOCK;
    } catch (IOException e) {
      return false; // It is gone, or closed to this user.
    }
  }

  /** Returns the nearest folder above a path that has an entry. */
  Optional<Path> holder(Path path) {
    return Optional.ofNullable(path.getParent())
        .flatMap(parent -> entries.containsKey(parent) ? Optional.of(parent) : holder(parent));
  }

  private void replace(Path path, Kind kind) {
    entries.keySet().removeIf(other -> other.startsWith(path));
    entries.put(path, kind);
  }

  private void add(Mount mount) throws IOException {
    Path point = mount.point();
    boolean isOnWay = ways.stream().anyMatch(way -> mounts.holding(way).equals(mount));
    boolean mayChange =
        !mount.isReadOnly()
            && (isOnWay || LOCAL.contains(mount.type()))
            && !point.equals(DEVICES)
            && !isIn(KERNEL, point);
    if (mayChange && Files.isDirectory(point)) {
      cover(point);
    } else {
      entries.put(point, Kind.READ_ONLY);
    }
  }

  private void cover(Path folder) throws IOException {
    if (isIn(spec.own(), folder) || isIn(spec.writable(), folder)) {
      entries.put(folder, Kind.READ_ONLY);
      return;
    }
    boolean mustOpen = spec.opened().contains(folder);
    if (!mustOpen && (isPrivileged || !mounts.hasMountBelow(folder))) {
      entries.put(folder, isPrivileged || mayChange(folder) ? Kind.OVERLAY : Kind.READ_ONLY);
      return;
    }
    Optional<List<Path>> contents = list(folder);
    boolean isOpened = contents.isPresent() && (mustOpen || Files.isWritable(folder));
    entries.put(folder, isOpened ? Kind.OPENED : Kind.READ_ONLY);
    for (Path entry : contents.orElseGet(() -> firstStepsFrom(folder))) {
      if (mounts.isPoint(entry)) {
        entries.put(entry, Kind.READ_ONLY);
      } else if (Files.isDirectory(entry, NOFOLLOW_LINKS)) {
        cover(entry);
      } else if (isOpened) {
        entries.put(entry, isSmall(entry) ? Kind.COPY : Kind.READ_ONLY);
      }
    }
  }

  private static boolean isSmall(Path file) {
    return Files.isSymbolicLink(file)
        || (Files.isRegularFile(file)
            && Files.isReadable(file)
            && Files.isWritable(file)
            && file.toFile().length() <= SMALL_BYTES);
  }

  /** An overlay on {@code /usr} would let an ordinary user change nothing, and cost time. */
  private boolean mayChange(Path folder) throws IOException {
    return ways.stream().anyMatch(way -> way.startsWith(folder))
        || Files.isWritable(folder)
        || list(folder).orElse(List.of()).stream()
            .anyMatch(entry -> !Files.isSymbolicLink(entry) && Files.isWritable(entry));
  }

  private List<Path> firstStepsFrom(Path folder) {
    return ways.stream()
        .filter(way -> way.startsWith(folder) && !way.equals(folder))
        .map(way -> folder.resolve(way.getName(folder.getNameCount())))
        .distinct()
        .toList();
  }

  /** Returns the entries of a folder; empty if it is closed to this user, or has too many. */
  private static Optional<List<Path>> list(Path folder) throws IOException {
    if (!Files.isReadable(folder) || !Files.isExecutable(folder)) {
      return Optional.empty();
    }
    try (Stream<Path> contents = Files.list(folder)) {
      return Optional.of(contents.limit(MAX_ENTRIES + 1).toList())
          .filter(all -> all.size() <= MAX_ENTRIES);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Returns the Unix sockets of this machine's servers. */
  private static List<Path> sockets() throws IOException {
    List<Path> sockets = new ArrayList<>();
    Path table = Path.of("/proc/self/net/unix");
    try (Stream<String> lines = Files.lines(table, StandardCharsets.ISO_8859_1)) {
      for (String name :
          lines
              .filter(line -> line.contains(" /"))
              .map(line -> line.substring(line.indexOf(" /") + 1))
              .distinct()
              .limit(MAX_SOCKETS)
              .toList()) {
        Path path = RawPaths.absolute(name.getBytes(StandardCharsets.ISO_8859_1));
        try {
          if (Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
            sockets.add(path.toRealPath());
          }
        } catch (IOException e) {
          // It is gone, lies in another namespace, or is closed to this user.
        }
      }
    }
    return sockets;
  }
}
