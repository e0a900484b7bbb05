package io.mq.ctl.crash.events;

import static io.mq.ctl.os.disk.Loss.PAGE;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The immutable contents of a file, in pages. Pages of zeros take no memory, and the part of the
 * last page that lies beyond the size is zero. Contents with the same hash count as equal.
 */
public final class Bytes {

  public static final Bytes EMPTY = new Bytes(0, null, 0);

  private static final byte[] ZEROS = new byte[PAGE];

  @SuppressWarnings("ArrayRecordComponent") // Never compared, and never changed.
  private record Page(byte[] bytes, long hash) {}

  private final long size;
  private final Trie<Page> pages;
  private final long sum;

  private Bytes(long size, Trie<Page> pages, long sum) {
    this.size = size;
    this.pages = pages;
    this.sum = sum;
  }

  public static Bytes of(byte[] bytes) {
    return EMPTY.write(0, bytes);
  }

  public long size() {
    return size;
  }

  public long hash() {
    return Hashes.mix(sum, size);
  }

  /** Returns the bytes of a page, without those beyond the size. */
  public ByteBuffer page(long index) {
    int length = Math.clamp(size - index * PAGE, 0, PAGE);
    return ByteBuffer.wrap(bytesOf(index), 0, length).asReadOnlyBuffer();
  }

  public byte[] copyOfPage(long index) {
    return Arrays.copyOf(bytesOf(index), page(index).remaining());
  }

  public byte at(long offset) {
    return bytesOf(offset / PAGE)[(int) (offset % PAGE)];
  }

  public boolean isZero(long page) {
    return Trie.get(pages, page) == null;
  }

  public byte[] toArray() {
    ByteBuffer all = ByteBuffer.allocate(Math.toIntExact(size));
    for (long index = 0; all.hasRemaining(); index++) {
      all.put(page(index));
    }
    return all.array();
  }

  /**
   * Returns the pages to write, in order, into a file that held {@code before} and has been cut or
   * extended to this size.
   */
  public List<Long> pagesChangedFrom(Bytes before) {
    List<Long> changed = new ArrayList<>();
    Trie.compare(
        before.pages,
        pages,
        (index, old, now) -> {
          if (index * PAGE < size && hashOf(old) != hashOf(now)) {
            changed.add(index);
          }
        });
    changed.sort(null);
    return changed;
  }

  public Bytes write(long offset, byte[] bytes) {
    return write(offset, bytes, bytes.length);
  }

  /** Returns the contents after a write of the first bytes of an array. */
  public Bytes write(long offset, byte[] bytes, int length) {
    Bytes result = length == 0 ? this : resize(Math.max(size, offset + length));
    for (int done = 0; done < length; ) {
      long index = (offset + done) / PAGE;
      int start = (int) ((offset + done) % PAGE);
      int count = Math.min(PAGE - start, length - done);
      byte[] page = bytesOf(index).clone();
      System.arraycopy(bytes, done, page, start, count);
      result = result.with(index, pageOf(index, page));
      done += count;
    }
    return result;
  }

  public Bytes resize(long newSize) {
    Bytes result = new Bytes(newSize, pages, sum);
    if (newSize >= size) {
      return result;
    }
    for (long index : pagesIn(Math.ceilDiv(newSize, PAGE), Math.ceilDiv(size, PAGE))) {
      result = result.with(index, null);
    }
    return result.withPageOf(this, newSize / PAGE);
  }

  /** Returns these contents with one page as another version of the file has it. */
  public Bytes withPageOf(Bytes other, long index) {
    long room = size - index * PAGE;
    if (room <= 0) {
      return this;
    }
    if (room >= PAGE || other.size <= size) {
      return with(index, Trie.get(other.pages, index));
    }
    byte[] page = other.bytesOf(index).clone();
    Arrays.fill(page, (int) room, PAGE, (byte) 0);
    return with(index, pageOf(index, page));
  }

  /** A sparse file may be terabytes long, so a large range is not searched page by page. */
  private List<Long> pagesIn(long from, long to) {
    return to - from < 1 << 16
        ? LongStream.range(from, to).boxed().toList()
        : Trie.keys(pages).stream().filter(index -> index >= from).toList();
  }

  private Bytes with(long index, Page page) {
    long change = hashOf(page) - hashOf(Trie.get(pages, index));
    return change == 0 ? this : new Bytes(size, Trie.put(pages, index, page), sum + change);
  }

  private byte[] bytesOf(long index) {
    Page page = Trie.get(pages, index);
    return page == null ? ZEROS : page.bytes();
  }

  private static Page pageOf(long index, byte[] bytes) {
    return Arrays.equals(bytes, ZEROS)
        ? null
        : new Page(bytes, Hashes.mix(Hashes.ofPage(bytes), index));
  }

  private static long hashOf(Page page) {
    return page == null ? 0 : page.hash();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that && hash() == that.hash();
  }

  @Override
  public int hashCode() {
    return Long.hashCode(hash());
  }

  @Override
  public String toString() {
    return size + " bytes";
  }
}
