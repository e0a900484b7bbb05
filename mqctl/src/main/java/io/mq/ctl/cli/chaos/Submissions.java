package io.mq.ctl.cli.chaos;

import io.mq.ctl.cluster.compose.ComposeFile;
import io.mq.ctl.cluster.config.Fields;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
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
            all.filter(
                    it ->
                        it.toString().endsWith(".yaml")
                            && Files.isRegularFile(it)
                            && !isResult.test(it.getParent()))
                .sorted()
                .toList();
        List<Path> programs = withKey(yaml, Fields.COMMAND.name(), "x-mq");
        // A file without a command starts mqnode, which must not earn a student's grade.
        files.addAll(programs.isEmpty() ? withKey(yaml, "nodes", "addresses") : programs);
        skipped.addAll(yaml);
      }
    }
    skipped.removeAll(files);
    return new Submissions(List.copyOf(files), List.copyOf(skipped));
  }

  private static List<Path> withKey(List<Path> files, String... keys) {
    return files.stream().filter(file -> hasKey(file, keys)).toList();
  }

  private static boolean hasKey(Path file, String... keys) {
    try {
      return ComposeFile.hasKey(ConfigValue.read(file).replace("\uFEFF", ""), keys);
    } catch (IOException | ConfigException e) {
      return false;
    }
  }
}
