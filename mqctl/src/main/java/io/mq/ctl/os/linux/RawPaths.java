package io.mq.ctl.os.linux;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Converts between paths and the bytes that Linux uses, which need not be text in any encoding. A
 * {@link Path} keeps these bytes, but only its URI shows them.
 */
public final class RawPaths {

  private RawPaths() {}

  /** Returns the path that a name has if it is looked up from the root. */
  public static Path absolute(byte[] name) {
    StringBuilder uri = new StringBuilder("/");
    for (byte each : name) {
      if (each != '/') {
        uri.append('%').append(HexFormat.of().toHexDigits(each));
      } else if (uri.charAt(uri.length() - 1) != '/') {
        uri.append('/');
      }
    }
    return Path.of(URI.create("file://" + uri));
  }

  /** Returns a path as a string of C. */
  public static byte[] bytes(Path path) {
    String uri = path.toUri().getRawPath();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int at = 0;
    while (at < uri.length()) {
      boolean isEscape = uri.charAt(at) == '%';
      bytes.write(isEscape ? HexFormat.fromHexDigits(uri, at + 1, at + 3) : uri.charAt(at));
      at += isEscape ? 3 : 1;
    }
    bytes.write(0);
    return bytes.toByteArray();
  }
}
