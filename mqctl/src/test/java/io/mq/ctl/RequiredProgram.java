package io.mq.ctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Finds the programs that some tests need besides a JDK, and {@code .ci/run} installs. */
public final class RequiredProgram {

  private RequiredProgram() {}

  /** Returns the first of these programs that is on the PATH. Without any, skips the test. */
  public static Path find(String... names) {
    return Stream.of(names)
        .flatMap(name ->
            Stream.of(System.getenv("PATH").split(":")).map(dir -> Path.of(dir).resolve(name)))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseGet(() -> Assumptions.abort("no " + names[0]));
  }

  /** Skips the test if Python cannot import a module. */
  public static void requirePythonModule(String name) throws IOException, InterruptedException {
    requirePythonModule("python3", name);
  }

  /** Skips the test if this Python, a name or a path, cannot import a module. */
  public static void requirePythonModule(String program, String name)
      throws IOException, InterruptedException {
    Process python =
        new ProcessBuilder(find(program).toString(), "-c", "import " + name)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    Assumptions.assumeTrue(python.waitFor() == 0, () -> "no " + name + " for Python");
  }
}
