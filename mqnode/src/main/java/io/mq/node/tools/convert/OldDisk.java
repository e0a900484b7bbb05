package io.mq.node.tools.convert;

import io.mq.node.raft.Frame;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.FileDisk;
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
final class OldDisk implements Disk {

  private static final int SHOWN_LAYOUT = 6;

  /** The files of a node of layout 1, except for its lock. */
  private static final Pattern NAME =
      Pattern.compile(
          "(damaged-)*(identity|origin|peers|repair|segment-[0-9]+\\.log|snapshot-[0-9]+\\.snap)"
              + "((\\.[0-9]+)?\\.tmp)?");

  private static final int MAX_FIRST_RECORD_BYTES = 64 << 10;

  private final Path directory;
  private final Disk disk;

  OldDisk(Path directory) throws IOException {
    this.directory = directory;
    this.disk = FileDisk.openReadOnly(directory);
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list().stream().filter(name -> NAME.matcher(name).matches()).toList();
  }

  @Override
  public DiskFile open(String name) throws IOException {
    if (!name.matches("identity|.*\\.(log|snap)")) {
      return disk.open(name);
    }
    ByteBuffer start = ByteBuffer.allocate(MAX_FIRST_RECORD_BYTES);
    try (DiskFile file = disk.open(name)) {
      file.read(0, start);
    }
    if (!Frame.isValidAt(start.flip(), 0)) {
      return disk.open(name); // The reader finds the damage.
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
    return new OldFile(disk.open(name), Frame.seal(shown), addedBytes);
  }

  /** A file whose first record is replaced by one that is {@code addedBytes} longer. */
  private record OldFile(DiskFile file, ByteBuffer first, int addedBytes) implements DiskFile {
    @Override
    public long size() throws IOException {
      return file.size() + addedBytes;
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      int count = Math.clamp(first.limit() - position, 0, target.remaining());
      if (count > 0) {
        target.put(first.slice((int) position, count));
      }
      return target.hasRemaining()
          ? count + file.read(position + count - addedBytes, target)
          : count;
    }

    @Override
    public void write(long position, List<ByteBuffer> buffers) throws IOException {
      throw readOnly();
    }

    @Override
    public void force() throws IOException {
      throw readOnly();
    }

    @Override
    public void resize(long size) throws IOException {
      throw readOnly();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  @Override
  public DiskFile create(String name) throws IOException {
    throw readOnly();
  }

  @Override
  public void rename(String from, String to) throws IOException {
    throw readOnly();
  }

  @Override
  public void delete(String name) throws IOException {
    throw readOnly();
  }

  @Override
  public void forceDirectory() throws IOException {
    throw readOnly();
  }

  @Override
  public long usableBytes() {
    return 0;
  }

  private static IOException readOnly() {
    return new IOException("the files of layout 1 are read-only");
  }
}
