package io.mq.ctl.os.sandbox.view;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.linux.MountCalls;
import io.mq.ctl.os.sandbox.view.MountStep.Action;
import io.mq.ctl.os.sandbox.view.ViewPlan.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Prepares the folders that take the changes of one view, and lists its mounts. */
final class Layers {

  private static final long MAX_COPIED_BYTES = 1L << 30;
  private static final int MAX_COPIED_ENTRIES = 50_000;
  static final int OWNER_ALL = 0700;
  private static final int PERMISSIONS = 07777;
  private static final String ATTRIBUTES = "unix:uid,gid,mode,lastModifiedTime";

  private final ViewPlan plan;
  private final OverlayMode mode;
  private final Path folder;
  private final Path served;
  private final List<MountStep> steps = new ArrayList<>();

  /** For each writable mount of the view's own, the folder that stores its files. */
  private final Map<Path, Path> uppers = new HashMap<>();

  /** The folders that stand for one of this machine, and that one. */
  private final SortedMap<Path, Path> originals = new TreeMap<>();

  /**
   * Creates a folder with the layers.
   *
   * @param served the same folder, as the server finds it
   * @param kept for own folders, one of an earlier view that can be taken over
   */
  Layers(ViewPlan plan, OverlayMode mode, Path folder, Path served, Map<Path, Path> kept)
      throws IOException {
    this.plan = plan;
    this.mode = mode;
    this.folder = Files.createDirectory(folder);
    this.served = served;
    for (Map.Entry<Path, Kind> entry : plan.entries.entrySet()) {
      add(entry.getKey(), entry.getValue(), kept);
    }
    for (Path way : plan.ways) {
      if (!plan.entries.containsKey(way) && kindAbove(way) == Kind.OVERLAY) {
        createWay(way);
      }
    }
    for (Map.Entry<Path, Path> alias : plan.spec.aliases().entrySet()) {
      Files.createDirectories(stored(alias.getValue()));
      steps.add(new MountStep(Action.ALIAS, alias.getValue(), alias.getKey(), 0));
    }
    for (Map.Entry<Path, Path> original : originals.reversed().entrySet()) {
      imitate(original.getValue(), original.getKey());
    }
  }

  List<MountStep> steps() {
    return steps;
  }

  /** Starts to look out for changes. */
  Changes changes() throws IOException {
    return new Changes(uppers, plan.spec.own(), mode);
  }

  boolean holdsMount(Path path) {
    return steps.stream().anyMatch(step -> step.target().startsWith(path));
  }

  private Kind kindAbove(Path path) {
    return plan.holder(path).map(plan.entries::get).orElse(null);
  }

  private void add(Path path, Kind kind, Map<Path, Path> kept) throws IOException {
    Kind above = kindAbove(path);
    boolean isPoint = plan.mounts.isPoint(path);
    boolean canBeStored = above == Kind.OVERLAY || above == Kind.OPENED;
    switch (kind) {
      case OPENED -> {
        boolean adjoins = above == Kind.OPENED && !isPoint;
        originals.put(Files.createDirectory(adjoins ? stored(path) : addLayer(path)), path);
      }
      case OWN -> {
        boolean adjoins = canBeStored && !isPoint;
        if (adjoins) {
          createWay(path.getParent());
        }
        Path own = adjoins ? stored(path) : addLayer(path);
        if (!kept.containsKey(path) || !takeOver(kept.get(path), own)) {
          Files.createDirectory(own);
        }
        hideOriginal(own, path);
      }
      case COPY -> {
        if (canBeStored) {
          createWay(path.getParent());
          copy(path, stored(path));
          hideOriginal(stored(path), path);
        }
      }
      case OVERLAY -> addOverlay(path);
      case READ_ONLY -> {
        if (above != Kind.READ_ONLY) {
          addStep(Action.READ_ONLY, path, path, 0);
        }
      }
      case HIDDEN -> addStep(Action.HIDDEN, path, path, 0);
      case WRITABLE -> addStep(Action.WRITABLE, path, path, 0);
      case ALIAS -> createMountPoint(path);
    }
  }

  private void addStep(Action action, Path source, Path path, long flags) throws IOException {
    if (createMountPoint(path)) {
      steps.add(new MountStep(action, source, path, flags));
    }
  }

  /** Returns false if the path has been deleted since the plan was made. */
  private boolean createMountPoint(Path path) throws IOException {
    if (!Files.exists(path, NOFOLLOW_LINKS)) {
      return false;
    }
    if (kindAbove(path) == Kind.OPENED) {
      var _ =
          Files.isDirectory(path)
              ? Files.createDirectory(stored(path))
              : Files.createFile(stored(path));
    }
    return true;
  }

  /** Mounts a plain folder at a path, and returns it. The caller creates it. */
  private Path addLayer(Path path) throws IOException {
    String name = Integer.toString(uppers.size());
    addStep(Action.WRITABLE, served.resolve(name), path, 0);
    uppers.put(path, folder.resolve(name));
    return folder.resolve(name);
  }

  private void addOverlay(Path path) throws IOException {
    String name = Integer.toString(uppers.size());
    List<String> options = plan.mounts.holding(path).options();
    long flags =
        (options.contains("nosuid") ? MountCalls.MS_NOSUID : 0)
            | (options.contains("nodev") ? MountCalls.MS_NODEV : 0)
            | (options.contains("noexec") ? MountCalls.MS_NOEXEC : 0);
    boolean holdsOwn =
        plan.spec.own().stream().anyMatch(own -> plan.holder(own).equals(Optional.of(path)));
    addStep(
        holdsOwn ? Action.OVERLAY : Action.OVERLAY_OR_READ_ONLY, served.resolve(name), path, flags);
    Path layer = Files.createDirectory(folder.resolve(name));
    Files.createDirectory(layer.resolve(MountStep.WORK));
    uppers.put(path, Files.createDirectory(layer.resolve(MountStep.UPPER)));
    originals.put(uppers.get(path), path);
  }

  /** Returns where the entry of a path lies in the nearest layer above it. */
  private Path stored(Path path) {
    Path parent = path.getParent();
    return (uppers.containsKey(parent) ? uppers.get(parent) : stored(parent))
        .resolve(path.getFileName());
  }

  private void createWay(Path path) throws IOException {
    if (!uppers.containsKey(path) && !originals.containsKey(stored(path))) {
      createWay(path.getParent());
      originals.put(Files.createDirectory(stored(path)), path);
    }
  }

  private void hideOriginal(Path copy, Path path) throws IOException {
    if (Files.isDirectory(copy, NOFOLLOW_LINKS) && !mode.makeOpaque(copy)) {
      throw new IOException("Linux refuses to hide " + path + " in an overlay");
    }
  }

  /** The way to the folder is free of links, and no process is left that could add one. */
  private static boolean takeOver(Path earlier, Path own) {
    try {
      for (Path each : List.of(earlier.getParent(), earlier)) {
        Files.setAttribute(each, "unix:mode", OWNER_ALL);
      }
      Files.move(earlier, own, ATOMIC_MOVE);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns true if a file or folder is readable, and small enough to be copied for each view. */
  static boolean canCopy(Path path) throws IOException {
    try (Stream<Path> walk = Files.walk(path)) {
      List<Path> all = walk.limit(MAX_COPIED_ENTRIES + 1).toList();
      List<Path> files = all.stream().filter(f -> Files.isRegularFile(f, NOFOLLOW_LINKS)).toList();
      return all.size() <= MAX_COPIED_ENTRIES
          && files.stream().allMatch(Files::isReadable)
          && files.stream().mapToLong(file -> file.toFile().length()).sum() <= MAX_COPIED_BYTES;
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  private void copy(Path path, Path copy) throws IOException {
    if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
      originals.put(Files.createDirectory(copy), path);
      for (Path entry : list(path)) {
        copy(entry, copy.resolve(entry.getFileName()));
      }
    } else if (Files.isRegularFile(path) || Files.isSymbolicLink(path)) {
      try {
        Files.copy(path, copy, COPY_ATTRIBUTES, NOFOLLOW_LINKS);
      } catch (NoSuchFileException e) {
        return; // It has been deleted since the plan was made.
      }
      if (!Files.isSymbolicLink(copy)) {
        originals.put(copy, path);
      }
    }
  }

  /** Without root, the copy belongs to this user, who gets no more rights than to the original. */
  private void imitate(Path original, Path copy) throws IOException {
    Map<String, Object> real;
    try {
      real = Files.readAttributes(original, ATTRIBUTES);
    } catch (NoSuchFileException e) {
      return;
    }
    int permissions = (Integer) real.get("mode") & PERMISSIONS;
    if (mode == OverlayMode.PRIVILEGED) {
      Files.setAttribute(copy, "unix:uid", real.get("uid"));
      Files.setAttribute(copy, "unix:gid", real.get("gid"));
    } else if (!real.get("uid").equals(Linux.call("geteuid"))) {
      int rights =
          4 | (Files.isWritable(original) ? 2 : 0) | (Files.isExecutable(original) ? 1 : 0);
      permissions = (permissions & ~OWNER_ALL) | rights << 6;
    }
    Files.setAttribute(copy, "lastModifiedTime", real.get("lastModifiedTime"));
    Files.setAttribute(copy, "unix:mode", permissions);
  }

  static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  /** Deletes the layers. What it cannot delete goes with the folder of all views. */
  void delete() {
    try {
      delete(folder);
    } catch (IOException e) {
      // No view uses them again.
    }
  }

  static void delete(Path path) throws IOException {
    if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
      Files.setAttribute(path, "unix:mode", OWNER_ALL);
      for (Path entry : list(path)) {
        delete(entry);
      }
    }
    Files.deleteIfExists(path);
  }
}
