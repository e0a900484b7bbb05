package io.mq.node.storage;

import io.mq.node.raft.Frame;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;

/**
 * The file {@code log-end}: how far the log has been durable. A segment cannot prove that alone,
 * because whatever takes away its end takes the proof as well.
 *
 * <p>The file is overwritten after each force of the log, before anything is acknowledged, so it is
 * never ahead of the log. To spare a second fsync, it is forced only with a new segment and now and
 * then. So it is exact after the process has ended, and may be behind after a power loss. It fits
 * into one sector and cannot be torn.
 *
 * <p>Thread-safe.
 */
public final class LogEnd implements Restorable, Closeable {

  /** The file name. */
  public static final String FILE = "log-end";

  private static final byte LOG_END = 13;
  private static final int PAYLOAD_BYTES = 4 * Long.BYTES + 1;
  private static final int FORCE_EVERY_BATCHES = 4096;

  /**
   * The contents of the file.
   *
   * @param segment the last segment
   * @param sizeBytes its size
   * @param batch the last batch that was forced
   * @param isUnderRepair repeats the {@link RepairMarker}, which might get lost like any file
   */
  record Position(long salt, long segment, long sizeBytes, long batch, boolean isUnderRepair) {

    ByteBuffer encode() {
      ByteBuffer frame = Frame.allocate(LOG_END, PAYLOAD_BYTES);
      frame.putLong(salt).putLong(segment).putLong(sizeBytes).putLong(batch);
      return Frame.seal(frame.put((byte) (isUnderRepair ? 1 : 0)));
    }
  }

  private final Disk disk;
  private DiskFile file;
  private Position position;

  /** Durably records a position, whatever the file says now, and keeps it open. */
  LogEnd(Disk disk, Position position) throws IOException {
    this.disk = disk;
    this.position = position;
    SmallFile.replace(disk, FILE, position.encode());
    file = disk.open(FILE);
  }

  /** Returns empty if the file is damaged or missing, as it is in data of earlier releases. */
  static Optional<Position> read(Disk disk) throws IOException {
    if (SmallFile.verify(disk, FILE).isPresent()) {
      return Optional.empty();
    }
    return SmallFile.read(disk, FILE, LOG_END)
        .filter(in -> in.remaining() == PAYLOAD_BYTES)
        .map(in ->
            new Position(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.get() == 1));
  }

  /**
   * Returns the damage of a last segment that has shrunk, even if it has lost only unused space.
   */
  public static Optional<Damage> verifySize(Disk disk) throws IOException {
    Optional<Position> end = read(disk);
    String name = FileNames.segment(end.map(Position::segment).orElse(0L));
    try (DiskFile segment = disk.open(name)) {
      return segment.size() < end.map(Position::sizeBytes).orElse(0L)
          ? Optional.of(Damage.cutShort(name, segment.size()))
          : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty(); // Reading the log reports this.
    }
  }

  /** Records that a segment exists, and that the batches up to {@code batch} were forced. */
  synchronized void advance(long segment, long sizeBytes, long batch) throws IOException {
    boolean forces = segment != position.segment() || batch % FORCE_EVERY_BATCHES == 0;
    write(new Position(position.salt(), segment, sizeBytes, batch, position.isUnderRepair()));
    if (forces) {
      file.force();
    }
  }

  synchronized boolean isUnderRepair() {
    return position.isUnderRepair();
  }

  /** Durably records the end of a repair. */
  synchronized void repaired() throws IOException {
    write(
        new Position(
            position.salt(), position.segment(), position.sizeBytes(), position.batch(), false));
    file.force();
  }

  synchronized void force() throws IOException {
    file.force();
  }

  private void write(Position next) throws IOException {
    position = next;
    file.write(0, List.of(next.encode()));
  }

  @Override
  public synchronized List<Damage> restore() throws IOException {
    List<Damage> damages = SmallFile.restore(disk, FILE, position.encode());
    if (!damages.isEmpty()) {
      file.close();
      file = disk.open(FILE);
    }
    return damages;
  }

  @Override
  public synchronized void close() throws IOException {
    file.close();
  }
}
