package io.mq.lint;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The files of the project. */
record Checkout(Path root) {

  private static final List<String> MODULES =
      List.of(
          "mqctl",
          "mqnode",
          "mqnode/page",
          "shared",
          "client",
          "junit",
          "e2e",
          "build/lint",
          "build/testing");

  /** Returns the roots of all Java packages, those of tests too. */
  List<Path> sourceFolders() {
    return MODULES.stream()
        .flatMap(module -> Stream.of(module + "/src/main/java", module + "/src/test/java"))
        .map(root::resolve)
        .filter(Files::isDirectory)
        .toList();
  }

  List<Path> javaFiles() throws IOException {
    List<Path> found = new ArrayList<>();
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(root.resolve(module).resolve("src"))) {
        files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(found::add);
      }
    }
    return found;
  }

  /**
   * Returns the files that differ from the last commit which came from elsewhere, by a clone or a
   * pull, since CI has checked that one. Without such a commit, returns all Java files.
   */
  List<Path> changedFiles() throws IOException, InterruptedException {
    List<String> upstream = git("merge-base", "HEAD", "@{upstream}");
    List<String> history = upstream.isEmpty() ? git("reflog", "--format=%H %gs") : upstream;
    // The reflog ends with the commit that the checkout began with.
    if (history.isEmpty() || history.getLast().contains(" commit")) {
      return javaFiles();
    }
    String base = history.getLast().split(" ", 2)[0];
    return Stream.of(
            git("diff", "--name-only", "--relative", base),
            git("ls-files", "--others", "--exclude-standard"))
        .flatMap(List::stream)
        .map(root::resolve)
        .filter(Files::isRegularFile)
        .toList();
  }

  /** Returns the lines that git prints, or none if it fails or is not installed. */
  private List<String> git(String... words) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("git", "-c", "core.quotePath=false"));
    command.addAll(List.of(words));
    try {
      Process git =
          new ProcessBuilder(command)
              .directory(root.toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      List<String> lines = git.inputReader(StandardCharsets.UTF_8).lines().toList();
      return git.waitFor() == 0 ? lines : List.of();
    } catch (IOException e) {
      return List.of();
    }
  }
}
