package io.mq.ctl.cluster.backup;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.backup.BackupDamagedException;
import io.mq.shared.backup.BackupReader;
import io.mq.shared.backup.BackupSummary;
import io.mq.shared.files.AtomicFile;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Saves the queues of a running cluster in a file. The file appears under its name only when it is
 * complete, verified and on disk.
 */
public final class Backup {

  private static final long POLL_MILLIS = 100;

  private final ClusterState state;
  private final AdminClient admin;
  private final Progress progress;

  private Backup(ClusterState state, AdminClient admin, Progress progress) {
    this.state = state;
    this.admin = admin;
    this.progress = progress;
  }

  /**
   * Saves all queues in a file, which appears only when it is complete.
   *
   * @param timeoutMillis how long to look for a leader and retry
   */
  public static BackupSummary save(
      Cluster cluster, Path file, long timeoutMillis, Progress progress) {
    cluster.requireMqnode("back up the queues");
    return new Backup(cluster.currentState(), cluster.admin(), progress).save(file, timeoutMillis);
  }

  /**
   * Verifies a file.
   *
   * @throws ClusterException if it is no complete backup
   */
  public static BackupSummary verify(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return BackupReader.verify(in);
    } catch (BackupDamagedException e) {
      throw ClusterException.usage("backup " + file + " cannot be used: " + e.getMessage() + ".");
    } catch (IOException e) {
      throw ClusterException.usage("cannot read backup " + reason(e) + ".");
    }
  }

  /**
   * Saves the queues. If the leader is lost meanwhile, it begins again with the next one.
   *
   * @param timeoutMillis after which no further attempt begins
   */
  private BackupSummary save(Path file, long timeoutMillis) {
    try (AtomicFile next = AtomicFile.replacing(file)) {
      next.draft().toFile().deleteOnExit(); // For Ctrl-C.
      BackupSummary saved = receive(next.draft(), timeoutMillis);
      next.commit();
      return saved;
    } catch (IOException e) {
      throw ClusterException.failed("cannot write " + reason(e) + ".");
    }
  }

  private BackupSummary receive(Path part, long timeoutMillis) throws IOException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    String told = "";
    while (true) {
      String trouble;
      boolean retryable = true;
      ClusterHealth health = ClusterHealth.of(state, admin);
      Optional<NodeHealth> leader = health.leader();
      if (leader.isEmpty()) {
        trouble = "there is no leader";
      } else {
        progress.node(leader.get().id(), "sends the backup");
        try (FileChannel out = FileChannel.open(part, StandardOpenOption.WRITE)) {
          out.truncate(0);
          BackupSummary received =
              admin.backup(leader.get().node(), in -> BackupReader.verify(new Copied(in, out)));
          out.force(true);
          return received;
        } catch (UncheckedIOException e) {
          // This machine's disk has failed, which no other attempt would cure.
          throw e.getCause();
        } catch (IOException e) {
          retryable = !(e instanceof AdminClient.RefusedException refused) || refused.isRetryable();
          trouble = "the backup from " + leader.get().id() + " failed: " + e.getMessage();
        }
      }
      if (!retryable || System.nanoTime() - end >= 0) {
        throw ClusterException.unreachable(trouble + "; nothing was written.");
      }
      if (!trouble.equals(told)) {
        progress.note(trouble + "; trying again.");
        told = trouble;
      }
      Threads.sleep(POLL_MILLIS);
    }
  }

  /** The message of such exceptions is the file's name alone. */
  private static String reason(IOException e) {
    return switch (e) {
      case java.nio.file.NoSuchFileException missing -> missing.getFile() + ": it does not exist";
      case java.nio.file.AccessDeniedException denied -> denied.getFile() + ": permission denied";
      default -> e.getMessage();
    };
  }

  /** Writes to a file what is read through it. */
  private static final class Copied extends FilterInputStream {
    private final FileChannel out;

    Copied(InputStream in, FileChannel out) {
      super(in);
      this.out = out;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted");
      }
      int count = super.read(bytes, offset, length);
      if (count > 0) {
        ByteBuffer piece = ByteBuffer.wrap(bytes, offset, count);
        try {
          while (piece.hasRemaining()) {
            out.write(piece);
          }
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return count;
    }
  }
}
