package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A copy of an example, in which a reader types the commands of the manual. */
record ExampleFolder(Path folder) {

  static final String TUTORIAL = "docs/start/tutorial.md";

  private static final Path ROOT = Path.of(System.getProperty("mq.home", "..")).toAbsolutePath();

  /** Copies the shop of the tutorial. */
  static ExampleFolder orders(Path folder) throws IOException {
    RequiredProgram.find("pytest");
    return copy("orders", folder, "cluster.yaml", "shop.py", "test_orders.py");
  }

  /** Copies the registers, and takes their cluster file from the README. */
  static ExampleFolder registers(Path folder) throws IOException {
    RequiredProgram.find("python3");
    String cluster = find("README.md", "(?s)```yaml\n(.*?)```").getFirst();
    Files.writeString(folder.resolve("cluster.yaml"), cluster);
    return copy("registers", folder, "server.py", "client.py");
  }

  /** Returns the README's command for the registers. */
  static String registersCommand() throws IOException {
    return find("README.md", "(?s)```sh\n(mqctl chaos run .*?)\n```").getFirst();
  }

  /** Returns the tutorial's short search. */
  static String searchCommand() throws IOException {
    return find(TUTORIAL, "(?m)^(mqctl -q chaos search .*)").getFirst();
  }

  private static ExampleFolder copy(String example, Path folder, String... names)
      throws IOException {
    for (String name : names) {
      Files.copy(ROOT.resolve("examples").resolve(example).resolve(name), folder.resolve(name));
    }
    return new ExampleFolder(folder);
  }

  static List<String> find(String page, String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(ROOT.resolve(page)))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  String run(int exitCode, String command) throws Exception {
    Path log = folder.resolve("output");
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", "exec env " + command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    // pytest collects from all other folders, and may not enter those of a sandbox.
    shell.environment().put("XDG_STATE_HOME", folder.resolve(".state").toString());
    // The plugins that this machine happens to have can triple the cost of each start of pytest.
    shell.environment().put("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1");
    shell.environment().put("PATH", ROOT.resolve("mqctl/bin") + ":" + System.getenv("PATH"));
    Process process = shell.start();
    try {
      assertTrue(process.waitFor(15, TimeUnit.MINUTES), command + " does not end");
    } finally {
      process.destroy();
    }
    String output = Files.readString(log);
    assertEquals(exitCode, process.exitValue(), command + "\n" + output);
    return output;
  }
}
