package io.mq.ctl.crash.plan;

import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.stream.Stream;

/** The files that {@code --ignore} leaves out of the rule. */
public final class Ignored {

  private final List<String> globs;
  private final List<PathMatcher> matchers;
  private final Path base;
  private final List<Path> starts;

  /**
   * Takes patterns for names, or for paths from a tested folder or the current one.
   *
   * @throws java.util.regex.PatternSyntaxException if one is malformed
   */
  public Ignored(List<String> globs, Places places) {
    this.globs = List.copyOf(globs);
    matchers =
        globs.stream()
            .map(glob -> glob.replaceAll("^[.]/|/$", ""))
            .flatMap(glob -> Stream.of(glob, glob.replace("**/", "")))
            .map(glob -> FileSystems.getDefault().getPathMatcher("glob:" + glob))
            .toList();
    base = places.roots().base();
    starts =
        Stream.concat(Stream.of(base, Path.of("").toAbsolutePath()), places.data().stream())
            .toList();
  }

  public List<String> globs() {
    return globs;
  }

  /** Returns true if a path of a state matches, or a folder above it does. */
  public boolean has(String path) {
    return !matchers.isEmpty()
        && Stream.iterate(base.resolve(path), it -> !it.equals(base), Path::getParent)
            .flatMap(it ->
                Stream.concat(
                    Stream.of(it, it.getFileName()),
                    starts.stream().map(start -> start.relativize(it))))
            .anyMatch(form -> matchers.stream().anyMatch(matcher -> matcher.matches(form)));
  }
}
