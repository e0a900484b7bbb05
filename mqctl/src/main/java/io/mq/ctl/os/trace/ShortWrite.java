package io.mq.ctl.os.trace;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalLong;

/**
 * A write that runs with a smaller length than the program asked for, as on a disk that fills up.
 * Programs rely on the kernel to preserve their registers and memory, so {@link #restore} must
 * follow when the call returns.
 *
 * @param argument the index of the length, or of the number of buffers
 * @param original the value of that argument
 * @param lengthAddress where the length of a buffer was changed, if one was
 * @param originalLength the length of that buffer
 */
record ShortWrite(int argument, long original, OptionalLong lengthAddress, long originalLength) {

  private static final int IOVEC_BYTES = 2 * Long.BYTES;
  private static final int MAX_BUFFERS = 1024;

  /** Limits the write at whose entry a thread is. Any other call stays as it is. */
  static ShortWrite apply(Tracee tracee, long bytes) throws IOException {
    Tracee.Stop stop = tracee.stop();
    return switch (Syscall.of(tracee.architecture(), stop.abi(), stop.number()).orElse(null)) {
      case WRITE, PWRITE64 -> limit(tracee, stop, 2, bytes);
      case SENDFILE -> limit(tracee, stop, 3, bytes);
      case SPLICE, COPY_FILE_RANGE -> limit(tracee, stop, 4, bytes);
      case WRITEV, PWRITEV, PWRITEV2 -> limitBuffers(tracee, stop, bytes);
      case null, default -> unchanged(stop, 2);
    };
  }

  private static ShortWrite unchanged(Tracee.Stop stop, int argument) {
    return new ShortWrite(argument, stop.argument(argument), OptionalLong.empty(), 0);
  }

  private static ShortWrite limit(Tracee tracee, Tracee.Stop stop, int argument, long bytes)
      throws IOException {
    if (Long.compareUnsigned(stop.argument(argument), bytes) > 0) {
      setArgument(tracee, argument, bytes);
    }
    return unchanged(stop, argument);
  }

  private static ShortWrite limitBuffers(Tracee tracee, Tracee.Stop stop, long bytes)
      throws IOException {
    int count = Math.clamp(stop.argument(2), 0, MAX_BUFFERS);
    ByteBuffer vector = new Caller(tracee.thread()).read(stop.argument(1), count * IOVEC_BYTES);
    long left = bytes;
    for (int i = 0; i < count; i++) {
      int at = i * IOVEC_BYTES + Long.BYTES;
      long length = vector.getLong(at);
      if (Long.compareUnsigned(length, left) >= 0) {
        setLength(tracee, stop.argument(1) + at, left);
        setArgument(tracee, 2, i + 1);
        return new ShortWrite(2, stop.argument(2), OptionalLong.of(stop.argument(1) + at), length);
      }
      left -= length;
    }
    return unchanged(stop, 2);
  }

  /** Puts the arguments back, at the exit of the call. */
  void restore(Tracee tracee) throws IOException {
    setArgument(tracee, argument, original);
    if (lengthAddress.isPresent()) {
      setLength(tracee, lengthAddress.getAsLong(), originalLength);
    }
  }

  private static void setArgument(Tracee tracee, int index, long value) throws IOException {
    tracee.setRegisters(tracee.architecture().withArgument(tracee.registers(), index, value));
  }

  private static void setLength(Tracee tracee, long address, long length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    new Caller(tracee.thread()).write(address, bytes.putLong(0, length));
  }
}
