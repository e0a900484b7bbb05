package io.mq.shared.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The version of this program, and the commit that it was built from. */
public final class Version {

  private static final String NUMBER = "/io/mq/shared/version.properties";

  /** Written by {@code scripts/record-commit} into the jar of each program. */
  private static final String COMMIT = "/io/mq/commit.txt";

  private Version() {}

  /** Returns the version, such as {@code 0.8.0}. */
  public static String current() {
    String line = read(NUMBER).orElseThrow();
    return line.substring(line.indexOf('=') + 1);
  }

  /**
   * Returns the abbreviated commit, followed by {@code -dirty} if files had changed since. It is
   * unknown if the sources were not in a Git checkout.
   */
  public static Optional<String> commit() {
    return read(COMMIT).filter(commit -> !commit.isEmpty());
  }

  /** Returns what {@code --version} prints, such as {@code mqctl 0.8.0 (commit 1a2b3c4d)}. */
  public static String of(String program) {
    Optional<String> commit = commit();
    return program + " " + current() + (commit.isPresent() ? " (commit " + commit.get() + ")" : "");
  }

  private static Optional<String> read(String resource) {
    try (InputStream in = Version.class.getResourceAsStream(resource)) {
      return in == null
          ? Optional.empty()
          : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).strip());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the resource " + resource, e);
    }
  }
}
