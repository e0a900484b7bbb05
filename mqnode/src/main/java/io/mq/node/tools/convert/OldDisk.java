package io.mq.node.tools.convert;

import io.mq.node.raft.Frame;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.shared.wire.DataLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A read-only view in which the files of layout 1 look like those of layout 6. They differ only in
 * their first record: it has another layout number, and that of a snapshot lists no kept files.
 */
final class OldDisk extends ForwardingDisk {

  private static final int SHOWN_LAYOUT = 6;

  /** The files of a node of layout 1, except for its lock. */
  private static final Pattern NAME =
      Pattern.compile(
          "(damaged-)*(identity|origin|peers|repair|segment-[0-9]+\\.log|snapshot-[0-9]+\\.snap)"
              + "((\\.[0-9]+)?\\.tmp)?");

  private static final int MAX_FIRST_RECORD_BYTES = 64 << 10;

  private final Path directory;

  OldDisk(Path directory) throws IOException {
    super(FileDisk.openReadOnly(directory));
    this.directory = directory;
  }

  @Override
  public List<String> list() throws IOException {
    return super.list().stream().filter(name -> NAME.matcher(name).matches()).toList();
  }

  @Override
  public DiskFile open(String name) throws IOException {
    if (!name.matches("identity|.*\\.(log|snap)")) {
      return super.open(name);
    }
    ByteBuffer start;
    try (DiskFile file = super.open(name)) {
      start = file.read(0, MAX_FIRST_RECORD_BYTES);
    }
    if (!Frame.isValidAt(start, 0)) {
      return super.open(name); // The reader finds the damage.
    }
    if (start.getInt(DataLayout.OFFSET) != DataLayout.FIRST) {
      throw new IOException(
          "%s has layout %d, and only layout %d is converted; leave out its directory"
              .formatted(
                  directory.resolve(name), start.getInt(DataLayout.OFFSET), DataLayout.FIRST));
    }
    ByteBuffer payload = Frame.payloadAt(start, 0);
    int addedBytes = name.endsWith(".snap") ? Integer.BYTES : 0; // A count of 0.
    ByteBuffer shown = Frame.allocate(Frame.typeAt(start, 0), payload.remaining() + addedBytes);
    shown.put(payload).putInt(DataLayout.OFFSET, SHOWN_LAYOUT);
    return new OldFile(super.open(name), Frame.seal(shown), addedBytes);
  }

  /** A file whose first record is replaced by one that is {@code addedBytes} longer. */
  private static final class OldFile extends ForwardingFile {
    private final ByteBuffer first;
    private final int addedBytes;

    OldFile(DiskFile file, ByteBuffer first, int addedBytes) {
      super(file);
      this.first = first;
      this.addedBytes = addedBytes;
    }

    @Override
    public long size() throws IOException {
      return super.size() + addedBytes;
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      int count = Math.clamp(first.limit() - position, 0, target.remaining());
      if (count > 0) {
        target.put(first.slice((int) position, count));
      }
      return target.hasRemaining()
          ? count + super.read(position + count - addedBytes, target)
          : count;
    }
  }
}
