package io.mq.ctl.os.disk;

import java.io.IOException;

/** The bytes of a file. */
interface Contents {

  long size() throws IOException;

  /** Returns {@code length} bytes; those after the end of the file are zeros. */
  byte[] read(long position, int length) throws IOException;

  void write(long position, byte[] bytes) throws IOException;

  void resize(long size) throws IOException;
}
