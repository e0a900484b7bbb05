package io.mq.ctl.cli.chaos;

import io.mq.ctl.cluster.compose.ComposeFile;
import io.mq.ctl.cluster.config.Fields;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.text.Suggestions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The cluster files that {@code chaos grade} finds.
 *
 * @param skipped the other YAML files, such as workflows and the settings of a program
 */
record Submissions(List<Path> files, List<Path> skipped) {

  /** Takes each file that is named, and the cluster files in each folder. */
  static Submissions find(List<Path> named, Predicate<Path> isResult) throws IOException {
    Set<Path> files = new LinkedHashSet<>();
    Set<Path> skipped = new LinkedHashSet<>();
    for (Path path : named) {
      if (Files.isRegularFile(path)) {
        files.add(path);
        continue;
      }
      try (Stream<Path> all = Files.walk(path)) {
        List<Path> yaml =
            all.filter(it ->
                    it.toString().endsWith(".yaml")
                        && Files.isRegularFile(it)
                        && !isResult.test(it.getParent()))
                .sorted()
                .toList();
        List<Path> programs =
            yaml.stream()
                .filter(it -> hasKey(it, Fields.COMMAND.name(), "x-mq") || typo(it).isPresent())
                .toList();
        // A file without a command starts mqnode, which must not earn a student's grade.
        files.addAll(programs.isEmpty() ? withKey(yaml, "nodes", "addresses") : programs);
        skipped.addAll(yaml);
      }
    }
    skipped.removeAll(files);
    return new Submissions(List.copyOf(files), List.copyOf(skipped));
  }

  /**
   * Returns the field of a cluster file that is one slip away from {@code command}, which it lacks.
   * Its student must neither be skipped nor get the grade of mqnode.
   */
  static Optional<String> typo(Path file) {
    String command = Fields.COMMAND.name();
    try {
      Set<String> keys = ConfigValue.parseForeign(ConfigValue.read(file), "").fields().keySet();
      return keys.stream()
          .filter(it -> keys.contains("nodes") && !keys.contains(command))
          .filter(it -> Math.abs(it.length() - command.length()) <= 1)
          .filter(it -> Suggestions.distance(it.toLowerCase(Locale.ROOT), command) <= 1)
          .findFirst();
    } catch (IOException | ConfigException e) {
      return Optional.empty();
    }
  }

  private static List<Path> withKey(List<Path> files, String... keys) {
    return files.stream().filter(file -> hasKey(file, keys)).toList();
  }

  private static boolean hasKey(Path file, String... keys) {
    try {
      return ComposeFile.hasKey(ConfigValue.read(file), keys);
    } catch (IOException | ConfigException e) {
      return false;
    }
  }
}
