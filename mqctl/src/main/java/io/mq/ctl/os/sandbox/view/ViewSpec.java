package io.mq.ctl.os.sandbox.view;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.os.linux.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a view is to show. All paths are real paths of this machine.
 *
 * @param own folders that are empty, and that the caller fills. Each lies on the same mount as its
 *     parent, so that a rename into it works
 * @param aliases folders in whose place a folder below one of {@code own} appears
 * @param writable where changes reach this machine
 * @param ways folders that are likely to change. Without root, an overlay cannot copy a folder of
 *     another user, which it must do before anything below can change; so these exist beforehand
 * @param copies files and folders that are copied beforehand, because an overlay cannot change or
 *     rename them
 * @param opened folders that get no overlay but one for each entry. Those that adjoin share a mount
 */
public record ViewSpec(
    List<Path> own,
    Map<Path, Path> aliases,
    List<Path> writable,
    Set<Path> ways,
    Set<Path> copies,
    Set<Path> opened) {

  /** Returns a copy in which these folders of {@code own} are aliases instead. */
  public ViewSpec withAliases(Map<Path, Path> sources) {
    List<Path> rest = own.stream().filter(folder -> !sources.containsKey(folder)).toList();
    return new ViewSpec(rest, sources, writable, ways, copies, opened);
  }

  /**
   * Returns a copy in which a call can work that has failed because of the view. It is equal to
   * this one if there is no remedy.
   *
   * @param names those of the call
   * @param crossesMounts whether they lie on one mount of this machine, but on two of the view
   */
  public ViewSpec allowing(List<Path> names, boolean crossesMounts, MountTable mounts)
      throws IOException {
    if (names.stream().anyMatch(name -> isIn(writable, name) && !isIn(own, name))) {
      return this;
    }
    Set<Path> moreWays = new HashSet<>(ways);
    Set<Path> moreCopies = new HashSet<>(copies);
    Set<Path> moreOpened = new HashSet<>(opened);
    for (Path name : names) {
      Path folder = name.getParent();
      while (isIn(own, folder) || !Files.isDirectory(folder, NOFOLLOW_LINKS)) {
        folder = folder.getParent();
      }
      moreWays.add(folder);
      if (canCopy(name, mounts)) {
        moreCopies.add(name);
      }
      Path top = mounts.holding(folder).point();
      for (;
          crossesMounts && folder != null && folder.startsWith(top);
          folder = folder.getParent()) {
        moreOpened.add(folder);
      }
    }
    return new ViewSpec(own, aliases, writable, moreWays, moreCopies, moreOpened);
  }

  private boolean canCopy(Path name, MountTable mounts) throws IOException {
    return Files.exists(name, NOFOLLOW_LINKS)
        && !isIn(own, name)
        && own.stream().noneMatch(folder -> folder.startsWith(name))
        && !mounts.hasMountBelow(name)
        && Layers.canCopy(name);
  }

  static boolean isIn(Iterable<Path> folders, Path path) {
    for (Path folder : folders) {
      if (path.startsWith(folder)) {
        return true;
      }
    }
    return false;
  }
}
