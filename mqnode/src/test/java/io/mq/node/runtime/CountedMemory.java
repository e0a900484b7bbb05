package io.mq.node.runtime;

/** Memory for answers with a limit, which tells how much of it is reserved. */
final class CountedMemory implements AnswerMemory {

  private final long maxBytes;
  private long reservedBytes;

  CountedMemory(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public synchronized boolean reserve(long bytes) {
    if (reservedBytes + bytes > maxBytes) {
      return false;
    }
    reservedBytes += bytes;
    return true;
  }

  @Override
  public synchronized void release(long bytes) {
    reservedBytes -= bytes;
  }

  synchronized long reservedBytes() {
    return reservedBytes;
  }
}
