package io.mq.ctl.cluster.doctor;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the JDK, the build and the start-up caches. Their location, {@code project}, is known only
 * if the launcher started mqctl.
 */
final class InstallationChecks {

  private static final List<String> PROGRAMS = List.of("mqctl", "mqnode");
  private static final String USE_LAUNCHER = "start mqctl with its launcher, mqctl/bin/mqctl";
  private static final String REBUILD = "run mvn -Dquick package; until then starts are slower";

  /** JVMs write their version into the first bytes of their caches. */
  private static final int CACHE_HEADER_BYTES = 4096;

  private InstallationChecks() {}

  static CheckResult java(Optional<Path> project) {
    String found = "JDK " + Runtime.version() + " in " + Path.of(System.getProperty("java.home"));
    return project.isPresent()
        ? CheckResult.ok("java", found)
        : CheckResult.warning("java", found + ", but nodes may use another one", USE_LAUNCHER);
  }

  static CheckResult build(Optional<Path> project, Map<String, String> environment) {
    String named = environment.getOrDefault("MQNODE", "");
    if (!named.isEmpty()) {
      return Files.isExecutable(Path.of(named))
          ? CheckResult.ok("build", "nodes run " + named + " (MQNODE)")
          : CheckResult.problem(
              "build",
              named + " (MQNODE) does not exist or is not executable",
              "unset MQNODE, or set it to the path of mqnode");
    }
    if (project.isEmpty()) {
      return CheckResult.warning("build", "mqnode cannot be found", "set MQNODE to its path");
    }
    Path folder = project.get();
    List<String> missing =
        PROGRAMS.stream()
            .flatMap(each -> Stream.of(folder.resolve(each + "/bin/" + each), jar(folder, each)))
            .filter(file -> !Files.isRegularFile(file))
            .map(Path::toString)
            .toList();
    return missing.isEmpty()
        ? CheckResult.ok("build", "mqctl and mqnode are built in " + folder)
        : CheckResult.problem(
            "build",
            "missing: " + String.join(", ", missing),
            "run mvn -Dquick package in " + folder);
  }

  private static Path jar(Path project, String program) {
    return project.resolve(program + "/target/" + program + ".jar");
  }

  /** Finds start-up caches that the JVM does not use. */
  static List<CheckResult> caches(Optional<Path> project) {
    if (project.isEmpty()) {
      return List.of(
          CheckResult.warning("start-up", "the start-up caches cannot be found", USE_LAUNCHER));
    }
    return PROGRAMS.stream().map(program -> cache(project.get(), program)).toList();
  }

  private static CheckResult cache(Path project, String program) {
    Path cache = project.resolve(program + "/target/" + program + ".aot");
    try (InputStream in = Files.newInputStream(cache);
        Stream<Path> libraries = Files.list(cache.resolveSibling("lib"))) {
      String header = new String(in.readNBytes(CACHE_HEADER_BYTES), StandardCharsets.ISO_8859_1);
      long created = cache.toFile().lastModified();
      Optional<Path> newer =
          Stream.concat(Stream.of(jar(project, program)), libraries)
              .filter(source -> source.toFile().lastModified() >= created)
              .findFirst();
      if (newer.isPresent()) {
        return unused(cache + " is not used, because it is not newer than " + newer.get());
      }
      return header.contains("(" + System.getProperty("java.vm.version") + ")")
          ? CheckResult.ok("start-up", cache + " is up to date")
          : unused(cache + " is not used, because another JVM created it");
    } catch (NoSuchFileException e) {
      return unused(e.getMessage() + " does not exist");
    } catch (IOException e) {
      return unused("cannot read " + cache + ": " + e.getMessage());
    }
  }

  private static CheckResult unused(String found) {
    return CheckResult.warning("start-up", found, REBUILD);
  }
}
