package io.mq.ctl.crash.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The tested folders. A single one is the root of the model. Several are its only entries, each
 * named by its path from their common parent.
 *
 * @param base that folder or parent, as the command knows it
 */
public record Roots(Path base, List<Root> all) {

  /**
   * One folder.
   *
   * @param name empty if it is the only one
   * @param place where mqctl finds its files
   */
  public record Root(String name, Path place) {}

  /** Returns folders that are found at their own paths. None may lie in another. */
  public static Roots of(List<Path> folders) {
    Path common = folders.getFirst();
    for (Path folder : folders) {
      while (!folder.startsWith(common)) {
        common = common.getParent();
      }
    }
    Path base = common;
    return new Roots(
        base, folders.stream().map(each -> new Root(base.relativize(each) + "", each)).toList());
  }

  /** Returns the paths by which the command knows them. */
  public List<Path> folders() {
    return all.stream().map(root -> base.resolve(root.name())).toList();
  }

  /** Returns the same folders, found elsewhere. */
  public Roots at(UnaryOperator<Path> place) {
    return new Roots(
        base,
        all.stream()
            .map(root -> new Root(root.name(), place.apply(base.resolve(root.name()))))
            .toList());
  }

  /** Returns the same folders in a copy of the base. */
  public Roots under(Path copy) {
    return at(folder -> copy.resolve(base.relativize(folder)));
  }

  public boolean contains(Path path) {
    return folders().stream().anyMatch(path::startsWith);
  }

  /** Returns where mqctl finds a path of the model. */
  public Path resolve(String path) {
    for (Root root : all) {
      if (root.name().isEmpty()) {
        return root.place().resolve(path);
      } else if ((path + "/").startsWith(root.name() + "/")) {
        return Path.of(root.place() + path.substring(root.name().length()));
      }
    }
    throw new IllegalArgumentException(path + " lies in none of the folders");
  }
}
