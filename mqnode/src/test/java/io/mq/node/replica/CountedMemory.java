package io.mq.node.replica;

/** Memory for answers with a limit, which tells how much of it is reserved. */
public final class CountedMemory implements AnswerMemory {

  private final long maxBytes;
  private long reservedBytes;

  public CountedMemory(long maxBytes) {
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

  public synchronized long reservedBytes() {
    return reservedBytes;
  }
}
