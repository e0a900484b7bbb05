package io.mq.node.storage;

import io.mq.node.raft.Frame;
import io.mq.node.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The finding that a node's queues differ from those of other nodes. The file {@code diverged}
 * keeps it across restarts.
 *
 * @param index the log index after which the queues differed
 * @param text what was found and what to do
 */
public record Divergence(long index, Kind kind, String text) {

  /** How the queues differ. The codes are part of the file. */
  public enum Kind {
    /** No quorum agrees on any queues. */
    DISPUTED(0),
    /** A quorum agrees on other queues. */
    OUTVOTED(1),
    /** They belong to a second founding, which has met the first. */
    DISPLACED(2);

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }

    private static Kind of(byte code) {
      return Stream.of(values()).filter(kind -> kind.code == code).findAny().orElse(OUTVOTED);
    }
  }

  /** The file name. */
  public static final String FILE = "diverged";

  private static final byte DIVERGED = 30;

  /** Returns true if the finding is final, and the node takes no part in Raft. */
  public boolean isOutvoted() {
    return kind != Kind.DISPUTED;
  }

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
    return Frame.seal(frame.putLong(index).put(kind.code).put(bytes));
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
            .orElse(new Divergence(0, Kind.OUTVOTED, unreadable)));
  }

  private static Divergence decode(ByteBuffer in) {
    return new Divergence(
        in.getLong(), Kind.of(in.get()), StandardCharsets.UTF_8.decode(in).toString());
  }
}
