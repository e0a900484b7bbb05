package io.mq.node.server.http;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Gives each task a virtual thread, on a bounded number of platform threads. Thread-safe. */
final class RequestThreads implements Executor {

  /**
   * A virtual thread that loads or initializes a class keeps its carrier thread, also while it
   * waits for a lock. If the first requests of a node fill all carriers in this way, the holder of
   * that lock never runs again and the ports stay silent. By default there is one carrier per core.
   */
  private static final String CARRIER_THREADS = "jdk.virtualThreadScheduler.parallelism";

  private static final int MIN_CARRIER_THREADS = 32;

  static {
    if (System.getProperty(CARRIER_THREADS) == null) {
      int cores = Runtime.getRuntime().availableProcessors();
      System.setProperty(CARRIER_THREADS, Integer.toString(Math.max(cores, MIN_CARRIER_THREADS)));
    }
  }

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  @Override
  public void execute(Runnable task) {
    try {
      threads.execute(task);
    } catch (OutOfMemoryError refusal) {
      // Once the host has refused a carrier thread, requests can hang for good. Jetty would
      // catch the error, and the node would look alive without serving.
      Thread.currentThread()
          .getUncaughtExceptionHandler()
          .uncaughtException(Thread.currentThread(), refusal);
      throw refusal;
    }
  }

  /** Interrupts all tasks. */
  void stop() {
    threads.shutdownNow();
  }
}
