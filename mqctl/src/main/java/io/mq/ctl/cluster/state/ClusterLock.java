package io.mq.ctl.cluster.state;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Prevents two processes from changing the same cluster at the same time. */
public final class ClusterLock implements AutoCloseable {

  private static final long TIMEOUT_SECONDS = 60;

  /** The locks of this process, which closing any other descriptor of their file would release. */
  private static final Set<Path> TAKEN = new HashSet<>();

  private final Path file;
  private final FileChannel channel;

  private ClusterLock(Path file, FileChannel channel) {
    this.file = file;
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
      return new ClusterLock(folder.lockFile(), channel);
    } catch (IOException e) {
      throw ClusterException.failed("cannot lock " + folder.path() + ": " + e.getMessage() + ".");
    }
  }

  /** Runs an action under the lock, unless somebody holds that or the cluster is gone. */
  public static synchronized void ifFree(ClusterFolder folder, Runnable action) {
    if (TAKEN.contains(folder.lockFile())) {
      return;
    }
    try (FileChannel channel = FileChannel.open(folder.lockFile(), StandardOpenOption.WRITE)) {
      if (tryLock(channel) && folder.exists()) {
        action.run();
      }
    } catch (IOException e) {
      // The cluster has been removed.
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
    while (!tryTake(channel, folder.lockFile())) {
      if (System.nanoTime() - end >= 0) {
        channel.close();
        throw ClusterException.failed(
            "timed out after %s s waiting for another mqctl that changes cluster %s."
                .formatted(TIMEOUT_SECONDS, folder.name()));
      }
      Threads.sleep(20);
    }
  }

  private static synchronized boolean tryTake(FileChannel channel, Path file) throws IOException {
    return tryLock(channel) && TAKEN.add(file);
  }

  private static synchronized void release(FileChannel channel, Path file) throws IOException {
    TAKEN.remove(file);
    channel.close();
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
      release(channel, file);
    } catch (IOException e) {
      throw ClusterException.failed("cannot unlock the cluster: " + e.getMessage() + ".");
    }
  }
}
