package io.mq.ctl.os.sandbox.view;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.linux.MountCalls;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;

/**
 * An open folder or namespace. A path through another process's entry in {@code /proc} would lead
 * to the real files once its pid is used again, and so would one in which a link has appeared.
 */
record Handle(int descriptor) implements AutoCloseable {

  private static final long PID = ProcessHandle.current().pid();

  static Handle open(Path path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int flags = Linux.O_PATH | Linux.O_CLOEXEC;
      int descriptor = Linux.call("open", MountCalls.name(arena, path), flags);
      if (descriptor < 0) {
        throw new IOException("cannot open " + path + ": errno " + -descriptor);
      }
      return new Handle(descriptor);
    }
  }

  /** Returns a link to it, which children can use too. */
  Path link() {
    return Path.of("/proc/" + PID + "/fd/" + descriptor);
  }

  /** Returns a path to the folder that does not end in a link. */
  Path folder() {
    return link().resolve(".");
  }

  @Override
  public void close() {
    Linux.call("close", descriptor);
  }
}
