package io.mq.node.server.api;

import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/** Decodes UTF-8 in chunks, without a copy of the whole text. */
final class Utf8Reader extends Reader {

  private final ByteBuffer bytes;
  private final CharsetDecoder decoder =
      StandardCharsets.UTF_8
          .newDecoder()
          .onMalformedInput(CodingErrorAction.REPLACE)
          .onUnmappableCharacter(CodingErrorAction.REPLACE);

  /** Reads {@code bytes}, with U+FFFD in place of invalid sequences. */
  Utf8Reader(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes);
  }

  /** Never splits a surrogate pair, because Jackson could not write the halves. */
  @Override
  public int read(char[] buffer, int offset, int length) {
    CharBuffer chunk = CharBuffer.wrap(buffer, offset, length).slice();
    decoder.decode(bytes, chunk, true);
    return chunk.position() == 0 ? -1 : chunk.position();
  }

  @Override
  public void close() {}
}
