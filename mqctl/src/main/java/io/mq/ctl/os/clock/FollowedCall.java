package io.mq.ctl.os.clock;

import java.io.IOException;

/** What is left to do when a running system call returns. */
interface FollowedCall {

  /** Handles the exit of the call. Returns true if it has made the thread begin another one. */
  boolean returned(StoppedThread thread, Registers registers) throws IOException;

  /** Returns true if the call waits for a deadline, and must start again when the clock moves. */
  default boolean isWait() {
    return false;
  }

  /** Is called last, also if the thread has ended in the call. */
  default void release() {}
}
