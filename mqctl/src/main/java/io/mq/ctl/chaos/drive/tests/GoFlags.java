package io.mq.ctl.chaos.drive.tests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Makes {@code go test} run its tests each time. */
public final class GoFlags {

  private static final String GOFLAGS = "GOFLAGS";

  private GoFlags() {}

  /**
   * Returns the variable that turns Go's cache of results off. Other tools have none that would not
   * also repeat the build. The user's own flags come later, and so win.
   */
  public static Map<String, String> variables(Map<String, String> environment) {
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
