package io.mq.ctl.crash.plan;

import java.nio.file.Path;
import java.util.List;

/**
 * The places that the user has named, as real paths.
 *
 * @param data the folders to test, as they were given
 * @param writable where writes reach the real files, except in those folders
 */
public record Places(List<Path> data, List<Path> writable) {

  public Places {
    data = List.copyOf(data);
    writable = outermost(writable);
  }

  /** Returns the tested folders. One that lies in another is part of that. */
  public Roots roots() {
    return Roots.of(outermost(data));
  }

  /** Names the tested folders in a sentence. */
  public String text() {
    return String.join(" and ", outermost(data).stream().map(Path::toString).toList());
  }

  private static List<Path> outermost(List<Path> paths) {
    return paths.stream()
        .distinct()
        .filter(path -> paths.stream().noneMatch(o -> path.startsWith(o) && !path.equals(o)))
        .toList();
  }
}
