package io.mq.node.server.http;

/** Learns of every response of a port. Called on many threads at once; must not block. */
public interface RequestObserver {

  /** Ignores everything. */
  RequestObserver NONE = new RequestObserver() {};

  /**
   * Reports that a request with a route has its response.
   *
   * @param hasWaited whether the request may have waited for messages
   * @param nanos from its first byte until the response was ready to be sent
   */
  default void responded(Route route, boolean hasWaited, long nanos) {}

  /** Reports an error response, with or without a route. Its API has a fixed set of codes. */
  default void failed(String code) {}
}
