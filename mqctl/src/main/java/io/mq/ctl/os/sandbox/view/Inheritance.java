package io.mq.ctl.os.sandbox.view;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * What processes have changed in one view, for other views to begin with. That view must stay open.
 *
 * <p>No path here lies below a link or above a writable place, so none leads to a real file.
 */
public final class Inheritance {
  public static final Inheritance NONE = new Inheritance(Path.of("/"), List.of());

  /** Each new view gets a copy, so more would leave no time for the test. */
  private static final long MAX_BYTES = 256L << 20;

  private static final int MAX_ENTRIES = 20_000;

  private final Path source;
  private final List<Path> tops;

  private Inheritance(Path source, List<Path> tops) {
    this.source = source;
    this.tops = tops;
  }

  /** Returns the changes below the root of a view; empty if they are too large or unreadable. */
  static Optional<Inheritance> of(Path root, SortedSet<Path> changed, ViewSpec spec)
      throws IOException {
    Set<Path> tops = new LinkedHashSet<>();
    List<Path> entries = new ArrayList<>();
    for (Path path : changed) {
      boolean holdsOther =
          Stream.concat(spec.own().stream(), spec.writable().stream())
              .anyMatch(it -> it.startsWith(path) || path.startsWith(it));
      if (!holdsOther
          && above(path).noneMatch(tops::contains)
          && tops.add(path)
          && Files.exists(in(root, path), NOFOLLOW_LINKS)) {
        try (Stream<Path> all = Files.walk(in(root, path))) {
          all.limit(MAX_ENTRIES + 1L - entries.size()).forEach(entries::add);
        } catch (UncheckedIOException e) {
          return Optional.empty();
        }
      }
    }
    long bytes =
        entries.stream()
            .filter(it -> Files.isRegularFile(it, NOFOLLOW_LINKS))
            .mapToLong(it -> it.toFile().length())
            .sum();
    return Optional.of(new Inheritance(root, List.copyOf(tops)))
        .filter(_ -> entries.size() <= MAX_ENTRIES && bytes <= MAX_BYTES);
  }

  private static Stream<Path> above(Path path) {
    return Stream.iterate(path.getParent(), Objects::nonNull, Path::getParent);
  }

  private static Path in(Path root, Path path) {
    return root.resolve(path.getRoot().relativize(path));
  }

  /** Makes the changes below the root of a view in which no process has run. */
  void passTo(Path root) throws IOException {
    for (Path path : tops) {
      if (!above(path).allMatch(it -> Files.isDirectory(in(root, it), NOFOLLOW_LINKS))) {
        throw new IOException("the way to " + path + " has changed during the test");
      }
      Layers.delete(in(root, path));
      copy(in(source, path), in(root, path));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    if (!Files.exists(from, NOFOLLOW_LINKS)) {
      return;
    }
    Files.copy(from, to, COPY_ATTRIBUTES, NOFOLLOW_LINKS);
    if (Files.isDirectory(from, NOFOLLOW_LINKS)) {
      Files.setAttribute(to, "unix:mode", Layers.OWNER_ALL);
      for (Path entry : Layers.list(from)) {
        copy(entry, to.resolve(entry.getFileName()));
      }
      Files.setPosixFilePermissions(to, Files.getPosixFilePermissions(from));
    }
  }
}
