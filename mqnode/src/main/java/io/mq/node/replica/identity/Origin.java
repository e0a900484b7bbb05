package io.mq.node.replica.identity;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Frame;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.MirroredFile;
import io.mq.node.storage.Restorable;
import io.mq.node.storage.disk.Disk;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The initial state of a data directory, in its file {@code origin}. Written once, before the log
 * is created. Later changes to the configuration file of the node do not affect it.
 *
 * @param incarnation random number of this directory; a node that returns with another one has lost
 *     its votes and entries (lesson 26)
 * @param initial the members before the first log entry
 */
public record Origin(long incarnation, Configuration initial) {

  /** The file name. */
  public static final String FILE = FileNames.ORIGIN;

  private static final byte ORIGIN = 11;

  /** Writes the file and its copy durably, replacing those left by an interrupted creation. */
  public void create(Disk disk) throws IOException {
    MirroredFile.replace(disk, FILE, encode());
  }

  /** Returns what keeps the file and its copy intact. */
  public Restorable on(Disk disk) {
    return () -> MirroredFile.restore(disk, FILE, encode());
  }

  private ByteBuffer encode() {
    ByteBuffer configuration = initial.encode();
    ByteBuffer frame = Frame.allocate(ORIGIN, 8 + configuration.remaining());
    return Frame.seal(frame.putLong(incarnation).put(configuration));
  }

  /** Reads the file. Returns empty if both it and its copy are missing or damaged. */
  public static Optional<Origin> read(Disk disk) throws IOException {
    Optional<ByteBuffer> frame = MirroredFile.read(disk, FILE, ORIGIN);
    if (frame.isEmpty()) {
      return Optional.empty();
    }
    try {
      ByteBuffer payload = frame.get();
      return Optional.of(new Origin(payload.getLong(), Configuration.decode(payload)));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the incarnation in hexadecimal, as sent to peers. */
  public String incarnationText() {
    return Long.toHexString(incarnation);
  }
}
