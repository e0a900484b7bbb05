package io.mq.node.queue;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Fingerprint;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * A FIFO queue of messages of one group that were never delivered. Stores two to four bytes for
 * each: how far its log entry is from that of the message before it, and its size. More only if its
 * id or position do not follow, if it counts from a later log time, or if its content differs from
 * that of the one before it. The first message is kept decoded.
 *
 * <p>Bytes are only appended, so that a {@link Snapshot} shares them.
 */
final class MessageChunks {

  private static final int MIN_CHUNK_BYTES = 64;
  private static final int MAX_CHUNK_BYTES = 4096;

  /** The largest encoding of a message: three longs and two ints in groups of seven bits. */
  private static final int MAX_MESSAGE_BYTES = 3 * 10 + 2 * 5;

  /** Approximate heap size of a chunk without its bytes. */
  private static final int CHUNK_OVERHEAD_BYTES = 48;

  /** The most that the first message of a put adds to {@link #memoryBytes}, with a new chunk. */
  static final int MAX_FIRST_BYTES = CHUNK_OVERHEAD_BYTES + 4 * MAX_MESSAGE_BYTES;

  // What follows the distance, whose lowest bits these are.
  private static final int JUMPS = 1;
  private static final int IS_LATER = 2;
  private static final int FLAG_BITS = 2;

  /**
   * Begins a jump to other content; no two ids have this distance. Alone, as in older formats, it
   * switches between unchecked and binary. Doubled, it precedes the code of the content.
   */
  private static final int OTHER_KIND = 0;

  private static final class Chunk {
    private byte[] bytes = new byte[MIN_CHUNK_BYTES];
    private int used;

    void write(long value) {
      long rest = value;
      while (rest > 0x7F) {
        bytes[used++] = (byte) (rest | 0x80);
        rest >>>= 7;
      }
      bytes[used++] = (byte) rest;
    }

    /** Counts the array as if it had just doubled, so that no message adds much at once. */
    int memoryBytes() {
      return CHUNK_OVERHEAD_BYTES + Math.min(MAX_CHUNK_BYTES, 2 * (used + MAX_MESSAGE_BYTES));
    }
  }

  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>(1);
  private QueuedMessage first;
  private QueuedMessage last;

  /** Where the second message starts in the first chunk. */
  private int offset;

  private long size;
  private long memoryBytes;

  long size() {
    return size;
  }

  /** Returns the approximate heap size of the chunks. */
  long memoryBytes() {
    return memoryBytes;
  }

  /** Returns the most that a later message of a put of {@code count} adds to the heap size. */
  static int maxFollowingBytes(int size, int count) {
    // The last byte is its share of the next chunk's overhead.
    return 2 * (1 + encodedBytes(size) + 2 * encodedBytes(count)) + 1;
  }

  private static int encodedBytes(int number) {
    return (Integer.SIZE - Integer.numberOfLeadingZeros(number | 1) + 6) / 7;
  }

  /**
   * Appends a message that was never delivered.
   *
   * @throws IllegalArgumentException if it does not follow the last one
   */
  void append(QueuedMessage message) {
    if (size == 0) {
      first = message;
    } else {
      write(message);
    }
    last = message;
    size++;
  }

  private static Content opposite(Content content) {
    return content == Content.BINARY ? Content.UNCHECKED : Content.BINARY;
  }

  private void write(QueuedMessage message) {
    BodyRef body = message.body();
    BodyRef before = last.body();
    long distance = body.index() - before.index();
    long later = message.sinceMillis() - last.sinceMillis();
    if (distance < 0
        || (distance == 0 && body.position() <= before.position())
        || message.id() <= last.id()
        || later < 0) {
      throw new IllegalArgumentException("message " + message + " cannot follow " + last);
    }
    int next = distance == 0 ? before.position() + 1 : 0;
    boolean isOtherKind = message.content() != last.content();
    boolean jumps = isOtherKind || message.id() != last.id() + 1 || body.position() != next;
    Chunk chunk = chunkWithRoom();
    memoryBytes -= chunk.memoryBytes();
    chunk.write(distance << FLAG_BITS | (jumps ? JUMPS : 0) | (later > 0 ? IS_LATER : 0));
    chunk.write(body.size());
    if (isOtherKind) {
      chunk.write(OTHER_KIND);
      if (message.content() != opposite(last.content())) {
        chunk.write(OTHER_KIND);
        chunk.write(message.content().code);
      }
    }
    if (jumps) {
      chunk.write(message.id() - last.id());
      chunk.write(body.position());
    }
    if (later > 0) {
      chunk.write(later);
    }
    memoryBytes += chunk.memoryBytes();
  }

  private Chunk chunkWithRoom() {
    Chunk chunk = chunks.peekLast();
    if (chunk == null || chunk.used + MAX_MESSAGE_BYTES > MAX_CHUNK_BYTES) {
      chunk = new Chunk();
      chunks.addLast(chunk);
      memoryBytes += chunk.memoryBytes();
    } else if (chunk.used + MAX_MESSAGE_BYTES > chunk.bytes.length) {
      chunk.bytes = Arrays.copyOf(chunk.bytes, 2 * chunk.bytes.length);
    }
    return chunk;
  }

  /** Returns the first message. The queue must not be empty. */
  QueuedMessage first() {
    return first;
  }

  /** Removes the first message. */
  QueuedMessage take() {
    QueuedMessage taken = first;
    size--;
    if (size > 0) {
      Cursor cursor = new Cursor(taken, offset);
      cursor.read(chunks.peekFirst().bytes);
      first = cursor.message();
      offset = cursor.offset;
      if (offset == chunks.peekFirst().used) {
        memoryBytes -= chunks.removeFirst().memoryBytes();
        offset = 0;
      }
    }
    return taken;
  }

  /** Takes a snapshot. */
  Snapshot snapshot() {
    List<byte[]> bytes = new ArrayList<>(chunks.size());
    int[] used = new int[chunks.size()];
    for (Chunk chunk : chunks) {
      used[bytes.size()] = chunk.used;
      bytes.add(chunk.bytes);
    }
    return new Snapshot(first, size, bytes, used, offset);
  }

  /** Decodes messages one after the other, without an object for each. */
  static final class Cursor {
    private final Fingerprint group;
    private long id;
    private long index;
    private int position;
    private int size;
    private long sinceMillis;
    private Content content;
    private int offset;

    private Cursor(QueuedMessage at, int offset) {
      this.group = at.group();
      this.id = at.id();
      this.index = at.body().index();
      this.position = at.body().position();
      this.size = at.body().size();
      this.sinceMillis = at.sinceMillis();
      this.content = at.content();
      this.offset = offset;
    }

    private void read(byte[] bytes) {
      long head = number(bytes);
      long distance = head >>> FLAG_BITS;
      index += distance;
      size = (int) number(bytes);
      if ((head & JUMPS) == 0) {
        id++;
        position = distance == 0 ? position + 1 : 0;
      } else {
        if (bytes[offset] == OTHER_KIND) {
          offset++;
          if (bytes[offset] == OTHER_KIND) {
            offset++;
            content = Content.ALL.get((int) number(bytes));
          } else {
            content = opposite(content);
          }
        }
        id += number(bytes);
        position = (int) number(bytes);
      }
      if ((head & IS_LATER) != 0) {
        sinceMillis += number(bytes);
      }
    }

    private long number(byte[] bytes) {
      long value = 0;
      int shift = 0;
      byte next = bytes[offset++];
      while (next < 0) {
        value |= (next & 0x7FL) << shift;
        shift += 7;
        next = bytes[offset++];
      }
      return value | (long) next << shift;
    }

    long index() {
      return index;
    }

    int position() {
      return position;
    }

    int size() {
      return size;
    }

    QueuedMessage message() {
      return new QueuedMessage(id, new BodyRef(index, position, size), sinceMillis, group)
          .with(content);
    }
  }

  /**
   * An immutable snapshot, safe to read from other threads.
   *
   * @param first the first message. There must be one
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Snapshot(QueuedMessage first, long size, List<byte[]> chunks, int[] used, int offset)
      implements Iterable<Cursor> {

    /** Creates a snapshot from what {@link #first}, {@link #size} and {@link #encoded} returned. */
    Snapshot(QueuedMessage first, long size, List<byte[]> encoded) {
      this(first, size, encoded, encoded.stream().mapToInt(chunk -> chunk.length).toArray(), 0);
    }

    /** Returns the other messages, encoded. */
    List<ByteBuffer> encoded() {
      List<ByteBuffer> encoded = new ArrayList<>(chunks.size());
      for (int i = 0; i < chunks.size(); i++) {
        int from = i == 0 ? offset : 0;
        encoded.add(ByteBuffer.wrap(chunks.get(i), from, used[i] - from));
      }
      return encoded;
    }

    /** Steps through the messages in order. Each is valid until the next step. */
    @Override
    public Iterator<Cursor> iterator() {
      return new Iterator<>() {
        private Cursor cursor;
        private long left = size;
        private int chunk;

        @Override
        public boolean hasNext() {
          return left > 0;
        }

        @Override
        public Cursor next() {
          left--;
          if (cursor == null) {
            cursor = new Cursor(first, offset);
            return cursor;
          }
          if (cursor.offset == used[chunk]) {
            chunk++;
            cursor.offset = 0;
          }
          cursor.read(chunks.get(chunk));
          return cursor;
        }
      };
    }
  }
}
