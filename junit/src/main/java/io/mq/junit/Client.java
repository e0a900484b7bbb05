package io.mq.junit;

/** Turns the requests of a {@link Workload} into calls of the system under test. */
@FunctionalInterface
public interface Client {

  /**
   * Performs one operation. The thread is interrupted if the operation times out.
   *
   * @return the result: a number, a string, or a collection, array or map of them. Null if the
   *     operation has no result, or if a read finds nothing
   * @throws Refused if the operation had no effect and never will
   * @throws Exception if its outcome is unknown
   */
  Object perform(Request request) throws Exception;

  /** Connects clients to nodes. */
  @FunctionalInterface
  interface Factory {

    /**
     * Returns a new client of a node, within 20 seconds.
     *
     * @throws Exception if it cannot connect; the operation that needed it counts as refused
     */
    Client connect(Node node) throws Exception;
  }
}
