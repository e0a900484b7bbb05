package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.RunSpec;
import io.mq.ctl.chaos.launch.ChaosLauncher;
import io.mq.ctl.chaos.search.loop.Options;
import io.mq.ctl.chaos.tests.TestPlan;
import io.mq.ctl.chaos.trial.Subject;
import io.mq.ctl.chaos.trial.Trial;
import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Fields;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Digests of what a search depends on. Cells of an earlier call count only while both are the same,
 * since the user may have mended or broken the application in between.
 *
 * @param command of the options, and of the environment variables that the programs mention
 * @param files of the cluster with its images, and of the sizes and times of programs and settings
 */
public record Inputs(String command, String files) {

  private static final int MAX_VISITS = 100_000;

  /** Tests write logs and reports beside the sources, and those must not start a search afresh. */
  private static final Pattern SOURCE =
      Pattern.compile(
          "(.*[.])?(py|[cm]?[jt]sx?|go|java|kts?|scala|clj|rb|rs|c|cc|cpp|h|cs|php|exs?|erl|lua|pl"
              + "|sh|bash|bats|sql|ya?ml|toml|conf|cfg|ini|env|properties|jar|feature|hurl|Makefile)");

  private static final Set<String> GENERATED =
      Set.of("node_modules", "__pycache__", "target", "build", "venv");

  static Inputs of(Trial trial, Options options, Path runsFolder) throws IOException {
    List<Object> command =
        new ArrayList<>(
            List.of(
                RunSpec.of(trial, ChaosLauncher.usedVariables(trial)).command(""),
                Path.of("").toAbsolutePath(),
                options.selection(),
                options.outageMillis(),
                options.confirmations()));
    // With the defaults, a search of a release that lacked these settings is still continued.
    if (options.longMillis() != Search.LONG_MILLIS) {
      command.add(options.longMillis());
    }
    SortedSet<String> files = new TreeSet<>();
    List<Path> roots = new ArrayList<>();
    trial.driver().tests().map(TestPlan::directory).ifPresent(roots::add);
    if (trial.system() instanceof Subject.FromFile from) {
      files.add(from.file().description().fields().toString());
      from.source().files().stream()
          .map(Path::toAbsolutePath)
          .forEach(file -> roots.add(Files.isDirectory(file) ? file : file.getParent()));
      from.file().description().get(Fields.CONTAINERS).stream()
          .flatMap(container -> container.mounts().stream())
          .filter(mount -> mount.kind() == Container.Mount.Kind.COPY)
          .forEach(mount -> roots.add(Path.of(mount.source())));
    }
    Path runs = runsFolder.toAbsolutePath().normalize();
    for (Path root : roots.stream().map(Path::normalize).distinct().toList()) {
      Files.walkFileTree(root, new Sources(root, runs, files));
    }
    return new Inputs(digest(command), digest(files));
  }

  private static String digest(Object value) {
    return UUID.nameUUIDFromBytes(value.toString().getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** Lists the programs and settings below a folder. */
  private static final class Sources extends SimpleFileVisitor<Path> {

    private final Path root;
    private final Path runs;
    private final Set<String> found;
    private int visits;

    Sources(Path root, Path runs, Set<String> found) {
      this.root = root;
      this.runs = runs;
      this.found = found;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
      String name = String.valueOf(folder.getFileName());
      boolean isOutput =
          folder.equals(runs)
              || name.startsWith(".")
              || GENERATED.contains(name)
              || Files.exists(folder.resolve(SearchFolder.STATE))
              || Files.exists(folder.resolve("history.jsonl"));
      return isOutput && !folder.equals(root)
          ? FileVisitResult.SKIP_SUBTREE
          : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      if (file.equals(root)
          || SOURCE.matcher(file.getFileName().toString()).matches()
          || (attributes.isRegularFile() && Files.isExecutable(file))) {
        found.add(file + " " + attributes.size() + " " + attributes.lastModifiedTime());
      }
      return ++visits < MAX_VISITS ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException problem) {
      return FileVisitResult.CONTINUE;
    }
  }
}
