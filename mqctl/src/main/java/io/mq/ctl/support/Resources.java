package io.mq.ctl.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Reads the text files that lie beside a class in the jar. */
public final class Resources {

  private Resources() {}

  public static String text(Class<?> owner, String name) {
    try (InputStream in = owner.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the lines that are neither empty nor comments, which begin with {@code #}. */
  public static Stream<String> entries(Class<?> owner, String name) {
    return text(owner, name).lines().filter(line -> !line.isEmpty() && !line.startsWith("#"));
  }
}
