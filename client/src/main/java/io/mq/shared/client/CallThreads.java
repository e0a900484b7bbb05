package io.mq.shared.client;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Threads for concurrent calls. */
public final class CallThreads {

  private CallThreads() {}

  /**
   * Returns an executor with a thread for each task. Closing it waits for all tasks.
   *
   * <p>Does not use virtual threads: the first one that waits for a socket starts a poller thread
   * in native code, and the JVM waits up to 300 ms for such threads when it exits, twice as long as
   * a command runs.
   */
  public static ExecutorService open() {
    return Executors.newThreadPerTaskExecutor(
        Thread.ofPlatform().daemon().name("call-", 0).factory());
  }
}
