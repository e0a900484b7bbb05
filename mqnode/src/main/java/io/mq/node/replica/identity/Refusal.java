package io.mq.node.replica.identity;

import io.mq.node.raft.Frame;
import io.mq.node.storage.SmallFile;
import io.mq.node.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The file {@code refused}: a peer has shown that this directory is not the one with which its node
 * joined. The node does not start on it again, even if that peer is down. Stateless.
 */
public final class Refusal {

  /** The file name. */
  public static final String FILE = "refused";

  private static final byte REFUSED = 29;

  private Refusal() {}

  /** Durably records the reason. */
  public static void write(Disk disk, String reason) throws IOException {
    byte[] text = reason.getBytes(StandardCharsets.UTF_8);
    SmallFile.replace(disk, FILE, Frame.seal(Frame.allocate(REFUSED, text.length).put(text)));
  }

  /** Returns the reason, if the directory is refused. */
  public static Optional<String> read(Disk disk) throws IOException {
    if (!disk.list().contains(FILE)) {
      return Optional.empty();
    }
    Optional<ByteBuffer> text = SmallFile.read(disk, FILE, REFUSED);
    return Optional.of(
        text.map(bytes -> StandardCharsets.UTF_8.decode(bytes).toString())
            .orElse("a peer has rejected this data directory"));
  }
}
