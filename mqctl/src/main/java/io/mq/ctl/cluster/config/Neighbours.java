package io.mq.ctl.cluster.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files that a configuration may include, which must be copied along with it. */
final class Neighbours {

  private static final long MAX_BYTES = 256L << 20;
  private static final int MAX_FILES = 20_000;
  private static final int MAX_NEIGHBOURS = 500;
  private static final int MAX_TEXT_BYTES = 256 << 10;

  private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*(#|;|//).*");
  private static final Pattern QUOTED = Pattern.compile("\"[^\"\\n]+\"|'[^'\\n]+'");
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_./*@+-]+");

  private final Path project;
  private final Predicate<Path> isWanted;
  private final Set<Path> found = new LinkedHashSet<>();
  private long bytes;
  private int files;

  private Neighbours(Path project, Predicate<Path> isWanted) {
    this.project = project;
    this.isWanted = isWanted;
  }

  /** Returns the files and folders that a file names, and those that these name in turn. */
  static Set<Path> namedBy(Path file, Path project, Predicate<Path> isWanted) throws IOException {
    Neighbours search = new Neighbours(project, isWanted.and(other -> !other.equals(file)));
    search.follow(file);
    return search.found;
  }

  /**
   * Returns all that lies beside a file. In the project's own folder, only files of its type do.
   */
  static Set<Path> beside(Path file, Path project, Predicate<Path> isWanted) throws IOException {
    Neighbours search = new Neighbours(project, isWanted.and(other -> !other.equals(file)));
    String name = file.getFileName().toString();
    String type = name.substring(Math.max(0, name.lastIndexOf('.')));
    boolean isApart = !project.startsWith(file.getParent());
    for (Path other : list(file.getParent())) {
      String otherName = other.getFileName().toString();
      if (isApart || otherName.endsWith(type) || otherName.startsWith(name)) {
        var _ = search.add(other);
      }
    }
    return search.found;
  }

  private void follow(Path file) throws IOException {
    String text;
    try (InputStream in = Files.newInputStream(file)) {
      text = new String(in.readNBytes(MAX_TEXT_BYTES), StandardCharsets.UTF_8);
    }
    if (text.contains("\0")) {
      return;
    }
    String settings = COMMENT.matcher(text).replaceAll("");
    Stream<String> quoted =
        QUOTED.matcher(settings).results().map(MatchResult::group).map(Neighbours::unquoted);
    Stream<String> words = WORD.matcher(settings).results().map(MatchResult::group);
    for (String word : Stream.concat(quoted, words).distinct().toList()) {
      for (Path other : meanings(file.getParent(), word)) {
        if (add(other) && Files.isRegularFile(other)) {
          follow(other);
        }
      }
    }
  }

  private static String unquoted(String text) {
    return text.substring(1, text.length() - 1);
  }

  /** Returns what a word stands for in a folder. It may be a pattern such as conf.d/*.ini. */
  private static List<Path> meanings(Path folder, String word) throws IOException {
    Path path;
    try {
      path = folder.resolve(word).normalize();
    } catch (InvalidPathException e) {
      return List.of();
    }
    if (word.startsWith("/") || word.matches("[*./]*") || path.getParent() == null) {
      return List.of();
    } else if (!word.contains("*")) {
      return List.of(path);
    }
    String pattern = Pattern.quote(path.getFileName().toString()).replace("*", "\\E.*\\Q");
    return list(path.getParent()).stream()
        .filter(other -> other.getFileName().toString().matches(pattern))
        .toList();
  }

  private static List<Path> list(Path folder) throws IOException {
    if (!Files.isDirectory(folder) || !Files.isReadable(folder)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.limit(MAX_FILES).sorted().toList();
    }
  }

  /** Returns true if a path is new, and fits into what is left of the limits. */
  private boolean add(Path path) throws IOException {
    if (!Files.isReadable(path)
        || found.contains(path)
        || found.size() >= MAX_NEIGHBOURS
        || project.startsWith(path)
        || !isWanted.test(path)) {
      return false;
    }
    Optional<FileTree> tree =
        FileTree.of(path, List.of(), MAX_BYTES - bytes, MAX_FILES - files)
            .filter(each -> !each.entries().isEmpty());
    if (tree.isEmpty()) {
      return false;
    }
    bytes += tree.get().bytes();
    files += tree.get().entries().size();
    return found.add(path);
  }
}
