package io.mq.node.storage.snapshot;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.storage.Damage;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The entries that remain of the log before the newest snapshot: those whose messages are still in
 * a queue. An entry may lack the messages that had left the queues when its file was written.
 *
 * <p>They are in files {@code kept-0000000001.log}, {@code ...2.log}, and so on, which never
 * change. A snapshot names those that belong to it, so it decides at once for all of them: after a
 * crash, files that it does not name are deleted. The files are in the order of their entries and
 * do not overlap. Each ends with an index, from which blocks of about {@value #BLOCK_BYTES} bytes
 * are found.
 *
 * <p>Damage in these files costs a node nothing that Raft relies on, because their entries are
 * committed. The file stays in place, the peers' copies of its entries are stored beside it, and
 * the next snapshot writes a new file from all of them.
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

    /** Returns the block in which an entry would be, or -1 if it is before the first. */
    int blockWith(long index) {
      int found = Arrays.binarySearch(firsts, index);
      return found >= 0 ? found : -found - 2;
    }
  }

  private record BlockId(long file, int number) {}

  private final Disk disk;
  private final Map<Long, BlockIndex> indexes = new LinkedHashMap<>();
  private final Map<BlockId, ByteBuffer> blocks = new LinkedHashMap<>();
  private long blockBytes;
  private final PartTables<BlockId> parts = new PartTables<>();

  /** The current view, and earlier ones that are still in use, oldest first. */
  private final ArrayDeque<View> views = new ArrayDeque<>();

  /** Files that no view has any more and that are not deleted yet. */
  private final ArrayDeque<KeptFile> unused = new ArrayDeque<>();

  /** The files in which damage was found, until they are deleted. */
  private final Map<KeptFile, Damage> damaged = new LinkedHashMap<>();

  /** For damaged files, the entries that each peer has sent. No snapshot names these files. */
  private final Map<KeptFile, Map<Integer, List<KeptFile>>> copies = new HashMap<>();

  private long lastNumber;

  private KeptEntries(Disk disk, List<KeptFile> files) {
    this.disk = disk;
    views.add(new View(files));
  }

  /** Opens the files that belong to the newest snapshot and deletes all others. */
  static KeptEntries open(Disk disk, List<KeptFile> files) throws IOException {
    KeptEntries kept = new KeptEntries(disk, files);
    List<String> names = disk.list();
    Set<String> needed = new HashSet<>();
    for (KeptFile file : files) {
      if (!names.contains(file.name())) {
        kept.damaged.put(file, Damage.missing(file.name()));
      } else if (size(disk, file) < file.sizeBytes()) {
        kept.damaged.put(file, Damage.cutShort(file.name(), size(disk, file)));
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

  /** Notes damage in a current file. */
  synchronized void noteDamage(Damage damage) {
    for (KeptFile file : views.getLast().files) {
      if (file.name().equals(damage.file())) {
        damaged.putIfAbsent(file, damage);
      }
    }
  }

  /** Returns the damage of the current files. */
  synchronized List<Damage> damages() {
    return damaged.keySet().stream().filter(views.getLast()::has).map(damaged::get).toList();
  }

  /** Returns the damaged files that are current, or that an open view may still read. */
  public synchronized List<KeptFile> damagedFiles() {
    return damaged.keySet().stream().filter(this::isInUse).toList();
  }

  private boolean isInUse(KeptFile file) {
    return views.stream().anyMatch(view -> view.has(file));
  }

  /** Returns true if damage was found in a file. */
  public synchronized boolean isDamaged(KeptFile file) {
    return damaged.containsKey(file);
  }

  /**
   * Takes over files with a peer's entries for a damaged file, in place of that peer's earlier
   * copy. Those of other peers stay, because each may have entries that the others lack.
   *
   * @param peer the position of the peer among all peers
   */
  public synchronized void addCopy(KeptFile file, int peer, List<KeptFile> copy) {
    List<KeptFile> dropped =
        isDamaged(file) ? copies.computeIfAbsent(file, _ -> new TreeMap<>()).put(peer, copy) : copy;
    if (dropped != null) {
      unused.addAll(dropped);
    }
  }

  private synchronized List<KeptFile> copyOf(KeptFile file) {
    return copies.getOrDefault(file, Map.of()).values().stream().flatMap(List::stream).toList();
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
      disk.deleteIfExists(file.name());
    }
  }

  private void forget(KeptFile file) {
    damaged.remove(file);
    unused.addAll(copyOf(file));
    copies.remove(file);
    uncache(file);
  }

  private synchronized void uncache(KeptFile file) {
    indexes.remove(file.number());
    parts.forget(block -> block.file() == file.number());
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
     * @param suffices tells whether an entry has the messages that the caller wants. A peer's copy
     *     may lack them, because the peer's queues are ahead of this node's
     * @throws KeptDamagedException if it cannot be read now
     */
    public Entry read(long index, Predicate<Entry> suffices) throws KeptDamagedException {
      Entry last = lastRead;
      if (last == null || last.index().value() != index || !suffices.test(last)) {
        last = find(index, suffices);
        lastRead = last;
      }
      return last;
    }

    /**
     * Reads one part of an entry, without the rest of it. Returns empty if there is damage, which
     * only {@link #read} can report or get round.
     */
    public Optional<PartTables.Part> readPart(
        long index, int position, PartTables.Splitter splitter) throws KeptDamagedException {
      KeptFile file = fileOf(index);
      if (isDamaged(file)) {
        return Optional.empty();
      }
      BlockIndex blocks = indexOf(file);
      int number = Math.max(0, blocks.blockWith(index));
      BlockId id = new BlockId(file.number(), number);
      int start = blocks.offsets[number];
      int blockSize = blocks.offsets[number + 1] - start;
      PartTables.Source<KeptDamagedException> source =
          (offset, size) -> {
            ByteBuffer block = size == blockSize ? block(file, blocks, number) : cached(id);
            return block != null && offset + size <= block.limit()
                ? block.slice(offset, size)
                : KeptEntries.this.read(file, start + offset, size);
          };
      return parts.read(id, blockSize, source, splitter, index, position);
    }

    private KeptFile fileOf(long index) {
      int at = fileWith(index);
      if (at == files.size() || !files.get(at).covers(index)) {
        throw new IllegalStateException("entry " + index + " was not kept");
      }
      return files.get(at);
    }

    private Entry find(long index, Predicate<Entry> suffices) throws KeptDamagedException {
      KeptFile file = fileOf(index);
      for (KeptFile copy : copyOf(file)) {
        try {
          if (copy.covers(index)) {
            Entry entry = entryIn(copy, index);
            if (suffices.test(entry)) {
              return entry;
            }
          }
        } catch (KeptDamagedException e) {
          // The peer lacks this entry. Another peer or the file itself may still have it.
        }
      }
      return entryIn(file, index);
    }

    /**
     * Returns the first entries after {@code index}: up to {@code maxBytes}, or a single larger
     * one.
     *
     * @throws KeptDamagedException if one of them may be missing
     */
    public List<Entry> entriesAfter(long index, int maxBytes) throws KeptDamagedException {
      return entriesBetween(index, Long.MAX_VALUE, maxBytes);
    }

    /** Like {@link #entriesAfter}, but reads no further than the entry {@code last}. */
    public List<Entry> entriesBetween(long index, long last, int maxBytes)
        throws KeptDamagedException {
      Excerpt excerpt = new Excerpt(index, last, maxBytes);
      for (int at = fileWith(index + 1);
          at < files.size() && excerpt.wants(files.get(at).first());
          at++) {
        excerpt.addFrom(files.get(at), false);
      }
      return excerpt.entries;
    }

    /** Like {@link #entriesBetween}, but leaves out what is damaged. */
    public List<Entry> readableBetween(long index, long last, int maxBytes) {
      Excerpt excerpt = new Excerpt(index, last, maxBytes);
      for (int at = fileWith(index + 1);
          at < files.size() && excerpt.wants(files.get(at).first());
          at++) {
        try {
          excerpt.addFrom(files.get(at), true);
        } catch (KeptDamagedException e) {
          // Without its index, nothing in this file can be found.
        }
      }
      return excerpt.entries;
    }

    private boolean has(KeptFile file) {
      int at = fileWith(file.first());
      return at < files.size() && files.get(at).equals(file);
    }

    private int fileWith(long index) {
      return KeptFile.search(files, index);
    }

    /** Allows the files to be deleted once they are obsolete. */
    @Override
    public void close() {
      synchronized (KeptEntries.this) {
        users--;
      }
    }
  }

  /** Consecutive entries up to an index and a size. */
  private final class Excerpt {
    private final List<Entry> entries = new ArrayList<>();
    private final long after;
    private final long last;
    private long roomBytes;

    Excerpt(long after, long last, int maxBytes) {
      this.after = after;
      this.last = last;
      this.roomBytes = maxBytes;
    }

    boolean wants(long index) {
      return roomBytes >= 0 && index <= last;
    }

    void addFrom(KeptFile file, boolean skipsDamage) throws KeptDamagedException {
      BlockIndex index = indexOf(file);
      for (int i = Math.max(0, index.blockWith(after + 1));
          i < index.firsts.length && wants(index.firsts[i]);
          i++) {
        try {
          addFrom(file, index, i, skipsDamage);
        } catch (KeptDamagedException e) {
          if (!skipsDamage) {
            throw e;
          }
        }
      }
    }

    /** Verifies also the entries that it passes over, whose index might be what is damaged. */
    private void addFrom(KeptFile file, BlockIndex index, int number, boolean skipsDamage)
        throws KeptDamagedException {
      ByteBuffer block = block(file, index, number);
      int offset = 0;
      for (; hasEntryAt(block, offset); offset += Frame.sizeAt(block, offset)) {
        if (Frame.isValidAt(block, offset)) {
          add(block, offset);
        } else if (!skipsDamage) {
          break;
        }
      }
      if (offset < index.offsets[number + 1] - index.offsets[number]) {
        throw damaged(
            file,
            new Damage(file.name(), index.offsets[number] + offset, "an entry cannot be read"));
      }
    }

    private void add(ByteBuffer block, int offset) {
      long index = Entry.indexAt(block, offset);
      if (index > after && wants(index)) {
        roomBytes -= Frame.sizeAt(block, offset);
        if (roomBytes >= 0 || entries.isEmpty()) {
          entries.add(Entry.read(block, offset));
        }
      }
    }
  }

  private Entry entryIn(KeptFile file, long wanted) throws KeptDamagedException {
    BlockIndex index = indexOf(file);
    int number = Math.max(0, index.blockWith(wanted));
    ByteBuffer block = block(file, index, number);
    for (int offset = 0; hasEntryAt(block, offset); offset += Frame.sizeAt(block, offset)) {
      if (Entry.indexAt(block, offset) == wanted) {
        try {
          return Entry.read(block, offset);
        } catch (IllegalArgumentException e) {
          // Its index may be what is damaged, and the wanted entry may still follow.
        }
      }
    }
    throw damaged(
        file,
        new Damage(file.name(), index.offsets[number], "entry " + wanted + " cannot be read"));
  }

  /** Returns true if the length at {@code offset} is that of an entry within the block. */
  static boolean hasEntryAt(ByteBuffer block, int offset) {
    int left = block.limit() - offset;
    return left >= Entry.sizeBytes(0)
        && Frame.sizeAt(block, offset) >= Entry.sizeBytes(0)
        && Frame.sizeAt(block, offset) <= left;
  }

  private BlockIndex indexOf(KeptFile file) throws KeptDamagedException {
    synchronized (this) {
      BlockIndex known = indexes.get(file.number());
      if (known != null) {
        return known;
      }
    }
    ByteBuffer frame = read(file, file.entryBytes(), file.sizeBytes() - file.entryBytes());
    if (!Frame.isValidAt(frame, 0)) {
      throw damaged(file, new Damage(file.name(), file.entryBytes(), "the index cannot be read"));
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

  private ByteBuffer block(KeptFile file, BlockIndex index, int number)
      throws KeptDamagedException {
    BlockId id = new BlockId(file.number(), number);
    ByteBuffer known = cached(id);
    if (known != null) {
      return known;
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

  private synchronized ByteBuffer cached(BlockId id) {
    return blocks.get(id);
  }

  private ByteBuffer read(KeptFile file, int offset, int size) throws KeptDamagedException {
    ByteBuffer bytes = ByteBuffer.allocate(size);
    try (DiskFile open = disk.open(file.name())) {
      open.read(offset, bytes);
    } catch (IOException e) {
      throw damaged(file, Damage.unreadable(file.name(), offset, e));
    }
    return bytes.flip();
  }

  /** Notes the damage. The next read goes to the disk again, which may fail only at times. */
  private synchronized KeptDamagedException damaged(KeptFile file, Damage damage) {
    uncache(file);
    if (isInUse(file)) {
      damaged.putIfAbsent(file, damage);
    }
    return new KeptDamagedException(damage);
  }
}
