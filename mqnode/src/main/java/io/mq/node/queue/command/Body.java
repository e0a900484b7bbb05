package io.mq.node.queue.command;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The body of a message. Immutable as long as callers do not modify the array. */
public final class Body {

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
