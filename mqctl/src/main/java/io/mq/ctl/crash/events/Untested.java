package io.mq.ctl.crash.events;

import io.mq.ctl.support.Excerpt;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Files outside the tested folders that a run has changed.
 *
 * @param files the first of them; caches and other hidden files come last
 */
public record Untested(List<Path> files, int count) {

  public static final Untested NONE = new Untested(List.of(), 0);

  private static final int MAX_KEPT = 1_000;

  public static Untested of(Collection<Path> changed) {
    // Every JVM makes this folder, and leaves nothing in it.
    List<Path> all =
        changed.stream().filter(file -> !file.toString().matches("(?s).*/hsperfdata_.*")).toList();
    Comparator<Path> order =
        Comparator.comparing(file -> file.toString().matches("(?s).*/(\\.|__pycache__/).*"));
    return new Untested(
        all.stream().sorted(order.thenComparing(file -> file)).limit(MAX_KEPT).toList(),
        all.size());
  }

  public boolean isEmpty() {
    return count == 0;
  }

  public String changedBy(String who) {
    return "the %s changed %s outside the tested folders".formatted(who, text(3));
  }

  /** Tells a user whose programs pass files to each other outside the folders why they fail. */
  public String hint(String who) {
    return isEmpty()
        ? ""
        : "; %s, and later runs see that only with --data or --writable".formatted(changedBy(who));
  }

  /** Returns words such as "conf/g, /tmp/x and 3 more". */
  public String text(int limit) {
    Path here = Path.of("").toAbsolutePath();
    List<String> names =
        files.stream()
            .limit(limit)
            .map(file -> file.startsWith(here) && !file.equals(here) ? here.relativize(file) : file)
            .map(Path::toString)
            .toList();
    return Excerpt.some(names, limit, count);
  }
}
