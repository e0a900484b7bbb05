package io.mq.ctl.cli.output;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mq.ctl.os.linux.Linux;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;

/** Asks the kernel about stdout. Goes through the JDK where the systems' structs differ. */
final class NativeStdoutCalls implements StdoutCalls {

  private static final int STDOUT = 1;
  private static final int FILE_TYPE = 0xf000;
  private static final int FIFO = 0x1000;
  private static final int SOCKET = 0xc000;

  // These values are those of Linux.
  private static final int SOL_SOCKET = 1;
  private static final int SO_DOMAIN = 39;
  private static final int AF_UNIX = 1;
  private static final long SIOCOUTQ = 0x5411;

  private final FileInputStream content = new FileInputStream(FileDescriptor.out);

  @Override
  public boolean isLinux() {
    return System.getProperty("os.name").equals("Linux");
  }

  @Override
  public Stat stat() {
    try {
      Map<String, Object> stat = Files.readAttributes(Path.of("/dev/fd/1"), "unix:mode,nlink,size");
      Type type =
          switch ((int) stat.get("mode") & FILE_TYPE) {
            case FIFO -> Type.PIPE;
            case SOCKET -> Type.SOCKET;
            default -> Type.OTHER;
          };
      return new Stat(type, (int) stat.get("nlink"), (long) stat.get("size"));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot ask what stdout is: " + e.getMessage(), e);
    }
  }

  @Override
  public int readable() {
    try {
      return content.available();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot ask what stdout holds: " + e.getMessage(), e);
    }
  }

  @Override
  public OptionalInt queued() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment answer = arena.allocate(JAVA_INT);
      long length = arena.allocateFrom(JAVA_INT, Integer.BYTES).address();
      // For TCP, the count would only tell what the other kernel has received.
      boolean isUnixSocket =
          isLinux()
              && Linux.call("getsockopt", STDOUT, SOL_SOCKET, SO_DOMAIN, answer.address(), length)
                  == 0
              && answer.get(JAVA_INT, 0) == AF_UNIX;
      return isUnixSocket && Linux.call("ioctl", STDOUT, SIOCOUTQ, answer.address()) == 0
          ? OptionalInt.of(answer.get(JAVA_INT, 0))
          : OptionalInt.empty();
    }
  }

  @Override
  public int poll(int events) {
    return Linux.poll(STDOUT, events);
  }
}
