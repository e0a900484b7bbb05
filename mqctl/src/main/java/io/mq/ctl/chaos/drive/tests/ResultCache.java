package io.mq.ctl.chaos.drive.tests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The build tools that repeat the result of a test instead of running it, if no file has changed.
 */
enum ResultCache {
  GO("Go", "ok\\s.*\\(cached\\).*", "ok\\s+\\S+\\s+[0-9.]+s(?!.*no tests).*", "add -count=1"),
  GRADLE(
      "Gradle",
      "(> Task )?\\S*:(?!clean)\\w*[tT]est (UP-TO-DATE|FROM-CACHE)",
      "(> Task )?\\S*:(?!clean)\\w*[tT]est",
      "add --rerun after the task"),
  BAZEL("Bazel", ".*\\(cached\\) PASSED.*", "\\S+\\s+PASSED in .*", "add --nocache_test_results"),
  NX(
      "Nx",
      ".*nx run \\S*(test|e2e)\\S*\\s+\\[.*cache.*",
      ".*nx run \\S*(test|e2e)[^\\[]*",
      "add --skip-nx-cache"),
  TURBO(
      "Turborepo",
      "\\S*(test|e2e)\\S*: cache hit.*",
      "\\S*(test|e2e)\\S*: cache (miss|bypass).*",
      "add --force");

  /** For a command that does not say why it has done nothing. */
  static final String ADVICE = "if its runner caches results, turn that off";

  private static final String GOFLAGS = "GOFLAGS";

  private final String tool;
  private final Pattern hit;
  private final Pattern miss;
  private final String remedy;

  ResultCache(String tool, String hit, String miss, String remedy) {
    this.tool = tool;
    this.hit = Pattern.compile(hit);
    this.miss = Pattern.compile(miss);
    this.remedy = remedy;
  }

  /**
   * Returns what has happened and what to do, if some output says that a result was cached. Unit
   * tests may well come from a cache, as long as the tool says that it has run others.
   *
   * @param doesLess whether the command has done less than in its first pass
   */
  static Optional<String> adviceFor(List<String> output, boolean doesLess) {
    return Stream.of(values())
        .filter(cache -> output.stream().anyMatch(cache.hit.asMatchPredicate()))
        .filter(cache -> doesLess || output.stream().noneMatch(cache.miss.asMatchPredicate()))
        .findFirst()
        .map(cache -> cache.tool + " answered from its cache; " + cache.remedy);
  }

  /**
   * Returns the variable that turns Go's cache of results off. The others have none that would not
   * also repeat the build. The user's own flags come later, and so win.
   */
  static Map<String, String> variables(Map<String, String> environment) {
    String own = environment.getOrDefault(GOFLAGS, "");
    return Map.of(
        GOFLAGS, ("-count=1 " + (own.isEmpty() ? savedGoFlags(environment) : own)).strip());
  }

  /** The variable hides what {@code go env -w} has saved. */
  private static String savedGoFlags(Map<String, String> environment) {
    String home = environment.getOrDefault("HOME", "");
    String settings =
        System.getProperty("os.name").startsWith("Mac")
            ? home + "/Library/Application Support"
            : environment.getOrDefault("XDG_CONFIG_HOME", home + "/.config");
    try {
      return Files.readAllLines(Path.of(environment.getOrDefault("GOENV", settings + "/go/env")))
          .stream()
          .filter(line -> line.startsWith(GOFLAGS + "="))
          .map(line -> line.substring(GOFLAGS.length() + 1))
          .findFirst()
          .orElse("");
    } catch (IOException e) {
      return ""; // Most users have no such file.
    }
  }
}
