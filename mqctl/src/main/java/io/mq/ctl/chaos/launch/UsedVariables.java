package io.mq.ctl.chaos.launch;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the environment variables that a run depends on: those that are set, and that its commands
 * mention, or the programs that the commands name, or the modules beside those programs.
 */
final class UsedVariables {

  private static final int MAX_FILES = 200;
  private static final long MAX_FILE_BYTES = 32 << 20;

  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final Pattern PATH = Pattern.compile("/[^\\s\"';|&<>()]+");

  /** These describe the user's session, and would be wrong in another one. */
  private static final Pattern AMBIENT =
      Pattern.compile(
          "_|PATH|HOME|USER|LOGNAME|SHELL|SHLVL|(OLD)?PWD|TERM|COLORTERM|NO_COLOR|COLUMNS|LINES"
              + "|HOSTNAME|DISPLAY|EDITOR|PAGER|TMPDIR|LANG|LANGUAGE|(LC|XDG|SSH)_.*"
              + "|(?i:.*_proxy)");

  private UsedVariables() {}

  /**
   * Returns their names, sorted.
   *
   * @param texts the words of commands, and the texts of files
   * @param environment the names of all variables that are set
   */
  static List<String> find(Collection<String> texts, Set<String> environment) {
    Set<String> used = new TreeSet<>();
    Deque<Path> waiting = new ArrayDeque<>();
    Set<Path> known = new HashSet<>();
    for (String text : texts) {
      addMentioned(names(text), environment, used);
      Stream.concat(Stream.of(text), PATH.matcher(text).results().map(MatchResult::group))
          .flatMap(UsedVariables::file)
          .forEach(waiting::add);
    }
    while (!waiting.isEmpty() && known.size() < MAX_FILES) {
      Path file = waiting.removeFirst();
      if (known.add(file)) {
        Set<String> names = names(read(file));
        addMentioned(names, environment, used);
        waiting.addAll(modules(file, names));
      }
    }
    return List.copyOf(used);
  }

  private static void addMentioned(Set<String> names, Set<String> environment, Set<String> used) {
    environment.stream()
        .filter(name -> names.contains(name) && !AMBIENT.matcher(name).matches())
        .forEach(used::add);
  }

  private static Set<String> names(String text) {
    Set<String> names = new HashSet<>();
    NAME.matcher(text).results().forEach(name -> names.add(name.group()));
    return names;
  }

  private static Stream<Path> file(String word) {
    try {
      return Stream.of(Path.of(word).toAbsolutePath()).filter(Files::isRegularFile);
    } catch (InvalidPathException e) {
      return Stream.empty();
    }
  }

  private static String read(Path file) {
    try {
      long size = Files.size(file);
      // Files of /proc have the size 0, and some of them never end.
      return size == 0 || size > MAX_FILE_BYTES
          ? ""
          : Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }

  /** Returns the files beside a program that have its extension, and whose names it mentions. */
  private static List<Path> modules(Path program, Set<String> names) {
    String name = program.getFileName().toString();
    if (!name.contains(".")) {
      return List.of();
    }
    String extension = name.substring(name.lastIndexOf('.'));
    try (Stream<Path> beside = Files.list(program.getParent())) {
      return beside
          .filter(
              file -> {
                String other = file.getFileName().toString();
                return other.endsWith(extension)
                    && names.contains(other.substring(0, other.length() - extension.length()));
              })
          .filter(Files::isRegularFile)
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }
}
