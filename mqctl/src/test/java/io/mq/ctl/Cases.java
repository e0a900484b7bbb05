package io.mq.ctl;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides how many of its cases a test tries. A plain {@code mvn verify} sets {@code cases.stride},
 * and tries only one case in so many.
 */
public final class Cases {

  private static final int STRIDE = Integer.getInteger("cases.stride", 1);

  private Cases() {}

  /** Scales a number of cases, or of what they are expected to find. */
  public static int of(int all) {
    return all / STRIDE;
  }

  /** Returns the cases to try, spread evenly over the list. */
  public static <T> List<T> of(List<T> all) {
    return IntStream.rangeClosed(1, of(all.size())).mapToObj(i -> all.get(i * STRIDE - 1)).toList();
  }
}
