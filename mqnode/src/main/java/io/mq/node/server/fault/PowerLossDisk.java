package io.mq.node.server.fault;

import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A disk that can simulate a power failure. {@link #dropUnsynced} undoes every write since the last
 * force of its file, and every creation and rename since the last force of the directory. The
 * process must exit right after that.
 *
 * <p>The overhead is small: old bytes are saved only where a write replaces durable data other than
 * zeros, and the log writes into preallocated zeros.
 *
 * <p>Thread rule: as for the wrapped disk. {@link #dropUnsynced} may be called by any thread; later
 * operations by any thread block forever.
 */
public final class PowerLossDisk extends ForwardingDisk {

  /** A directory change that is not durable yet. */
  private sealed interface Change {
    record Created(String name) implements Change {}

    record Renamed(String from, String to) implements Change {}
  }

  private final Disk disk;
  private final Map<String, Unforced> files = new ConcurrentHashMap<>();
  private final List<Change> changes = new ArrayList<>();
  private volatile boolean powerLost;

  /** Wraps {@code disk}. */
  public PowerLossDisk(Disk disk) {
    super(disk);
    this.disk = disk;
  }

  /**
   * Undoes everything that was not forced. Forces in progress never return.
   *
   * @return the number of written bytes that were lost
   */
  public long dropUnsynced() throws IOException {
    powerLost = true;
    long bytes = 0;
    for (Map.Entry<String, Unforced> file : files.entrySet()) {
      bytes += file.getValue().undo(disk, file.getKey());
    }
    synchronized (changes) {
      for (Change change : changes.reversed()) {
        switch (change) {
          case Change.Created(String name) -> disk.delete(name);
          case Change.Renamed(String from, String to) -> disk.rename(to, from);
        }
      }
      changes.clear();
    }
    return bytes;
  }

  @Override
  public DiskFile create(String name) throws IOException {
    synchronized (changes) {
      blockIfPowerLost(changes);
      DiskFile file = disk.create(name);
      changes.add(new Change.Created(name));
      return opened(name, file);
    }
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return opened(name, disk.open(name));
  }

  private DiskFile opened(String name, DiskFile file) throws IOException {
    Unforced unforced = files.get(name);
    if (unforced == null) {
      unforced = new Unforced(file.size());
      files.put(name, unforced);
    }
    unforced.opened(file);
    return new TrackedFile(file, unforced);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    synchronized (changes) {
      blockIfPowerLost(changes);
      // Does not restore the replaced file: keeping a copy would cost too much.
      boolean replaces = disk.list().contains(to);
      disk.rename(from, to);
      if (replaces) {
        dropChangesOf(from);
      } else {
        changes.add(new Change.Renamed(from, to));
      }
      files.remove(to);
      Unforced unforced = files.remove(from);
      if (unforced != null) {
        files.put(to, unforced);
      }
    }
  }

  /** A real disk may make a deletion durable at any time. This one always does so at once. */
  @Override
  public void delete(String name) throws IOException {
    synchronized (changes) {
      blockIfPowerLost(changes);
      disk.delete(name);
      files.remove(name);
      dropChangesOf(name);
    }
  }

  /** Removes the pending changes that led to this name, back to the creation of the file. */
  private void dropChangesOf(String name) {
    String known = name;
    for (int i = changes.size() - 1; i >= 0; i--) {
      String current = known;
      switch (changes.get(i)) {
        case Change.Created(String created) when created.equals(current) -> changes.remove(i);
        case Change.Renamed(String from, String to) when to.equals(current) -> {
          changes.remove(i);
          known = from;
        }
        case Change.Created _, Change.Renamed _ -> {}
      }
    }
  }

  @Override
  public void forceDirectory() throws IOException {
    disk.forceDirectory();
    synchronized (changes) {
      blockIfPowerLost(changes);
      changes.clear();
    }
  }

  /**
   * After a power failure no operation may complete or report a result. The wait releases the
   * caller's monitor, which {@link #dropUnsynced} needs.
   */
  private void blockIfPowerLost(Object monitor) {
    while (powerLost) {
      try {
        monitor.wait();
      } catch (InterruptedException e) {
        // No interrupt brings the power back.
      }
    }
  }

  /** The changes to one file since its last force. Guarded by itself. */
  private static final class Unforced {

    /** The old contents of an overwritten range; null stands for zeros. */
    private record Replaced(long position, long length, ByteBuffer bytes) {}

    private static final int ZERO_BYTES = 64 << 10;

    private final List<Replaced> replaced = new ArrayList<>();
    private DiskFile file;
    private long durableSize;
    private long zerosFrom;
    private long unforcedBytes;

    Unforced(long size) {
      durableSize = size;
      zerosFrom = size;
    }

    synchronized void opened(DiskFile opened) {
      file = opened;
    }

    synchronized void closed(DiskFile closed) {
      if (closed.equals(file)) {
        file = null;
      }
    }

    /** Must be called before the write. */
    void willWrite(DiskFile open, long position, long length) throws IOException {
      long end = Math.min(position + length, durableSize);
      if (position < end) {
        ByteBuffer old =
            position < zerosFrom ? open.read(position, Math.toIntExact(end - position)) : null;
        replaced.add(new Replaced(position, end - position, old));
      }
      zerosFrom = Math.max(zerosFrom, position + length);
      unforcedBytes += length;
    }

    /** Must be called before the resize. */
    void willResize(DiskFile open, long size) throws IOException {
      long current = open.size();
      if (size < current) {
        willWrite(open, size, current - size);
        zerosFrom = Math.min(zerosFrom, size);
      } else {
        zerosFrom = Math.min(zerosFrom, current);
      }
    }

    synchronized void forced(long size) {
      replaced.clear();
      unforcedBytes = 0;
      durableSize = size;
    }

    synchronized long undo(Disk disk, String name) throws IOException {
      if (replaced.isEmpty()
          && unforcedBytes == 0
          && (file == null || file.size() == durableSize)) {
        return 0;
      }
      DiskFile target = file != null ? file : disk.open(name);
      if (target.size() != durableSize) {
        target.resize(durableSize);
      }
      for (Replaced old : replaced.reversed()) {
        if (old.bytes() != null) {
          target.write(old.position(), List.of(old.bytes()));
        } else {
          for (long at = 0; at < old.length(); at += ZERO_BYTES) {
            int size = (int) Math.min(ZERO_BYTES, old.length() - at);
            target.write(old.position() + at, List.of(ByteBuffer.allocate(size)));
          }
        }
      }
      if (file == null) {
        target.close();
      }
      return unforcedBytes;
    }
  }

  private final class TrackedFile extends ForwardingFile {

    private final DiskFile file;
    private final Unforced unforced;

    TrackedFile(DiskFile file, Unforced unforced) {
      super(file);
      this.file = file;
      this.unforced = unforced;
    }

    @Override
    public void write(long position, List<ByteBuffer> buffers) throws IOException {
      long length = buffers.stream().mapToLong(ByteBuffer::remaining).sum();
      synchronized (unforced) {
        blockIfPowerLost(unforced);
        unforced.willWrite(file, position, length);
        file.write(position, buffers);
      }
    }

    @Override
    public void force() throws IOException {
      long size = file.size();
      file.force();
      synchronized (unforced) {
        blockIfPowerLost(unforced);
        unforced.forced(size);
      }
    }

    @Override
    public void resize(long size) throws IOException {
      synchronized (unforced) {
        blockIfPowerLost(unforced);
        unforced.willResize(file, size);
        file.resize(size);
      }
    }

    @Override
    public void close() throws IOException {
      unforced.closed(file);
      file.close();
    }
  }
}
