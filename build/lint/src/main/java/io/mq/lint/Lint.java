package io.mq.lint;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the sources of the project.
 *
 * <p>Arguments: a mode, the folder of the project, the folder that remembers which contents have
 * passed, and the versions of google-java-format and Error Prone. The modes are:
 *
 * <ul>
 *   <li>{@code changed}: checks the files that this checkout has changed. All would take minutes.
 *   <li>{@code all}: gives all files to all checks.
 *   <li>{@code format}: rewrites the Java files that are not well formatted.
 * </ul>
 */
final class Lint {

  private Lint() {}

  public static void main(String[] args) throws Exception {
    Checkout checkout = new Checkout(Path.of(args[1]).toAbsolutePath().normalize());
    Passed formatted = new Passed(Path.of(args[2], "format-" + args[3]));
    Passed analyzed = new Passed(Path.of(args[2], "error-prone-" + args[4]));
    List<Path> java = checkout.javaFiles();
    boolean isClean =
        switch (args[0]) {
          case "format" -> Format.run(java, formatted, true);
          case "all" ->
              Format.run(java, formatted, false)
                  && lintScripts(checkout, List.of())
                  && ErrorProne.run(checkout, java, analyzed);
          case "changed" -> {
            List<Path> changed = checkout.changedFiles();
            List<Path> others = changed.stream().filter(it -> !java.contains(it)).toList();
            List<Path> changedJava = java.stream().filter(changed::contains).toList();
            yield Format.run(changedJava, formatted, false)
                && (others.isEmpty() || lintScripts(checkout, others))
                && ErrorProne.run(checkout, analyzed.without(changedJava), analyzed);
          }
          default -> {
            System.err.println("-Dlint is changed, all or format, not " + args[0]);
            yield false;
          }
        };
    System.exit(isClean ? 0 : 1);
  }

  /** Lints the scripts among these files, or all scripts if there are no files. */
  private static boolean lintScripts(Checkout checkout, List<Path> files)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(checkout.root().resolve(".ci/lint").toString()));
    files.forEach(file -> command.add(checkout.root().relativize(file).toString()));
    return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
  }
}
