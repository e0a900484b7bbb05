package io.mq.ctl.disk;

import io.mq.ctl.disk.FileCall.Write;
import java.io.IOException;
import java.util.Arrays;

/**
 * A write in the middle of which the power fails. The kernel carries it out, and its end is then
 * undone, so that nothing is written that the call would not have written.
 */
final class TornWrite {

  private final Write write;
  private final byte[] overwritten;

  /** Saves what a write that has not run yet will overwrite. */
  TornWrite(Write write, Contents file) throws IOException {
    this.write = write;
    long end = Math.min(write.to(), write.file().size());
    overwritten = file.read(write.from(), (int) Math.max(0, end - write.from()));
  }

  /** Returns true if what the write overwrites is small enough to be saved. */
  static boolean fits(Write write) {
    return write.extent() != FileCall.Extent.WHOLE_RANGE
        && Math.min(write.to(), write.file().size()) - write.from()
            <= UnsyncedFile.MAX_CHANGE_BYTES;
  }

  /** Undoes all but the first bytes of the write. */
  void keep(long bytes, Contents file) throws IOException {
    if (bytes < overwritten.length) {
      file.write(
          write.from() + bytes, Arrays.copyOfRange(overwritten, (int) bytes, overwritten.length));
    }
    file.resize(Math.max(write.file().size(), write.from() + bytes));
  }
}
