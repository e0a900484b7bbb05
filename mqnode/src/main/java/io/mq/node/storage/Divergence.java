package io.mq.node.storage;

import io.mq.node.raft.Frame;
import io.mq.node.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The finding that a node's queues differ from those of other nodes. The file {@code diverged}
 * keeps it across restarts.
 *
 * @param index the log index after which the queues differed
 * @param isOutvoted true if a quorum agrees on other queues; false if no quorum agrees on any
 * @param text what was found and what to do
 */
public record Divergence(long index, boolean isOutvoted, String text) {

  /** The file name. */
  public static final String FILE = "diverged";

  private static final byte DIVERGED = 30;

  /** Durably records a finding, or that there is none any more. */
  public static void write(Disk disk, Optional<Divergence> finding) throws IOException {
    if (finding.isPresent()) {
      SmallFile.replace(disk, FILE, finding.get().encode());
    } else if (disk.list().contains(FILE)) {
      disk.delete(FILE);
      disk.forceDirectory();
    }
  }

  private ByteBuffer encode() {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    ByteBuffer frame = Frame.allocate(DIVERGED, Long.BYTES + 1 + bytes.length);
    return Frame.seal(frame.putLong(index).put((byte) (isOutvoted ? 1 : 0)).put(bytes));
  }

  /** Returns the recorded finding. A file that cannot be read stands for the worse one. */
  public static Optional<Divergence> read(Disk disk) throws IOException {
    if (!disk.list().contains(FILE)) {
      return Optional.empty();
    }
    String unreadable =
        "the queues of this node have differed from those of others, and the file diverged with"
            + " the details is damaged; delete it and restart the node to compare them again";
    return Optional.of(
        SmallFile.read(disk, FILE, DIVERGED)
            .map(Divergence::decode)
            .orElse(new Divergence(0, true, unreadable)));
  }

  private static Divergence decode(ByteBuffer in) {
    return new Divergence(
        in.getLong(), in.get() != 0, StandardCharsets.UTF_8.decode(in).toString());
  }
}
