package io.mq.node.queue.command;

/**
 * Where a message is: in the log entry of its put.
 *
 * @param index index of the entry
 * @param position position in the put, from 0 on
 * @param size number of bytes
 */
public record BodyRef(long index, int position, int size) {

  /**
   * What a message takes on disk beyond its size, at most, if it is alone in its entry. Each
   * attribute adds another 8 bytes.
   */
  public static final int OVERHEAD_BYTES = 64;

  /**
   * Reads messages.
   *
   * @param <E> thrown if a message cannot be read
   */
  @FunctionalInterface
  public interface Reader<E extends Exception> {
    StoredMessage read(BodyRef ref) throws E;
  }

  /** Receives references. Takes numbers, because a state may have millions of them. */
  @FunctionalInterface
  public interface Visitor<E extends Exception> {
    void accept(long index, int position, int size) throws E;
  }
}
