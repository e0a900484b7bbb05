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

  /** Returns a backup. If it cannot be read, the client gets an error or a broken connection. */
  static HttpResponse of(HttpRequest request, Backup state, boolean isOpen) throws ApiException {
    // A client that cannot read the backup must not find that out only when it needs it.
    String readable = request.queryParam("version");
    if (readable != null
        && (!readable.matches("[0-9]{1,9}") || Integer.parseInt(readable) < BackupWriter.VERSION)) {
      throw ApiException.badRequest(
          "this node writes only backups of version %d; got version=%s; leave the parameter out"
              .formatted(BackupWriter.VERSION, readable));
    }
    return HttpResponse.stream("application/octet-stream", 0, out -> write(state, isOpen, out));
  }

  private static void write(Backup state, boolean isOpen, OutputStream out) throws ApiException {
    try {
      BackupWriter backup = new BackupWriter(new BackupStream(out), Instant.now(), isOpen);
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
