package io.mq.shared.tls;

import java.io.IOException;

/** A certificate or key cannot be used. The message names the file, and never shows a key. */
public final class TlsFileException extends IOException {

  public TlsFileException(String message) {
    super(message);
  }
}
