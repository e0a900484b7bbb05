package io.mq.node.queue.command;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The body of a message. Immutable as long as callers do not modify the array. */
public final class Body {

  private static final int CHUNK_CHARS = 4096;

  private final byte[] bytes;

  private Body(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Wraps an array, which must not be modified afterwards. */
  public static Body of(byte[] bytes) {
    return new Body(bytes);
  }

  /** Encodes a text as UTF-8. */
  public static Body of(String text) {
    return new Body(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the array itself, which must not be modified. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the number of bytes. */
  public int size() {
    return bytes.length;
  }

  /** Returns true if the bytes are not valid UTF-8. */
  public boolean isBinary() {
    int ascii = 0;
    while (ascii < bytes.length && bytes[ascii] >= 0) {
      ascii++;
    }
    if (ascii == bytes.length) {
      return false;
    }
    CharsetDecoder strict = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes).position(ascii);
    CharBuffer chunk = CharBuffer.allocate(Math.min(in.remaining() + 1, CHUNK_CHARS));
    while (in.hasRemaining()) {
      if (strict.decode(in, chunk.clear(), true).isError()) {
        return true;
      }
    }
    return false;
  }

  /** Decodes the bytes as UTF-8. */
  public String text() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Body body && Arrays.equals(bytes, body.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return bytes.length <= 40 ? "\"" + text() + "\"" : bytes.length + " bytes";
  }
}
