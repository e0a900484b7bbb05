package io.mq.shared.wire;

/** What nodes and clients must agree on to carry several operations in one request. */
public final class Batches {

  /** The path of the route. */
  public static final String PATH = "/v1/batch";

  /** The most operations in one request. */
  public static final int MAX_OPERATIONS = 256;

  private Batches() {}
}
