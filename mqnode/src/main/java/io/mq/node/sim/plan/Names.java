package io.mq.node.sim.plan;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** Finds the constants of a run by their names on the command line. */
public final class Names {

  private Names() {}

  /** Returns the value that is called {@code wanted} on the command line. */
  public static <T> T find(T[] values, Function<T, String> describe, String wanted) {
    List<String> names = Arrays.stream(values).map(describe).toList();
    if (!names.contains(wanted)) {
      throw new IllegalArgumentException(
          "expected one of " + String.join(", ", names) + "; got '" + wanted + "'");
    }
    return values[names.indexOf(wanted)];
  }
}
