package io.mq.node.storage.snapshot;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Reads a part of an entry, such as one message of a put, at the cost of that part.
 *
 * <p>On disk, only a whole entry has a checksum, and only a whole block of entries has an address.
 * So the first read of a block verifies all of it, and leaves a table with the place and checksum
 * of each part. Thread-safe.
 *
 * @param <B> identifies a block
 */
public final class PartTables<B> {

  /** Finds the parts of an entry. */
  @FunctionalInterface
  public interface Splitter {

    /**
     * Visits the parts by rising position, and returns the {@link Part#encoding} of all of them.
     *
     * @throws IllegalArgumentException if the entry has no parts
     */
    byte split(ByteBuffer payload, Visitor visitor);
  }

  /** Receives the place of a part within the payload of its entry. */
  @FunctionalInterface
  public interface Visitor {
    void accept(int position, int offset, int size);
  }

  /** Reads bytes of a block. */
  @FunctionalInterface
  public interface Source<E extends IOException> {
    ByteBuffer read(int offset, int size) throws E;
  }

  /** A verified part, with the time of its entry. */
  public record Part(ByteBuffer bytes, byte encoding, long timeMillis) {}

  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 32;

  /** What a table or a block takes in memory besides its rows. */
  private static final int OBJECT_BYTES = 96;

  private static final int OFFSET = 1;
  private static final int SIZE = 2;
  private static final int CHECKSUM = 3;
  private static final int COLUMNS = 4;

  /** For each part of an entry, a row with its position and the other columns. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and never changed.
  private record Table(long index, long timeMillis, byte encoding, int[] rows) {

    /** Returns where the row of a position begins, or -1. */
    int rowOf(int position) {
      int low = 0;
      int high = rows.length / COLUMNS;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (rows[middle * COLUMNS] < position) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low * COLUMNS < rows.length && rows[low * COLUMNS] == position ? low * COLUMNS : -1;
    }
  }

  private final Map<B, List<Table>> blocks = new LinkedHashMap<>();
  private final SplittableRandom random = new SplittableRandom(0);
  private long bytes;

  /** Returns a part of the entry {@code index}, or empty if the block has no intact one. */
  public <E extends IOException> Optional<Part> read(
      B block, int blockBytes, Source<E> source, Splitter splitter, long index, int position)
      throws E {
    List<Table> tables = known(block);
    if (tables == null) {
      tables = tablesOf(source.read(0, blockBytes), splitter);
      remember(block, tables);
    }
    for (Table table : tables) {
      int row = table.index() == index ? table.rowOf(position) : -1;
      if (row >= 0) {
        ByteBuffer part = source.read(table.rows()[row + OFFSET], table.rows()[row + SIZE]);
        return checksum(part.duplicate()) == table.rows()[row + CHECKSUM]
            ? Optional.of(new Part(part, table.encoding(), table.timeMillis()))
            : Optional.empty();
      }
    }
    return Optional.empty();
  }

  private static List<Table> tablesOf(ByteBuffer block, Splitter splitter) {
    List<Table> tables = new ArrayList<>();
    for (int at = 0; KeptEntries.hasEntryAt(block, at); at += Frame.sizeAt(block, at)) {
      try {
        tables.add(tableOf(Entry.read(block, at), at + Entry.sizeBytes(0), splitter));
      } catch (IllegalArgumentException e) {
        // The entry is damaged or has no parts. Those that follow may still be intact.
      }
    }
    return tables;
  }

  private static Table tableOf(Entry entry, int payloadAt, Splitter splitter) {
    ByteBuffer payload = entry.payload();
    IntStream.Builder rows = IntStream.builder();
    byte encoding =
        splitter.split(
            payload,
            (position, offset, size) ->
                rows.add(position)
                    .add(payloadAt + offset)
                    .add(size)
                    .add(checksum(payload.slice(offset, size))));
    return new Table(entry.index().value(), entry.timeMillis(), encoding, rows.build().toArray());
  }

  private static int checksum(ByteBuffer part) {
    CRC32C checksum = new CRC32C();
    checksum.update(part);
    return (int) checksum.getValue();
  }

  private synchronized List<Table> known(B block) {
    return blocks.get(block);
  }

  /**
   * Makes room at random. A reader that goes round more blocks than there is room for would never
   * find one again if the oldest had to go.
   */
  private synchronized void remember(B block, List<Table> tables) {
    while (bytes + sizeOf(tables) > MAX_BYTES && !blocks.isEmpty()) {
      Iterator<List<Table>> all = blocks.values().iterator();
      for (int skipped = random.nextInt(blocks.size()); skipped > 0; skipped--) {
        all.next();
      }
      bytes -= sizeOf(all.next());
      all.remove();
    }
    if (blocks.putIfAbsent(block, tables) == null) {
      bytes += sizeOf(tables);
    }
  }

  /** Drops the tables of some blocks. */
  synchronized void forget(Predicate<B> isGone) {
    for (var all = blocks.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<B, List<Table>> block = all.next();
      if (isGone.test(block.getKey())) {
        bytes -= sizeOf(block.getValue());
        all.remove();
      }
    }
  }

  private static long sizeOf(List<Table> tables) {
    long size = OBJECT_BYTES;
    for (Table table : tables) {
      size += OBJECT_BYTES + (long) Integer.BYTES * table.rows().length;
    }
    return size;
  }
}
