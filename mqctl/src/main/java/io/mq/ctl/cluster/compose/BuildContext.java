package io.mq.ctl.cluster.compose;

import io.mq.shared.text.UserText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes podman build from the files that Docker would use, without what runs leave in a project.
 * With that, {@code COPY . .} would give a new image after each run, and no search would continue.
 */
final class BuildContext {

  private static final int MAX_DEPTH = 3;
  private static final int MAX_FOLDERS = 2_000;
  private static final int MAX_ENTERED = 20_000;

  /** The folder of a run, a search or a crash test has such a name, and one of these files. */
  private static final Pattern RUN = Pattern.compile("[0-9]{8}-[0-9]{6}-.+");

  private static final List<String> OF_RUN =
      List.of("evidence.jsonl", "progress.json", "verdict.json", ".lock");

  /** What pytest writes beside the tests each time that mqctl runs it. */
  private static final List<String> CACHES = List.of("**/__pycache__", "**/.pytest_cache");

  private static final Pattern SPECIAL = Pattern.compile("[\\[\\]\\\\*?+(){}|^]");

  private BuildContext() {}

  /** Returns the user's rules for what a build ignores, followed by those for mqctl's files. */
  static String ignoreRules(Path context, Path dockerfile) throws IOException {
    List<String> lines = new ArrayList<>();
    Optional<Path> own =
        Stream.of(
                Path.of(dockerfile + ".dockerignore"),
                context.resolve(".containerignore"),
                context.resolve(".dockerignore"))
            .filter(Files::isRegularFile)
            .findFirst();
    if (own.isPresent()) {
      UserText.decodeLeniently(Files.readAllBytes(own.get()))
          .lines()
          .filter(line -> !line.startsWith("#") && !line.isBlank())
          .forEach(lines::add);
    }
    lines.addAll(CACHES);
    runs(context.toFile()).stream()
        .map(file -> context.relativize(file.toPath()).toString())
        .filter(path -> !path.contains("\n"))
        .forEach(path -> lines.add(path.replaceAll("^[!#]|[\\\\*?\\[]", "\\\\$0")));
    List<IgnoreRule> rules = new ArrayList<>();
    for (String line : lines) {
      rules.add(IgnoreRule.parse(line));
    }
    // Podman enters an ignored folder only if an exception begins with its literal path. Before the
    // first rule, such an exception has no other effect.
    List<String> folders = new ArrayList<>();
    List<String> spelled = new ArrayList<>();
    if (rules.stream().anyMatch(IgnoreRule::reachesUnnamedFolders)) {
      var _ = addFoldersToEnter(context.toFile(), "", rules, folders, spelled);
    }
    return Stream.of(
            folders.stream().sorted().map(folder -> "!" + folder + "*"),
            rules.stream().map(IgnoreRule::line),
            spelled.stream())
        .flatMap(some -> some)
        .collect(Collectors.joining("\n", "", "\n"));
  }

  /**
   * Finds the deepest ignored folders from which an exception takes something back in.
   *
   * @param prefix the path of the folder in the context, with a slash at its end
   * @param spelled gets the last rules. A path such as {@code [post-id]} is no valid pattern as it
   *     is, so these take such a folder in whole, and then name what the build must not get of it
   * @return true if the build gets anything in this folder
   */
  private static boolean addFoldersToEnter(
      File folder, String prefix, List<IgnoreRule> rules, List<String> found, List<String> spelled)
      throws IOException {
    boolean isWanted = false;
    for (File entry : entries(folder)) {
      String path = prefix + entry.getName();
      int last = rules.size() - 1;
      while (last >= 0 && !rules.get(last).matches(path)) {
        last--;
      }
      boolean isIgnored = last >= 0 && !rules.get(last).isException();
      int before = found.size();
      int spelledBefore = spelled.size();
      boolean hasWanted =
          Files.isDirectory(entry.toPath(), LinkOption.NOFOLLOW_LINKS)
              && (!isIgnored || rules.stream().skip(last).anyMatch(IgnoreRule::isException))
              && addFoldersToEnter(entry, path + "/", rules, found, spelled);
      isWanted |= hasWanted || !isIgnored;
      String escaped = SPECIAL.matcher(path).replaceAll("\\\\$0");
      if (isIgnored && !hasWanted) {
        spelled.subList(spelledBefore, spelled.size()).clear();
        if (SPECIAL.matcher(prefix).find()) {
          spelled.add(
              escaped.replace('\n', '?').replaceFirst("^[!#]", "\\\\$0").replaceFirst("\\s$", "?"));
        }
      } else if (isIgnored && !escaped.equals(path)) {
        spelled.add(spelledBefore, "!" + escaped);
      } else if (isIgnored && found.size() == before) {
        found.add(path + "/");
      }
      if (found.size() + spelled.size() > MAX_ENTERED) {
        throw new IOException(
            "the exceptions in its .dockerignore take files from more than %d ignored folders, such as %s; end the file with rules for those that the image does not need"
                .formatted(MAX_ENTERED, path));
      }
    }
    return isWanted;
  }

  private static List<File> entries(File folder) {
    return Optional.ofNullable(folder.listFiles()).map(List::of).orElse(List.of());
  }

  /** Returns each folder that has nothing but runs, and the runs that lie among other files. */
  private static List<File> runs(File context) {
    List<File> found = new ArrayList<>();
    List<File> level = List.of(context);
    for (int depth = 0; depth <= MAX_DEPTH; depth++) {
      List<File> next = new ArrayList<>();
      for (File folder : level) {
        List<File> entries = entries(folder);
        boolean hasRuns = entries.stream().anyMatch(BuildContext::isRun);
        Predicate<File> isOurs = entry -> hasRuns && (isRun(entry) || isLinkToLatest(entry));
        if (hasRuns && depth > 0 && entries.stream().allMatch(isOurs)) {
          found.add(folder);
        } else {
          entries.stream().filter(isOurs).forEach(found::add);
          entries.stream()
              .filter(isOurs.negate().and(File::isDirectory))
              .filter(entry ->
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
