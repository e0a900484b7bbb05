package io.mq.ctl.cluster.state;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/** Prevents two processes from changing the same cluster at the same time. */
public final class ClusterLock implements AutoCloseable {

  private static final long TIMEOUT_SECONDS = 60;

  private final FileChannel channel;

  private ClusterLock(FileChannel channel) {
    this.channel = channel;
  }

  /** Creates the directory if needed, and waits for the lock. */
  public static ClusterLock take(ClusterFolder folder) {
    try {
      Files.createDirectories(folder.path());
      FileChannel channel =
          FileChannel.open(folder.lockFile(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      await(channel, folder);
      folder.makePrivate();
      return new ClusterLock(channel);
    } catch (IOException e) {
      throw ClusterException.failed("cannot lock " + folder.path() + ": " + e.getMessage() + ".");
    }
  }

  /** Returns true if a process holds the lock. */
  static boolean isHeld(ClusterFolder folder) {
    if (!Files.exists(folder.lockFile())) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(folder.lockFile(), StandardOpenOption.WRITE)) {
      return !tryLock(channel);
    } catch (IOException e) {
      return false;
    }
  }

  private static void await(FileChannel channel, ClusterFolder folder) throws IOException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (!tryLock(channel)) {
      if (System.nanoTime() - end >= 0) {
        channel.close();
        throw ClusterException.failed(
            "timed out after %s s waiting for another mqctl that changes cluster %s."
                .formatted(TIMEOUT_SECONDS, folder.name()));
      }
      Threads.sleep(20);
    }
  }

  static boolean tryLock(FileChannel channel) throws IOException {
    try {
      FileLock lock = channel.tryLock();
      return lock != null;
    } catch (OverlappingFileLockException e) {
      // Another thread of this process holds it.
      return false;
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw ClusterException.failed("cannot unlock the cluster: " + e.getMessage() + ".");
    }
  }
}
