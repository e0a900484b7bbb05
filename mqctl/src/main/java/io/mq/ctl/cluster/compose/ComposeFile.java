package io.mq.ctl.cluster.compose;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.ctl.support.ExternalCommand.Result;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the files of {@code -f}, which are compose files or a cluster file. */
public final class ComposeFile {

  /** The indentation of the first line that is no comment, directive or start of a document. */
  private static final Pattern FIRST_LINE = Pattern.compile("(?m)^( *)(?!---)[^\\s#%]");

  private static final Pattern DEFAULT_NAME = Pattern.compile("(docker-)?compose\\.ya?ml");

  private ComposeFile() {}

  /** Returns true for compose files, and false if none of the files can be read. */
  public static boolean is(ClusterSource source) {
    return source.files().stream().anyMatch(ComposeFile::is);
  }

  private static boolean is(Path file) {
    if (!Files.isRegularFile(file)) {
      return Files.isDirectory(file) && hasDefaultFile(file); // A pipe can be read only once.
    }
    try {
      String text = ConfigValue.read(file);
      return hasKey(text, "services", "include") && !hasKey(text, "nodes", "addresses");
    } catch (IOException | ConfigException e) {
      return false; // The reader of cluster files says why.
    }
  }

  private static boolean hasDefaultFile(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.anyMatch(file -> DEFAULT_NAME.matcher(file.getFileName().toString()).matches());
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns true if a file has one of these keys at its top level. */
  public static boolean hasKey(String text, String... keys) {
    try {
      return Stream.of(keys).anyMatch(ConfigValue.parseForeign(text, "").fields()::containsKey);
    } catch (ConfigException e) {
      // A compose file may have anchors and tags that our parser refuses, or a mistake.
      Matcher first = FIRST_LINE.matcher(text);
      if (!first.find()) {
        return false;
      }
      String before = first.group().endsWith("{") ? "[{,]\\s*" : "^" + first.group(1);
      return Pattern.compile(
              "(?m)%s[\"']?(%s)[\"']?\\s*:".formatted(before, String.join("|", keys)))
          .matcher(text)
          .find();
    }
  }

  /**
   * Reads files of either kind. For compose files, this builds and pulls the images.
   *
   * @param environment has the variables that a compose file may use
   */
  public static ClusterFile read(
      ClusterSource source,
      Map<String, String> environment,
      Consumer<String> warnings,
      Consumer<String> progress)
      throws ConfigException {
    Path file = source.path();
    if (!is(source)) {
      ClusterFile cluster = new ClusterFileReader(warnings).read(file);
      if (source.needsCompose()) {
        throw new ConfigException(
            file
                + " is a cluster file; a second -f, --profile, --env-file and --without are for"
                + " compose files");
      }
      return cluster;
    }
    Tools tools = new Tools(environment);
    String resolved = resolve(source, tools, warnings);
    warnOfOverrideFile(source, warnings);
    Path absolute = file.toAbsolutePath().normalize();
    try {
      ConfigValue project =
          Values.unescaped(ConfigValue.parseForeign(resolved, "services is required"));
      return new Translation(
              project,
              source.without(),
              tools,
              text -> warnings.accept(withoutLine(text)),
              progress)
          .cluster(Files.isDirectory(absolute) ? absolute : absolute.getParent());
    } catch (InvalidPathException e) {
      throw new ConfigException(file + " has an invalid file name: " + e.getReason());
    } catch (ConfigException e) {
      throw new ConfigException(file + ": " + withoutLine(e.getMessage()));
    }
  }

  /** Returns the one file that Docker Compose makes of all files, variables and profiles. */
  private static String resolve(ClusterSource source, Tools tools, Consumer<String> warnings)
      throws ConfigException {
    List<String> command = new ArrayList<>(tools.compose());
    for (Path file : source.files()) {
      boolean isFolder = Files.isDirectory(file);
      if (isFolder && source.files().size() > 1) {
        throw new ConfigException(file + " is a folder; with several -f, name each file");
      }
      command.add(
          (isFolder ? "--project-directory=" : "--file=") + file.toAbsolutePath().normalize());
    }
    source.profiles().forEach(profile -> command.add("--profile=" + profile));
    source.envFiles().forEach(file -> command.add("--env-file=" + file.toAbsolutePath()));
    Result resolved = tools.run(Tools.SHORT, command, "config");
    if (!resolved.isSuccess() && resolved.errors().contains("project name must not be empty")) {
      // Compose takes the name from the folder, which may have no Latin letter or digit.
      resolved = tools.run(Tools.SHORT, command, "--project-name=mq", "config");
    }
    if (!resolved.isSuccess()) {
      String files = String.join(" with ", source.files().stream().map(Path::toString).toList());
      throw new ConfigException(
          files + " is not a valid compose file:" + Tools.lastLines(resolved));
    }
    // Docker Compose says here that a variable is not set.
    resolved
        .errors()
        .lines()
        .filter(line -> line.contains("variable is not set"))
        .map(line -> line.replaceAll(".*msg=\"(.*)\"", "$1").replace("\\\"", "\""))
        .distinct()
        .forEach(warnings);
    if (!source.profiles().isEmpty()) {
      List<String> known =
          tools.run(Tools.SHORT, command, "config", "--profiles").output().lines().toList();
      source.profiles().stream()
          .filter(profile -> !profile.equals("*") && !known.contains(profile))
          .forEach(profile -> warnings.accept("no service has the profile " + profile + "."));
    }
    return resolved.output();
  }

  /** Those who never give Compose a file are used to its reading the override file, too. */
  private static void warnOfOverrideFile(ClusterSource source, Consumer<String> warnings) {
    Path file = source.path();
    String name = String.valueOf(file.getFileName());
    if (source.files().size() == 1 && DEFAULT_NAME.matcher(name).matches()) {
      Stream.of(".override.yaml", ".override.yml")
          .map(end -> file.resolveSibling(name.substring(0, name.indexOf('.')) + end))
          .filter(Files::exists)
          .forEach(override ->
              warnings.accept(
                  "as with docker compose -f, %1$s is not read; to use it, add -f %1$s."
                      .formatted(override)));
    }
  }

  /** The lines are those of the resolved file, which the user has never seen. */
  private static String withoutLine(String message) {
    return message.replaceFirst("^line [0-9]+(, field |: )", "");
  }
}
