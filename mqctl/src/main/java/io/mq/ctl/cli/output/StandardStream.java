package io.mq.ctl.cli.output;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Stdout or stderr in UTF-8, which also takes messages that are no text. */
public final class StandardStream extends PrintWriter {

  private final OutputStream bytes;

  public StandardStream(FileDescriptor descriptor) {
    this(new BufferedOutputStream(new FileOutputStream(descriptor)));
  }

  private StandardStream(OutputStream bytes) {
    super(bytes, false, StandardCharsets.UTF_8);
    this.bytes = bytes;
  }

  /** Writes messages as they are, each followed by a line feed. */
  public void printLines(List<byte[]> lines) {
    flush();
    try {
      for (byte[] line : lines) {
        bytes.write(line);
        bytes.write('\n');
      }
    } catch (IOException e) {
      setError();
    }
  }
}
