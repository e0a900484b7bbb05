package io.mq.ctl.e2e;

import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.cli.output.StdoutCalls;
import java.io.FileDescriptor;
import java.io.PrintWriter;
import java.util.OptionalInt;

/** Answers for a real pipe of Linux as macOS would, by {@code bsd/kern/sys_pipe.c} of XNU. */
final class MacOsCalls implements StdoutCalls {

  static PrintWriter stdout() {
    return new StandardStream(FileDescriptor.out, false, new MacOsCalls());
  }

  @Override
  public boolean isLinux() {
    return false;
  }

  /** The size is that of the read end's buffer, which is freed with the reader. */
  @Override
  public Stat stat() {
    Type type = NATIVE.stat().type();
    int unread = type == Type.PIPE ? NATIVE.readable() : 0;
    return new Stat(type, 0, (poll(POLLOUT) & POLLHUP) == 0 ? unread : 0);
  }

  /** The write end has no buffer. */
  @Override
  public int readable() {
    return 0;
  }

  @Override
  public OptionalInt queued() {
    return OptionalInt.empty();
  }

  /** Without events, no filter is registered. With one, the end of the reader is a hang-up. */
  @Override
  public int poll(int events) {
    if (events == 0) {
      return 0;
    }
    int answer = NATIVE.poll(events);
    return (answer & (POLLERR | POLLHUP)) == 0 ? answer : POLLHUP;
  }
}
