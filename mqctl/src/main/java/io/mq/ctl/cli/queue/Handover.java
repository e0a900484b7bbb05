package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.output.Pipe;
import io.mq.shared.client.MqSession.LeasedAhead;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Passes the messages of one lease through a pipe, and removes those that the reader has taken.
 * Most readers fill their buffer with all that a pipe holds, so a part goes into the pipe only when
 * the previous one has left it.
 */
final class Handover {

  /** After this time, the messages that are not yet in the pipe go back to other consumers. */
  private static final long BRISK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final List<LeasedAhead> messages;
  private final HeldMessages held;
  private final long start = System.nanoTime();

  // Positions in the messages, each at most as large as the next.
  private int removed;
  private int read;
  private int sent;
  private int kept;

  private boolean isAllRemoved = true;
  private boolean wasSlow;

  Handover(List<LeasedAhead> messages, HeldMessages held) {
    this.messages = messages;
    this.held = held;
    this.kept = messages.size();
  }

  /** Sends parts of so many messages. Afterwards, each message is either removed or returned. */
  ReaderWait.Result run(int partSize, MessagePrinter printer, ReaderWait reader) {
    ReaderWait.Result result = ReaderWait.Result.TAKEN;
    while (sent < kept && result == ReaderWait.Result.TAKEN) {
      int first = sent;
      sent += Math.min(partSize, kept - sent);
      MessagePrinter.Output part =
          printer.render(messages.subList(first, sent).stream().map(LeasedAhead::bytes).toList());
      result = reader.send(part.bytes(), progress -> advance(progress, first, part.ends()));
    }
    settle(read);
    return result;
  }

  private boolean advance(Pipe.Progress progress, int first, List<Integer> ends) {
    while (read < sent && ends.get(read - first) <= progress.bytesRead()) {
      read++;
    }
    wasSlow = System.nanoTime() - start > BRISK_NANOS;
    if (wasSlow) {
      settle(sent);
    }
    return read == sent;
  }

  /** Returns the messages from a position on, and removes those that were read. */
  private void settle(int end) {
    held.giveBack(messages.subList(end, kept));
    kept = end;
    isAllRemoved &= held.remove(messages.subList(removed, read));
    removed = read;
  }

  /** Returns whether the reader was slow. The time to remove the messages does not count. */
  boolean wasSlow() {
    return wasSlow;
  }

  /** Returns how many messages the reader has taken. */
  int read() {
    return read;
  }

  /** Returns false if some of those may be delivered again. */
  boolean isAllRemoved() {
    return isAllRemoved;
  }
}
