package io.mq.ctl.os.trace;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mq.ctl.os.linux.Descriptor;
import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;

/**
 * The timeout of a call that fails with {@code EINTR} instead of being restarted. The numbers are
 * those of x86-64, where alone such calls are restarted.
 *
 * @param nanos {@link Long#MAX_VALUE} if it waits for ever
 * @param result what the call returns when it expires
 */
record CallTimeout(long nanos, long result) {

  private static final int EINPROGRESS = 115;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVTIMEO = 20;
  private static final int SO_SNDTIMEO = 21;

  /** Returns that of the call that was interrupted; empty if it cannot be found out. */
  static Optional<CallTimeout> of(Caller caller, long[] registers) {
    IntToLongFunction argument = index -> Architecture.X86_64.argument(registers, index);
    try {
      return switch ((int) registers[Architecture.ORIG_RAX]) {
        // epoll_wait and epoll_pwait
        case 232, 281 -> Optional.of(ofMillis((int) argument.applyAsLong(3)));
        // epoll_pwait2, and then io_getevents
        case 441 -> Optional.of(at(caller, argument.applyAsLong(3), 0));
        case 208 -> Optional.of(at(caller, argument.applyAsLong(4), 0));
        // rt_sigtimedwait, semtimedop and semop
        case 128 -> Optional.of(at(caller, argument.applyAsLong(2), -Linux.EAGAIN));
        case 220 -> Optional.of(at(caller, argument.applyAsLong(3), -Linux.EAGAIN));
        case 65 -> Optional.of(new CallTimeout(Long.MAX_VALUE, 0));
        // read, readv, accept, recvfrom, recvmsg, accept4 and recvmmsg
        case 0, 19, 43, 45, 47, 288, 299 ->
            ofSocket(caller, argument.applyAsLong(0), SO_RCVTIMEO, -Linux.EAGAIN);
        // write, writev, sendfile, sendto, sendmsg and sendmmsg
        case 1, 20, 40, 44, 46, 307 ->
            ofSocket(caller, argument.applyAsLong(0), SO_SNDTIMEO, -Linux.EAGAIN);
        // connect
        case 42 -> ofSocket(caller, argument.applyAsLong(0), SO_SNDTIMEO, -EINPROGRESS);
        default -> Optional.empty();
      };
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static CallTimeout ofMillis(int millis) {
    return new CallTimeout(millis < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis), 0);
  }

  /** Reads a {@code struct timespec}. */
  private static CallTimeout at(Caller caller, long address, long result) throws IOException {
    if (address == 0) {
      return new CallTimeout(Long.MAX_VALUE, result);
    }
    ByteBuffer time = caller.read(address, 2 * Long.BYTES);
    return new CallTimeout(nanos(time.getLong(), time.getLong()), result);
  }

  private static long nanos(long seconds, long nanos) {
    return TimeUnit.SECONDS.toNanos(Math.min(seconds, Integer.MAX_VALUE)) + nanos;
  }

  /** Borrows the socket to read its option, which needs Linux 5.6. */
  private static Optional<CallTimeout> ofSocket(
      Caller caller, long descriptor, int option, long result) throws IOException {
    Optional<Descriptor> copy = Descriptor.copy(caller.process(), descriptor);
    if (copy.isEmpty()) {
      return Optional.empty();
    }
    try (Descriptor socket = copy.get();
        Arena arena = Arena.ofConfined()) {
      MemorySegment time = arena.allocate(JAVA_LONG, 2);
      long size = arena.allocateFrom(JAVA_INT, 2 * Long.BYTES).address();
      if (Linux.call("getsockopt", socket.number(), SOL_SOCKET, option, time.address(), size) < 0) {
        return Optional.empty();
      }
      long nanos = nanos(time.getAtIndex(JAVA_LONG, 0), 1_000 * time.getAtIndex(JAVA_LONG, 1));
      return Optional.of(new CallTimeout(nanos == 0 ? Long.MAX_VALUE : nanos, result));
    }
  }
}
