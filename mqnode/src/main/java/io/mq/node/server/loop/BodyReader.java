package io.mq.node.server.loop;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.snapshot.KeptEntries;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reads the bodies of older messages on its own thread. The limit on pending requests also limits
 * the reads that wait.
 */
final class BodyReader {

  private final KeptEntries entries;
  private final ExecutorService thread;
  private final Executor delayed;
  private volatile boolean isClosed;

  /** Creates the reader. */
  BodyReader(ThreadFactory threads, KeptEntries entries) {
    this.entries = entries;
    this.thread = Executors.newSingleThreadExecutor(threads);
    this.delayed =
        CompletableFuture.delayedExecutor(
            SnapshotFiles.REREAD_MILLIS, TimeUnit.MILLISECONDS, thread);
  }

  /** Starts the thread now, because the host may refuse one later. */
  void start() {
    thread.execute(() -> {});
  }

  /**
   * Reads bodies whose entries are kept now. Waits for the repair of a damaged file.
   *
   * @param whenRead called on the reader's thread; with an empty list if the repair takes too long
   */
  void read(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
    KeptEntries.View kept = entries.view();
    // Other reads go on meanwhile.
    Consumer<Runnable> later = read -> run(delayed, kept, read);
    run(thread, kept, () -> SnapshotFiles.readMessages(kept, bodies, later, whenRead));
  }

  private void run(Executor executor, KeptEntries.View kept, Runnable read) {
    executor.execute(() -> {
      if (isClosed) {
        kept.close();
      } else {
        read.run();
      }
    });
  }

  /** Finishes the current read and drops the others. */
  void close() throws InterruptedException {
    isClosed = true;
    thread.shutdown(); // Does not interrupt the read, which would fail like one of a broken disk.
    thread.awaitTermination(1, TimeUnit.MINUTES);
  }
}
