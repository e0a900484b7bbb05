package io.mq.shared.wire;

/** What nodes and clients agree on for prefetching and chained puts. */
public final class Pipelining {

  /** The format of the cluster from which on every node serves both. */
  public static final int FORMAT = 11;

  /** The most messages in one prefetch: as many as one request can acknowledge. */
  public static final int MAX_MESSAGES = 1000;

  /** The most bytes that it can ask for. */
  public static final int MAX_BYTES = 4 << 20;

  /**
   * How long a node holds a chained put. Below its default time limit, so that it can refuse it.
   */
  public static final int MAX_HOLD_MILLIS = 5_000;

  /**
   * The field of a put that names the request which must succeed first. It is no header, because a
   * gateway that drops unknown ones would then reorder and lose puts.
   */
  public static final String AFTER = "afterSequence";

  private Pipelining() {}
}
