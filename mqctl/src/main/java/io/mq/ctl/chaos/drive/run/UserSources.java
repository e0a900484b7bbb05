package io.mq.ctl.chaos.drive.run;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells whether a file such as {@code org/shop/Cart.java} is in the user's folder. A frame of the
 * JVM has no path, so nothing else sets the user's code apart from a library.
 */
public final class UserSources implements Predicate<String> {
  /** The folders nearest to the root are searched, up to so many. */
  private static final int MAX_FOLDERS = 2_000;

  private static final Set<String> SKIPPED = Set.of("node_modules", "runs", "target", "build");

  /** A flood of exceptions asks about the same few files again and again. */
  private static final int MAX_KNOWN = 10_000;

  private final Map<String, Boolean> known = new HashMap<>();
  private final Path root;
  private final List<File> folders = new ArrayList<>();

  public UserSources(Path root) {
    this.root = root;
  }

  @Override
  public boolean test(String source) {
    if (known.size() == MAX_KNOWN) {
      known.clear();
    }
    return known.computeIfAbsent(source, this::exists);
  }

  private boolean exists(String source) {
    if (folders.isEmpty()) {
      folders.add(root.toAbsolutePath().toFile());
      for (int i = 0; i < folders.size(); i++) {
        File[] below =
            folders
                .get(i)
                .listFiles(
                    it -> it.isDirectory() && !it.isHidden() && !SKIPPED.contains(it.getName()));
        Stream.ofNullable(below)
            .flatMap(Stream::of)
            .limit(MAX_FOLDERS - folders.size())
            .forEach(folders::add);
      }
    }
    return folders.stream().anyMatch(folder -> new File(folder, source).isFile());
  }
}
