package io.mq.node.storage;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The entries that remain of the log before the newest snapshot: those whose messages are still in
 * a queue.
 *
 * <p>They are in files {@code kept-0000000001.log}, {@code ...2.log}, and so on, which never
 * change. A snapshot names those that belong to it, so it decides at once for all of them: after a
 * crash, files that it does not name are deleted. The files are in the order of their entries and
 * do not overlap. Each ends with an index, from which blocks of about {@value #BLOCK_BYTES} bytes
 * are found.
 *
 * <p>Thread rule: safe for use by several threads, except that one thread at a time replaces files.
 */
public final class KeptEntries {

  static final int BLOCK_BYTES = 64 << 10;

  /** Limit on the blocks in memory. Consecutive messages are often in the same block. */
  private static final int CACHE_BYTES = 4 << 20;

  private static final int MAX_INDEXES = 64;

  /** The index of a file: first index and offset of each block, and the end of the last one. */
  private static final class BlockIndex {
    private final long[] firsts;
    private final int[] offsets;

    BlockIndex(int blocks) {
      firsts = new long[blocks];
      offsets = new int[blocks + 1];
    }
  }

  private record BlockId(long file, int number) {}

  private final Disk disk;
  private final Map<Long, BlockIndex> indexes = new LinkedHashMap<>();
  private final Map<BlockId, ByteBuffer> blocks = new LinkedHashMap<>();
  private long blockBytes;

  /** The current view, and earlier ones that are still in use, oldest first. */
  private final ArrayDeque<View> views = new ArrayDeque<>();

  /** Files that no view has any more and that are not deleted yet. */
  private final ArrayDeque<KeptFile> unused = new ArrayDeque<>();

  private long lastNumber;

  private KeptEntries(Disk disk, List<KeptFile> files) {
    this.disk = disk;
    views.add(new View(files));
  }

  /**
   * Opens the files that belong to the newest snapshot and deletes all others.
   *
   * @param snapshot name of the newest snapshot, if there is one
   * @throws SnapshotDamagedException if one is missing or has another size; nothing was changed
   */
  static KeptEntries open(Disk disk, String snapshot, List<KeptFile> files) throws IOException {
    KeptEntries kept = new KeptEntries(disk, files);
    List<String> names = disk.list();
    Set<String> needed = new HashSet<>();
    for (KeptFile file : files) {
      if (!names.contains(file.name()) || size(disk, file) != file.sizeBytes()) {
        throw new SnapshotDamagedException(
            new Damage(snapshot, 0, "its file " + file.name() + " is missing or incomplete"));
      }
      needed.add(file.name());
      kept.lastNumber = Math.max(kept.lastNumber, file.number());
    }
    for (String name : names) {
      if (FileNames.isKept(name) && !needed.contains(name)) {
        disk.delete(name);
      }
    }
    return kept;
  }

  private static long size(Disk disk, KeptFile file) throws IOException {
    try (DiskFile open = disk.open(file.name())) {
      return open.size();
    }
  }

  synchronized long nextNumber() {
    lastNumber++;
    return lastNumber;
  }

  /** Returns the current files, which stay readable until the view is closed. */
  public synchronized View view() {
    View current = views.getLast();
    current.users++;
    return current;
  }

  /** Replaces the files. Those that are no longer needed are deleted when no view has them. */
  void replace(List<KeptFile> files) throws IOException {
    synchronized (this) {
      View before = views.getLast();
      Set<KeptFile> needed = new HashSet<>(files);
      before.obsolete = before.files.stream().filter(file -> !needed.contains(file)).toList();
      views.addLast(new View(files));
    }
    deleteUnused();
  }

  /**
   * Deletes the next unused file; call this regularly. Deleting hundreds of megabytes at once can
   * stall every fsync on the disk. To keep up with fast consumers, deletes one percent of the
   * unused files if that is more.
   */
  public void deleteUnused() throws IOException {
    List<KeptFile> next = new ArrayList<>();
    synchronized (this) {
      while (views.size() > 1 && views.getFirst().users == 0) {
        unused.addAll(views.removeFirst().obsolete);
      }
      for (int count = (unused.size() + 99) / 100; count > 0; count--) {
        next.add(unused.removeFirst());
      }
      next.forEach(this::forget);
    }
    // Outside the lock, so that readers do not wait for the disk.
    for (KeptFile file : next) {
      disk.delete(file.name());
    }
  }

  private void forget(KeptFile file) {
    indexes.remove(file.number());
    Iterator<Map.Entry<BlockId, ByteBuffer>> all = blocks.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<BlockId, ByteBuffer> block = all.next();
      if (block.getKey().file() == file.number()) {
        blockBytes -= block.getValue().capacity();
        all.remove();
      }
    }
  }

  /** The files at a moment. */
  public final class View implements Closeable {

    private final List<KeptFile> files;
    private List<KeptFile> obsolete = List.of();
    private int users;

    /** The messages of a batch are in the same entry and mostly read one after the other. */
    private volatile Entry lastRead;

    private View(List<KeptFile> files) {
      this.files = List.copyOf(files);
    }

    /** Returns the files, in the order of their entries. */
    public List<KeptFile> files() {
      return files;
    }

    /**
     * Reads an entry.
     *
     * @throws IOException if it cannot be read. A damaged file is set aside, so that the next start
     *     finds the damage and another node can repair it
     */
    public Entry read(long index) throws IOException {
      Entry last = lastRead;
      if (last == null || last.index().value() != index) {
        last = find(index);
        lastRead = last;
      }
      return last;
    }

    private Entry find(long index) throws IOException {
      int at = fileWith(index);
      if (at == files.size() || !files.get(at).covers(index)) {
        throw new IllegalStateException("entry " + index + " was not kept");
      }
      KeptFile file = files.get(at);
      BlockIndex blocks = indexOf(file);
      int found = Arrays.binarySearch(blocks.firsts, index);
      int number = found >= 0 ? found : -found - 2;
      if (number >= 0) {
        ByteBuffer block = block(file, blocks, number);
        for (int offset = 0; offset < block.limit(); offset += frameBytes(file, block, offset)) {
          if (Entry.indexAt(block, offset).value() == index) {
            return entry(file, blocks.offsets[number], block, offset);
          }
        }
      }
      throw damaged(file, 0, "entry " + index + " cannot be found");
    }

    /**
     * Returns the first entries after {@code index}: up to {@code maxBytes}, or a single larger
     * one.
     */
    public List<Entry> entriesAfter(long index, int maxBytes) throws IOException {
      List<Entry> entries = new ArrayList<>();
      long bytes = 0;
      for (int at = fileWith(index + 1); at < files.size(); at++) {
        KeptFile file = files.get(at);
        BlockIndex blocks = indexOf(file);
        int found = Arrays.binarySearch(blocks.firsts, index + 1);
        for (int i = Math.max(0, found >= 0 ? found : -found - 2); i < blocks.firsts.length; i++) {
          ByteBuffer block = block(file, blocks, i);
          for (int offset = 0; offset < block.limit(); offset += frameBytes(file, block, offset)) {
            if (Entry.indexAt(block, offset).value() > index) {
              Entry entry = entry(file, blocks.offsets[i], block, offset);
              bytes += entry.sizeBytes();
              if (bytes > maxBytes && !entries.isEmpty()) {
                return entries;
              }
              entries.add(entry);
            }
          }
        }
      }
      return entries;
    }

    /** Returns the position of the first file that ends at {@code index} or later. */
    public int fileWith(long index) {
      int low = 0;
      int high = files.size();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (files.get(middle).last() < index) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    /** Allows the files to be deleted once they are obsolete. */
    @Override
    public void close() {
      synchronized (KeptEntries.this) {
        users--;
      }
    }
  }

  private Entry entry(KeptFile file, int blockOffset, ByteBuffer block, int offset)
      throws IOException {
    frameBytes(file, block, offset);
    try {
      return Entry.read(block, offset);
    } catch (IllegalArgumentException e) {
      throw damaged(file, blockOffset + offset, e.getMessage());
    }
  }

  /** Returns the size of an entry, behind which the block ends or has room for another one. */
  private int frameBytes(KeptFile file, ByteBuffer block, int offset) throws IOException {
    int size = Frame.sizeAt(block, offset);
    int left = block.limit() - offset;
    if (size < Entry.sizeBytes(0) || (size != left && size > left - Entry.sizeBytes(0))) {
      throw damaged(file, 0, "an entry of " + size + " bytes is too small or too large");
    }
    return size;
  }

  private BlockIndex indexOf(KeptFile file) throws IOException {
    synchronized (this) {
      BlockIndex known = indexes.get(file.number());
      if (known != null) {
        return known;
      }
    }
    ByteBuffer frame = read(file, file.entryBytes(), file.sizeBytes() - file.entryBytes());
    if (!Frame.isValidAt(frame, 0)) {
      throw damaged(file, file.entryBytes(), "the index cannot be read");
    }
    ByteBuffer payload = Frame.payloadAt(frame, 0);
    int count = payload.remaining() / KeptWriter.BLOCK_INDEX_BYTES;
    BlockIndex index = new BlockIndex(count);
    for (int i = 0; i < count; i++) {
      index.firsts[i] = payload.getLong();
      index.offsets[i] = payload.getInt();
    }
    index.offsets[count] = file.entryBytes();
    synchronized (this) {
      if (indexes.size() >= MAX_INDEXES) {
        indexes.remove(indexes.keySet().iterator().next());
      }
      indexes.put(file.number(), index);
    }
    return index;
  }

  private ByteBuffer block(KeptFile file, BlockIndex index, int number) throws IOException {
    BlockId id = new BlockId(file.number(), number);
    synchronized (this) {
      ByteBuffer known = blocks.get(id);
      if (known != null) {
        return known;
      }
    }
    int offset = index.offsets[number];
    ByteBuffer block = read(file, offset, index.offsets[number + 1] - offset);
    synchronized (this) {
      if (blocks.putIfAbsent(id, block) == null) {
        blockBytes += block.capacity();
      }
      Iterator<ByteBuffer> oldest = blocks.values().iterator();
      while (blockBytes > CACHE_BYTES) {
        blockBytes -= oldest.next().capacity();
        oldest.remove();
      }
    }
    return block;
  }

  private ByteBuffer read(KeptFile file, int offset, int size) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(size);
    try (DiskFile open = disk.open(file.name())) {
      open.read(offset, bytes);
    }
    return bytes.flip();
  }

  private IOException damaged(KeptFile file, long offset, String what) throws IOException {
    Damage damage = new Damage(file.name(), offset, what);
    RepairMarker.write(disk, "the log is damaged in " + damage.describe());
    RepairMarker.setAside(disk, file.name());
    return new IOException(damage.describe() + "; restart this node, and the others repair it");
  }
}
