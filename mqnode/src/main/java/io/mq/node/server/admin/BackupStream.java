package io.mq.node.server.admin;

import io.mq.node.replica.snapshot.Backup;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.shared.backup.BackupWriter;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Sends a backup to a client, for at most {@value #MAX_MINUTES} minutes. */
final class BackupStream extends OutputStream {

  private static final long MAX_MINUTES = 10;

  private final OutputStream out;
  private final long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(MAX_MINUTES);

  private BackupStream(OutputStream out) {
    this.out = out;
  }

  /**
   * Returns the newest version of the format that the client can read. An mqctl that names none
   * verifies the backup with a reader that rejects version 3.
   */
  private static int version(HttpRequest request) throws ApiException {
    String asked = request.queryParam("version");
    if (asked == null) {
      return BackupWriter.OLDEST_VERSION;
    }
    if (!asked.matches("[0-9]{1,9}") || Integer.parseInt(asked) < BackupWriter.OLDEST_VERSION) {
      throw ApiException.badRequest(
          "version must be a number of at least " + BackupWriter.OLDEST_VERSION + "; got " + asked);
    }
    return Math.min(Integer.parseInt(asked), BackupWriter.NEWEST_VERSION);
  }

  /** Returns a backup. If it cannot be read, the client gets an error or a broken connection. */
  static HttpResponse of(HttpRequest request, Backup state) throws ApiException {
    int version = version(request);
    return HttpResponse.stream("application/octet-stream", 0, out -> write(state, version, out));
  }

  private static void write(Backup state, int version, OutputStream out) throws ApiException {
    try {
      BackupWriter backup = new BackupWriter(new BackupStream(out), Instant.now(), version);
      state.writeTo(
          backup,
          () -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SnapshotFiles.REREAD_MILLIS)));
      backup.finish();
    } catch (IOException e) {
      throw new ApiException(
          ErrorCode.INTERNAL, "the backup failed: " + e.getMessage() + "; see mqctl explain");
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (System.nanoTime() - deadline > 0) {
      throw new IOException("the client is too slow");
    }
    out.write(bytes, offset, length);
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }
}
