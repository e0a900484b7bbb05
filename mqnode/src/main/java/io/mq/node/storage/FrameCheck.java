package io.mq.node.storage;

import io.mq.node.raft.Frame;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Verifies the checksums of a file in steps, with constant memory however large its frames are. The
 * file is open only during a step, so that its owner may delete it at any time.
 *
 * <p>Thread rule: used by one thread at a time.
 */
public final class FrameCheck {

  private static final int BUFFER_BYTES = 64 << 10;

  private final Disk disk;
  private final StoredFile file;
  private final ByteBuffer head = ByteBuffer.allocate(Frame.HEADER_BYTES);
  private CRC32C checksum = new CRC32C();
  private long position;
  private long frameStart;

  /** The bytes of the current frame that are still to come after its complete {@link #head}. */
  private int left;

  private Optional<Damage> damage = Optional.empty();

  public FrameCheck(Disk disk, StoredFile file) {
    this.disk = disk;
    this.file = file;
  }

  /** Verifies a whole file and returns its first damage. */
  public static Optional<Damage> verify(Disk disk, StoredFile file) {
    FrameCheck check = new FrameCheck(disk, file);
    check.step(Long.MAX_VALUE);
    return check.damage();
  }

  public String name() {
    return file.name();
  }

  public boolean isDone() {
    return damage.isPresent() || position == file.frameBytes();
  }

  public Optional<Damage> damage() {
    return damage;
  }

  /** Verifies up to {@code maxBytes} more. Returns how many it has verified. */
  public long step(long maxBytes) {
    long start = position;
    long end = start + Math.min(maxBytes, file.frameBytes() - start);
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, end - start));
    try (DiskFile open = disk.open(file.name())) {
      while (damage.isEmpty() && position < end) {
        int wanted = (int) Math.min(buffer.capacity(), end - position);
        if (open.size() < file.sizeBytes()
            || open.read(position, buffer.clear().limit(wanted)) < wanted) {
          damage = Optional.of(Damage.cutShort(file.name(), open.size()));
        } else {
          consume(buffer.flip());
        }
      }
    } catch (IOException e) {
      damage = Optional.of(Damage.unreadable(file.name(), position, e));
    }
    return position - start;
  }

  private void consume(ByteBuffer bytes) {
    while (damage.isEmpty() && bytes.hasRemaining()) {
      if (head.hasRemaining()) {
        head.put(bytes.get());
        position++;
        if (!head.hasRemaining()) {
          beginFrame();
        }
      } else {
        int count = Math.min(left, bytes.remaining());
        checksum.update(bytes.slice(bytes.position(), count));
        bytes.position(bytes.position() + count);
        position += count;
        left -= count;
        if (left == 0) {
          endFrame();
        }
      }
    }
  }

  private void beginFrame() {
    left = head.getInt(0);
    checksum = new CRC32C();
    checksum.update(head.slice(0, Integer.BYTES));
    long after = file.frameBytes() - position - left;
    if (left < 1 || (after != 0 && after <= Frame.HEADER_BYTES)) {
      damage = Optional.of(new Damage(file.name(), frameStart, "the length of a record is wrong"));
    }
  }

  private void endFrame() {
    if ((int) checksum.getValue() != Frame.checksumAt(head, 0)) {
      damage = Optional.of(new Damage(file.name(), frameStart, "the checksum does not match"));
    }
    frameStart = position;
    head.clear();
  }
}
