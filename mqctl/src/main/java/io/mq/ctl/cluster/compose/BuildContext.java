package io.mq.ctl.cluster.compose;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps what runs leave in a project out of its images. Otherwise {@code COPY . .} would give a new
 * image after each run, and no search would continue.
 */
final class BuildContext {

  private static final int MAX_DEPTH = 3;
  private static final int MAX_FOLDERS = 2_000;

  /** The folder of a run, a search or a crash test has such a name, and one of these files. */
  private static final Pattern RUN = Pattern.compile("[0-9]{8}-[0-9]{6}-.+");

  private static final List<String> OF_RUN =
      List.of("evidence.jsonl", "progress.json", "verdict.json", ".lock");

  /** What pytest writes beside the tests each time that mqctl runs it. */
  private static final List<String> CACHES = List.of("**/__pycache__", "**/.pytest_cache");

  private BuildContext() {}

  /** Returns the user's rules for what a build ignores, followed by those for mqctl's files. */
  static String ignoreRules(Path context, Path dockerfile) throws IOException {
    List<String> rules = new ArrayList<>();
    Optional<Path> own =
        Stream.of(
                Path.of(dockerfile + ".dockerignore"),
                context.resolve(".containerignore"),
                context.resolve(".dockerignore"))
            .filter(Files::isRegularFile)
            .findFirst();
    if (own.isPresent()) {
      new String(Files.readAllBytes(own.get()), StandardCharsets.UTF_8)
          .replaceFirst("^\\x{FEFF}", "")
          .lines()
          .filter(line -> !line.startsWith("#") && !line.isBlank())
          .map(BuildContext::asDockerReadsIt)
          .forEach(rules::add);
    }
    rules.addAll(CACHES);
    runs(context.toFile()).stream()
        .map(file -> context.relativize(file.toPath()).toString())
        .filter(path -> !path.contains("\n"))
        .forEach(path -> rules.add(path.replaceAll("^[!#]|[\\\\*?\\[]", "\\\\$0")));
    return String.join("\n", rules) + "\n";
  }

  /** Podman 4.3 takes the blanks around a rule and a slash at its start for parts of the name. */
  private static String asDockerReadsIt(String line) {
    String rule = line.strip();
    String negation = rule.startsWith("!") ? "!" : "";
    String pattern = rule.substring(negation.length()).strip().replaceFirst("^(\\.?/)+(?=.)", "");
    return negation + pattern.replaceFirst("^[!#]", "\\\\$0");
  }

  /** Returns each folder that has nothing but runs, and the runs that lie among other files. */
  private static List<File> runs(File context) {
    List<File> found = new ArrayList<>();
    List<File> level = List.of(context);
    for (int depth = 0; depth <= MAX_DEPTH; depth++) {
      List<File> next = new ArrayList<>();
      for (File folder : level) {
        List<File> entries =
            Optional.ofNullable(folder.listFiles()).map(List::of).orElse(List.of());
        boolean hasRuns = entries.stream().anyMatch(BuildContext::isRun);
        Predicate<File> isOurs = entry -> hasRuns && (isRun(entry) || isLinkToLatest(entry));
        if (hasRuns && depth > 0 && entries.stream().allMatch(isOurs)) {
          found.add(folder);
        } else {
          entries.stream().filter(isOurs).forEach(found::add);
          entries.stream()
              .filter(isOurs.negate().and(File::isDirectory))
              .filter(
                  entry ->
                      !Files.isSymbolicLink(entry.toPath())
                          && !entry.getName().matches("[.]git|node_modules"))
              .forEach(next::add);
        }
      }
      level = next.stream().limit(MAX_FOLDERS).toList();
    }
    return found;
  }

  private static boolean isRun(File folder) {
    return RUN.matcher(folder.getName()).matches()
        && OF_RUN.stream().anyMatch(name -> new File(folder, name).exists());
  }

  private static boolean isLinkToLatest(File entry) {
    return entry.getName().equals("latest") && Files.isSymbolicLink(entry.toPath());
  }
}
