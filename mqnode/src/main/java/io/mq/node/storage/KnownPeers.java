package io.mq.node.storage;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Credentials;
import io.mq.node.raft.Frame;
import io.mq.node.raft.Greeting;
import io.mq.node.raft.Input;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.Storage;
import io.mq.node.raft.Storage.Sighting;
import io.mq.node.raft.Storage.Start;
import io.mq.node.storage.disk.Disk;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The file {@code peers}: the storage with which each peer was first met, and what this directory
 * knows of itself: its starts, and whether it has joined. The Raft core decides by them who counts
 * (lesson 26).
 *
 * <p>Earlier releases wrote only the ids of the peers, and ignore what follows them. Thread-safe.
 */
public final class KnownPeers implements Restorable {

  static final String FILE = "peers";

  private static final byte PEERS = 12;
  private static final int ROOM_BYTES = 64 << 10;
  private static final int START_BYTES = 3 * Long.BYTES;

  /** The contents of the file. The map is never changed. */
  private record Contents(SortedMap<NodeId, Sighting> peers, List<Start> starts, boolean joined) {
    static final Contents NONE = new Contents(new TreeMap<>(), List.of(), true);
  }

  private final Disk disk;

  /** Written under the lock, and read without it, so that a slow disk delays no greeting. */
  private volatile Contents contents;

  private volatile long id;

  private KnownPeers(Disk disk, Contents contents) {
    this.disk = disk;
    this.contents = contents;
  }

  /** Writes the file of a directory that may replace a lost one. Comes before the log. */
  public static void createUnjoined(Disk disk) throws IOException {
    MirroredFile.replace(disk, FILE, encode(new Contents(new TreeMap<>(), List.of(), false)));
  }

  /** Reads the file. It says nothing if both it and its copy are damaged. */
  public static KnownPeers open(Disk disk) throws IOException {
    Optional<ByteBuffer> payload = MirroredFile.read(disk, FILE, PEERS);
    try {
      return new KnownPeers(disk, payload.map(KnownPeers::decode).orElse(Contents.NONE));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return new KnownPeers(disk, Contents.NONE);
    }
  }

  /** Durably records a start of the node, before it meets any peer. */
  public synchronized Credentials start(Origin origin, long nonce, boolean needsAllFounders)
      throws IOException {
    id = origin.incarnation();
    writeIfRoom(new Contents(contents.peers, own().started(nonce).starts(), contents.joined));
    return new Credentials(own(), contents.joined, needsAllFounders);
  }

  private Storage own() {
    return new Storage(id, contents.starts);
  }

  /** Durably records that this directory counts from now on. */
  public synchronized void joined() throws IOException {
    write(new Contents(contents.peers, contents.starts, true));
  }

  /** Returns what a node in this state tells a peer when a connection opens. */
  public Greeting greeting(NodeId peer, RaftStatus raft) {
    LogIndex match =
        raft.followers().stream()
            .filter(follower -> follower.node().equals(peer))
            .map(RaftStatus.FollowerStatus::matchIndex)
            .findAny()
            .orElse(LogIndex.ZERO);
    Term term = match.equals(LogIndex.ZERO) ? Term.ZERO : raft.term();
    return new Greeting(
        own(),
        Optional.ofNullable(contents.peers.get(peer))
            .map(seen -> new Greeting.Testimony(seen, term, match)));
  }

  /**
   * Compares a peer's storage with the record, and durably records a new peer or a new start.
   *
   * @return what the core must learn before the peer's first message
   * @throws IOException if the disk has failed
   */
  public synchronized Input.Met meet(NodeId peer, Greeting greeting) throws IOException {
    Sighting before = contents.peers.get(peer);
    Sighting now = greeting.storage().sighting();
    boolean isStranger = isStranger(peer, greeting.storage());
    if (!isStranger && !now.equals(before)) {
      SortedMap<NodeId, Sighting> peers = new TreeMap<>(contents.peers);
      peers.put(peer, now);
      Contents next = new Contents(peers, contents.starts, contents.joined);
      if (before == null) {
        write(next);
      } else {
        writeIfRoom(next);
      }
    }
    return new Input.Met(peer, isStranger, greeting.testimony());
  }

  /** Returns the storage of the directory with this file and this origin. */
  public Storage storage(Origin origin) {
    return new Storage(origin.incarnation(), contents.starts);
  }

  /** Returns false if this directory is new and does not count yet. */
  public boolean hasJoined() {
    return contents.joined;
  }

  /** Returns true if this node has met {@code peer} with other storage, or with a later state. */
  public boolean isStranger(NodeId peer, Storage storage) {
    Sighting seen = contents.peers.get(peer);
    return seen != null && !storage.continues(seen);
  }

  /** Returns true if a peer has connected that became a member after {@code members}. */
  public boolean hasJoinedAfter(Configuration members) {
    return contents.peers.keySet().stream().anyMatch(peer -> peer.number() > members.lastNumber());
  }

  @Override
  public synchronized List<Damage> restore() throws IOException {
    return contents.equals(Contents.NONE)
        ? List.of()
        : MirroredFile.restore(disk, FILE, encode(contents));
  }

  private void write(Contents next) throws IOException {
    MirroredFile.replace(disk, FILE, encode(next));
    contents = next;
  }

  /** Starts only help to detect old copies, and a node with a full disk must run to be emptied. */
  private void writeIfRoom(Contents next) throws IOException {
    if (disk.usableBytes() >= ROOM_BYTES) {
      write(next);
    }
  }

  private static ByteBuffer encode(Contents contents) {
    int peerBytes = contents.peers.size() * (4 + 8 + START_BYTES);
    ByteBuffer frame =
        Frame.allocate(PEERS, 4 + peerBytes + 1 + 4 + contents.starts.size() * START_BYTES);
    frame.putInt(contents.peers.size());
    contents.peers.forEach((node, seen) -> frame.putInt(node.number()).putLong(seen.id()));
    contents.peers.values().forEach(seen -> put(frame, seen.start()));
    frame.put((byte) (contents.joined ? 1 : 0)).putInt(contents.starts.size());
    contents.starts.forEach(start -> put(frame, start));
    return Frame.seal(frame);
  }

  private static void put(ByteBuffer out, Start start) {
    out.putLong(start.series()).putLong(start.number()).putLong(start.nonce());
  }

  private static Contents decode(ByteBuffer in) {
    SortedMap<NodeId, Sighting> peers = new TreeMap<>();
    for (int left = in.getInt(); left > 0; left--) {
      peers.put(new NodeId(in.getInt()), new Sighting(in.getLong(), Start.UNKNOWN));
    }
    if (!in.hasRemaining()) {
      return new Contents(peers, List.of(), true);
    }
    for (NodeId node : List.copyOf(peers.keySet())) {
      peers.put(node, new Sighting(peers.get(node).id(), takeStart(in)));
    }
    boolean joined = in.get() != 0;
    List<Start> starts = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      starts.add(takeStart(in));
    }
    return new Contents(peers, starts, joined);
  }

  private static Start takeStart(ByteBuffer in) {
    return new Start(in.getLong(), in.getLong(), in.getLong());
  }
}
