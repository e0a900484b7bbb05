package io.mq.ctl.compose;

import io.mq.ctl.config.ClusterFile;
import io.mq.ctl.config.ClusterFileReader;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads the file of {@code -f}, which is a compose file or a cluster file. */
public final class ComposeFile {

  private static final Pattern COMPOSE_KEY = topLevelKey("services|include");
  private static final Pattern CLUSTER_KEY = topLevelKey("nodes|addresses");

  private ComposeFile() {}

  /**
   * A compose file may have anchors and tags that our parser refuses, so this looks at its text.
   */
  private static Pattern topLevelKey(String names) {
    return Pattern.compile(
        "(?m)^[\"']?(%1$s)[\"']?\\s*:|\\A\\s*\\{[\\s\\S]*?\\b(%1$s)\"?\\s*:".formatted(names));
  }

  /** Returns true for a compose file, and false if the file cannot be read. */
  public static boolean is(Path file) {
    if (!Files.isRegularFile(file)) {
      return false; // A pipe can be read only once.
    }
    try {
      String text = ConfigValue.read(file);
      return COMPOSE_KEY.matcher(text).find() && !CLUSTER_KEY.matcher(text).find();
    } catch (IOException | ConfigException e) {
      return false; // The reader of cluster files says why.
    }
  }

  /**
   * Reads a file of either kind. For a compose file, this builds and pulls the images.
   *
   * @param environment has the variables that a compose file may use
   */
  public static ClusterFile read(
      Path file,
      Map<String, String> environment,
      Consumer<String> warnings,
      Consumer<String> progress)
      throws ConfigException {
    if (!is(file)) {
      return new ClusterFileReader(warnings).read(file);
    }
    Tools tools = new Tools(environment);
    Path absolute = file.toAbsolutePath().normalize();
    Tools.Result resolved = tools.run(Tools.SHORT, tools.compose(), "--file=" + absolute, "config");
    if (!resolved.isSuccess()) {
      throw new ConfigException(file + " is not a valid compose file:" + resolved.lastLines());
    }
    // Docker Compose says here that a variable is not set.
    resolved
        .errors()
        .lines()
        .filter(line -> line.contains("variable is not set"))
        .map(line -> line.replaceAll(".*msg=\"(.*)\"", "$1").replace("\\\"", "\""))
        .distinct()
        .forEach(warnings);
    try {
      ConfigValue project =
          Values.unescaped(ConfigValue.parse(resolved.output(), false, "services is required"));
      return new Translation(project, tools, text -> warnings.accept(withoutLine(text)), progress)
          .cluster(absolute.getParent());
    } catch (InvalidPathException e) {
      throw new ConfigException(file + " has an invalid file name: " + e.getReason());
    } catch (ConfigException e) {
      throw new ConfigException(file + ": " + withoutLine(e.getMessage()));
    }
  }

  /** The lines are those of the resolved file, which the user has never seen. */
  private static String withoutLine(String message) {
    return message.replaceFirst("^line [0-9]+(, field |: )", "");
  }
}
