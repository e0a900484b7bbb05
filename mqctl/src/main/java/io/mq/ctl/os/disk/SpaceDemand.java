package io.mq.ctl.os.disk;

import io.mq.ctl.os.trace.Syscall;
import io.mq.ctl.os.trace.Tracer.Held;
import java.io.IOException;
import java.util.Optional;

/**
 * A call of a running node that a full disk can refuse.
 *
 * @param room how many of its first bytes have blocks
 * @param mayBeShort whether it is a write, which stores what fits
 */
record SpaceDemand(long length, long room, boolean mayBeShort) {

  /**
   * Returns the demand of a call, unless it has all its blocks. An append to the last block of a
   * file counts as one, since btrfs copies that block; see {@link DiskFaults#room}.
   */
  static Optional<SpaceDemand> of(Held held, FileCall.OnFile call) throws IOException {
    Blocks.Range range = Blocks.neededBy(held, call).orElse(null);
    if (range == null) {
      return Optional.empty();
    }
    long from = range.from();
    long span = Math.min(range.length(), Long.MAX_VALUE - Loss.PAGE - from) + Loss.PAGE;
    long room = Blocks.of(call.file().path(), new Blocks.Range(from, from + span)).room(from, span);
    boolean isWrite = held.call().orElseThrow() != Syscall.FALLOCATE;
    long size = call.file().size();
    boolean appendsToLastBlock = isWrite && range.to() > size && from + room - size < Loss.PAGE;
    return Optional.of(new SpaceDemand(range.length(), room, isWrite))
        .filter(_ -> room < range.length() || appendsToLastBlock);
  }
}
