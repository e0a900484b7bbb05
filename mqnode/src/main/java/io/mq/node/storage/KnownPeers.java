package io.mq.node.storage;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Frame;
import io.mq.node.storage.disk.Disk;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Remembers the incarnation of each peer's data directory, in the file {@code peers}. A peer that
 * returns with the same id but another directory has lost its votes and entries, and must not be
 * treated as the same member (lesson 26). Thread-safe.
 */
public final class KnownPeers implements Restorable {

  static final String FILE = "peers";
  private static final byte PEERS = 12;

  private final Disk disk;
  private final SortedMap<NodeId, String> incarnations = new TreeMap<>();

  private KnownPeers(Disk disk) {
    this.disk = disk;
  }

  /** Reads the known peers. There are none if both the file and its copy are damaged. */
  public static KnownPeers open(Disk disk) throws IOException {
    KnownPeers known = new KnownPeers(disk);
    Optional<ByteBuffer> payload = MirroredFile.read(disk, FILE, PEERS);
    try {
      if (payload.isPresent()) {
        ByteBuffer in = payload.get();
        for (int left = in.getInt(); left > 0; left--) {
          NodeId node = new NodeId(in.getInt());
          known.incarnations.put(node, Long.toHexString(in.getLong()));
        }
      }
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      known.incarnations.clear();
    }
    return known;
  }

  /**
   * Returns true if a peer still has the same data directory. Durably records a peer seen for the
   * first time.
   *
   * @param incarnation in hexadecimal
   * @throws IOException if it cannot be recorded; the disk has failed
   */
  public synchronized boolean isSame(NodeId peer, String incarnation) throws IOException {
    String before = incarnations.get(peer);
    if (before == null) {
      incarnations.put(peer, incarnation);
      MirroredFile.replace(disk, FILE, encode());
      return true;
    }
    return before.equals(incarnation);
  }

  /** Returns true if a peer has connected that became a member after {@code members}. */
  public synchronized boolean hasJoinedAfter(Configuration members) {
    return incarnations.keySet().stream().anyMatch(peer -> peer.number() > members.lastNumber());
  }

  @Override
  public synchronized List<Damage> restore() throws IOException {
    return incarnations.isEmpty() ? List.of() : MirroredFile.restore(disk, FILE, encode());
  }

  private ByteBuffer encode() {
    ByteBuffer frame = Frame.allocate(PEERS, 4 + incarnations.size() * (4 + 8));
    frame.putInt(incarnations.size());
    incarnations.forEach(
        (node, incarnation) ->
            frame.putInt(node.number()).putLong(Long.parseUnsignedLong(incarnation, 16)));
    return Frame.seal(frame);
  }
}
