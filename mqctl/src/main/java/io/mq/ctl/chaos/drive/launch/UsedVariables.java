package io.mq.ctl.chaos.drive.launch;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the environment variables that a run depends on: those that are set, and that its commands
 * mention, or the programs that the commands name, or the modules beside those programs.
 */
final class UsedVariables {

  private static final int MAX_FILES = 200;
  private static final long MAX_FILE_BYTES = 32 << 20;
  private static final int HASH_MASK = 0xffff;

  private static final Pattern PATH = Pattern.compile("/[^\\s\"';|&<>()]+");

  /** These describe the user's session, and would be wrong in another one. */
  private static final Pattern AMBIENT =
      Pattern.compile(
          "_|PATH|HOME|USER|LOGNAME|SHELL|SHLVL|(OLD)?PWD|TERM|COLORTERM|NO_COLOR|COLUMNS|LINES"
              + "|HOSTNAME|DISPLAY|EDITOR|PAGER|TMPDIR|LANG|LANGUAGE|(LC|XDG|SSH)_.*"
              + "|(?i:.*_proxy)");

  /** An installed binary, such as an interpreter, has nearly every such word in it by chance. */
  private static final Pattern COMMON_WORD = Pattern.compile("[^_]{1,5}");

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
      used.addAll(mentioned(text, environment));
      Stream.concat(Stream.of(text), PATH.matcher(text).results().map(MatchResult::group))
          .flatMap(UsedVariables::file)
          .forEach(waiting::add);
    }
    while (!waiting.isEmpty() && known.size() < MAX_FILES) {
      Path file = waiting.removeFirst();
      if (known.add(file)) {
        Map<String, Path> modules = modules(file);
        Set<String> wanted = new HashSet<>(environment);
        wanted.addAll(modules.keySet());
        String text = read(file);
        if (text.contains("\0") && !file.startsWith(Path.of("").toAbsolutePath())) {
          wanted.removeIf(COMMON_WORD.asMatchPredicate());
        }
        Set<String> names = mentioned(text, wanted);
        names.stream().filter(environment::contains).forEach(used::add);
        modules.keySet().retainAll(names);
        modules.values().stream().filter(Files::isRegularFile).forEach(waiting::add);
      }
    }
    return used.stream().filter(AMBIENT.asMatchPredicate().negate()).toList();
  }

  /**
   * Returns those of some variables that the texts expand without a default, and do not set
   * themselves. That a program merely has such a word says too little to insist on a variable.
   */
  static List<String> needed(Collection<String> texts, List<Path> files, List<String> variables) {
    String all =
        Stream.concat(texts.stream(), files.stream().map(UsedVariables::read))
            .collect(Collectors.joining("\n"))
            .replaceAll("(?m)^\\s*#.*", "");
    Predicate<String> isFound = regex -> Pattern.compile(regex).matcher(all).find();
    return variables.stream()
        .filter(name -> isFound.test("(?<![$\\\\])\\$(%1$s\\b|\\{%1$s(}|:?\\?))".formatted(name)))
        .filter(name ->
            !isFound.test(
                "\\b%1$s=(?!\"?\\$\\{?%1$s\\b)|\\b(for|read( -r)?) %1$s\\b".formatted(name)))
        .toList();
  }

  /**
   * Returns those of some names that are words of a text. A binary has millions of words, for which
   * a regular expression and a string each would take seconds.
   */
  private static Set<String> mentioned(String text, Set<String> names) {
    BitSet hashes = new BitSet(HASH_MASK + 1);
    names.forEach(name -> hashes.set(name.hashCode() & HASH_MASK));
    Set<String> found = new HashSet<>();
    int start = 0;
    int hash = 0;
    for (int at = 0; at <= text.length(); at++) {
      char next = at < text.length() ? text.charAt(at) : ' ';
      boolean isLetter = (next >= 'a' && next <= 'z') || (next >= 'A' && next <= 'Z');
      if (isLetter || next == '_' || (at > start && next >= '0' && next <= '9')) {
        hash = 31 * hash + next; // As String.hashCode is specified.
        continue;
      }
      if (at > start && hashes.get(hash & HASH_MASK) && names.contains(text.substring(start, at))) {
        found.add(text.substring(start, at));
      }
      start = at + 1;
      hash = 0;
    }
    return found;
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

  /** Returns the files beside a program that have its extension, by their names without it. */
  private static Map<String, Path> modules(Path program) {
    Map<String, Path> modules = new LinkedHashMap<>();
    String name = program.getFileName().toString();
    String[] beside = name.contains(".") ? program.getParent().toFile().list() : null;
    for (String other : beside == null ? new String[0] : beside) {
      String extension = name.substring(name.lastIndexOf('.'));
      if (other.endsWith(extension)) {
        modules.put(
            other.substring(0, other.length() - extension.length()), program.resolveSibling(other));
      }
    }
    return modules;
  }
}
