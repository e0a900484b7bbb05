package io.mq.ctl;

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
}
