package io.mq.ctl.cli.output;

import java.util.OptionalInt;

/** The system calls that mqctl makes about stdout. Linux and macOS answer them differently. */
public interface StdoutCalls {

  /** The calls of this machine. */
  StdoutCalls NATIVE = new NativeStdoutCalls();

  // These events of poll have the same values on both systems.
  int POLLOUT = 0x4;
  int POLLERR = 0x8;
  int POLLHUP = 0x10;

  /** The kinds of file that matter for output. */
  enum Type {
    PIPE,
    SOCKET,
    OTHER
  }

  /** The answer of {@code fstat}. */
  record Stat(Type type, int links, long size) {}

  boolean isLinux();

  Stat stat();

  /** Returns the answer of {@code FIONREAD}. */
  int readable();

  /** Returns the answer of {@code SIOCOUTQ}; empty unless stdout is a Unix socket of Linux. */
  OptionalInt queued();

  /** Returns those of the events that stdout has now, and any error. */
  int poll(int events);
}
