package io.mq.node.storage.snapshot;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes entries to new files of {@link KeptEntries}. They are needed only once a snapshot names
 * them; until then, closing the writer deletes them.
 *
 * <p>Thread rule: used by one thread at a time, not necessarily that of the log.
 */
public final class KeptWriter implements Closeable {

  /** The {@link Frame} type of the index. */
  private static final byte INDEX = 11;

  static final int BLOCK_INDEX_BYTES = Long.BYTES + Integer.BYTES;

  /** Forces regularly, because a large backlog of dirty pages would slow down the log. */
  private static final int FORCE_EVERY_BYTES = 8 << 20;

  private final SnapshotStore store;
  private final int maxFileBytes;
  private final List<KeptFile> files = new ArrayList<>();
  private int returned;
  private Optional<DiskFile> file = Optional.empty();
  private long number;
  private long first;
  private long last;
  private int written;
  private int forced;

  /** The entries of the current block. */
  private final List<ByteBuffer> block = new ArrayList<>();

  private int blockBytes;
  private final List<Long> blockFirsts = new ArrayList<>();
  private final List<Integer> blockOffsets = new ArrayList<>();
  private boolean needed;

  KeptWriter(SnapshotStore store, int maxFileBytes) {
    this.store = store;
    this.maxFileBytes = maxFileBytes;
  }

  /**
   * Appends an entry, whose index must be higher than that of the last one.
   *
   * @throws DiskFullException if there is no room; close this writer and retry later
   */
  public void append(Entry entry) throws IOException {
    if (entry.index().value() <= last) {
      throw new IllegalArgumentException("entry " + entry + " follows entry " + last);
    }
    if (file.isPresent() && written + blockBytes + entry.sizeBytes() > maxFileBytes) {
      finishFile();
    }
    if (file.isEmpty()) {
      begin(entry);
    }
    if (block.isEmpty()) {
      blockFirsts.add(entry.index().value());
      blockOffsets.add(written);
    }
    block.add(entry.frame());
    blockBytes += entry.sizeBytes();
    last = entry.index().value();
    if (blockBytes >= KeptEntries.BLOCK_BYTES) {
      writeBlock();
    }
  }

  private void begin(Entry entry) throws IOException {
    number = store.kept().nextNumber();
    first = entry.index().value();
    written = 0;
    forced = 0;
    file = Optional.of(store.disk().create(FileNames.kept(number)));
  }

  private void writeBlock() throws IOException {
    store.checkRoom(blockBytes);
    file.orElseThrow().write(written, block);
    written += blockBytes;
    block.clear();
    blockBytes = 0;
    if (written - forced >= FORCE_EVERY_BYTES) {
      file.orElseThrow().force();
      forced = written;
    }
  }

  private void finishFile() throws IOException {
    if (!block.isEmpty()) {
      writeBlock();
    }
    ByteBuffer index = Frame.allocate(INDEX, blockFirsts.size() * BLOCK_INDEX_BYTES);
    for (int i = 0; i < blockFirsts.size(); i++) {
      index.putLong(blockFirsts.get(i)).putInt(blockOffsets.get(i));
    }
    int size = written + Frame.seal(index).remaining();
    DiskFile finished = file.orElseThrow();
    finished.write(written, List.of(index));
    finished.force();
    finished.close();
    files.add(new KeptFile(number, first, last, written, size, written, false));
    blockFirsts.clear();
    blockOffsets.clear();
    file = Optional.empty();
  }

  /** Makes everything durable and returns the files since the last call. */
  public List<KeptFile> finish() throws IOException {
    if (file.isPresent()) {
      finishFile();
      store.disk().forceDirectory();
    }
    List<KeptFile> added = List.copyOf(files.subList(returned, files.size()));
    returned = files.size();
    return added;
  }

  /**
   * Keeps the files when this writer is closed. Call this just before the snapshot that names them
   * is committed: if that fails halfway, the snapshot may be durable. Files without one are deleted
   * at the next start.
   */
  public void commit() {
    needed = true;
  }

  /** Deletes the files unless they were committed. */
  @Override
  public void close() throws IOException {
    if (file.isPresent()) {
      file.get().close();
      store.disk().deleteIfExists(FileNames.kept(number));
    }
    if (!needed) {
      for (KeptFile each : files) {
        store.disk().deleteIfExists(each.name());
      }
    }
  }
}
