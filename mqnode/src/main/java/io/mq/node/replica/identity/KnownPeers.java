package io.mq.node.replica.identity;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Frame;
import io.mq.node.raft.RaftStatus;
import io.mq.node.replica.identity.DirectoryId.Sighting;
import io.mq.node.replica.identity.DirectoryId.Start;
import io.mq.node.replica.identity.Founding.Acquaintance;
import io.mq.node.storage.Damage;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.MirroredFile;
import io.mq.node.storage.Restorable;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The file {@code peers}: the directory with which each peer joined, and what this directory knows
 * of itself: its starts, whether it has joined, and its founding. {@link Standing} decides by them
 * who counts (lesson 26).
 *
 * <p>Each release has added fields at the end, and ignores those that it does not know.
 * Thread-safe.
 */
public final class KnownPeers implements Restorable {

  private static final String FILE = FileNames.PEERS;

  private static final byte PEERS = 12;
  private static final int ROOM_BYTES = 64 << 10;
  private static final int START_BYTES = 3 * Long.BYTES;
  private static final int FOUNDING_BYTES = 3 * Long.BYTES;

  /** The contents of the file. The map is never changed. */
  private record Contents(
      SortedMap<NodeId, Sighting> peers, List<Start> starts, boolean joined, Founding founding) {
    static final Contents NONE = new Contents(new TreeMap<>(), List.of(), true, Founding.UNKNOWN);

    Contents with(Map<NodeId, Sighting> seen) {
      SortedMap<NodeId, Sighting> all = new TreeMap<>(peers);
      all.putAll(seen);
      return new Contents(all, starts, joined, founding);
    }

    Contents with(DirectoryId own, Founding known) {
      return new Contents(peers, own.starts(), joined, known);
    }
  }

  private final Disk disk;

  /** The peers that have not joined. They may be set up again, so the file does not have them. */
  private final SortedMap<NodeId, Sighting> newcomers = new TreeMap<>();

  /** Written under the lock, and read without it, so that a slow disk delays no greeting. */
  private volatile Contents contents;

  /** The directory with the current start, which the file gets when that start is admitted. */
  private volatile DirectoryId current = new DirectoryId(0, List.of());

  private KnownPeers(Disk disk, Contents contents) {
    this.disk = disk;
    this.contents = contents;
  }

  /** Writes the file of a new directory. Comes before the log. */
  public static void create(Disk disk, Bootstrap bootstrap, Founding founding) throws IOException {
    boolean joined = bootstrap == Bootstrap.NEW;
    MirroredFile.replace(
        disk, FILE, encode(new Contents(new TreeMap<>(), List.of(), joined, founding)));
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

  /** Begins a start of the node, before it meets any peer. See {@link #admitted}. */
  synchronized DirectoryId start(Origin origin, long nonce) throws IOException {
    if (contents.starts.isEmpty()) {
      // Begins a series, so that a copy from before the first admission can be recognized.
      writeIfRoom(contents.with(directory(origin).started(~nonce), contents.founding));
    }
    current = directory(origin).started(nonce);
    return current;
  }

  /** Durably records the current start and the founding. Only now do greetings have them. */
  public synchronized void admitted(Founding founding) throws IOException {
    writeIfRoom(contents.with(current, founding));
  }

  /**
   * Durably records that this directory counts from now on.
   *
   * @param isFounder it votes in the first election, and so relies on the other empty directories
   */
  synchronized void joined(boolean isFounder) throws IOException {
    Contents known = isFounder ? contents.with(newcomers) : contents;
    write(new Contents(known.peers, known.starts, true, known.founding));
  }

  /**
   * Returns what a node in this state tells a peer.
   *
   * @param hasDiverged whether the node refuses to serve, even if it knows a leader
   */
  Greeting greeting(NodeId peer, RaftStatus raft, boolean hasDiverged) {
    LogIndex match =
        raft.followers().stream()
            .filter(follower -> follower.node().equals(peer))
            .map(RaftStatus.FollowerStatus::matchIndex)
            .findAny()
            .orElse(LogIndex.ZERO);
    Term term = match.equals(LogIndex.ZERO) ? Term.ZERO : raft.term();
    Contents now = contents;
    return new Greeting(
        new DirectoryId(current.id(), now.starts),
        Optional.ofNullable(now.peers.get(peer))
            .map(seen -> new Greeting.Testimony(seen, term, match)),
        new Greeting.Status(
            now.joined,
            current.sighting().start().nonce(),
            claim(now, raft),
            hasDiverged ? 0 : Founding.rank(raft.leader(), raft.configuration())));
  }

  private static Founding.Claim claim(Contents contents, RaftStatus raft) {
    return Founding.Claim.of(
        contents.founding, !raft.lastTerm().equals(Term.ZERO), raft.configuration());
  }

  /**
   * Compares a peer's directory with the record, and durably records a peer that has joined this
   * founding, or a new start of it.
   *
   * @param isForeign the peer has a {@link #conflict} with this node
   * @throws IOException if the disk has failed
   */
  synchronized Meeting meet(NodeId peer, Greeting greeting, boolean isForeign, AdmissionRules rules)
      throws IOException {
    DirectoryId directory = greeting.directory();
    Greeting.Status status = greeting.status();
    Acquaintance acquaintance = acquaintance(peer, greeting);
    boolean continues = !isStranger(peer, directory, rules);
    newcomers.remove(peer);
    // A peer that remembers another directory of this node may be a disk from before a restore. To
    // record it would make a stranger of the right one.
    boolean disowns =
        greeting.testimony().filter(said -> said.sighting().id() != current.id()).isPresent();
    if (continues && !isForeign && (!disowns || contents.peers.containsKey(peer))) {
      record(peer, directory.sighting(), status.hasJoined());
    }
    // A greeting from before the peer's admission may arrive after a later one.
    boolean isOvertaken =
        directory.sighting().start().nonce() != status.start()
            && !isStranger(peer, directory.started(status.start()), rules);
    return new Meeting(
        peer, !continues && !isOvertaken, greeting.testimony(), status, acquaintance);
  }

  /** Keeps a founder from recording the empty directory with which a peer has greeted last. */
  synchronized void forgetNewcomer(NodeId peer) {
    newcomers.remove(peer);
  }

  /** Returns why a peer belongs to another founding than this node in this state, if it does. */
  Optional<String> conflict(NodeId peer, Greeting greeting, RaftStatus raft, AdmissionRules rules) {
    Founding.Claim own = claim(contents, raft);
    Acquaintance acquaintance = acquaintance(peer, greeting);
    return rules.conflict(raft.self(), own, peer, greeting.status().claim(), acquaintance);
  }

  private Acquaintance acquaintance(NodeId peer, Greeting greeting) {
    return acquaintance(
        hasJoined() && greeting.status().hasJoined(),
        recognizes(peer, greeting.directory()),
        greeting.testimony().map(said -> said.sighting().id() == current.id()));
  }

  /** Combines what two directories say of each other in {@link #recognizes}. */
  public static Acquaintance acquaintance(
      boolean haveJoined, Optional<Boolean> one, Optional<Boolean> other) {
    List<Boolean> records = Stream.concat(one.stream(), other.stream()).toList();
    if (haveJoined && records.contains(false)) {
      return Acquaintance.REPLACED;
    }
    return haveJoined && records.isEmpty() ? Acquaintance.NONE : Acquaintance.KNOWN;
  }

  /** Returns whether this is the directory with which a peer joined; empty without a record. */
  public Optional<Boolean> recognizes(NodeId peer, DirectoryId directory) {
    return sighting(peer).map(seen -> seen.id() == directory.id());
  }

  private void record(NodeId peer, Sighting now, boolean hasJoined) throws IOException {
    Sighting before = contents.peers.get(peer);
    if (before == null && !hasJoined) {
      newcomers.put(peer, now);
    } else if (before == null) {
      write(contents.with(Map.of(peer, now)));
    } else if (!now.equals(before)) {
      writeIfRoom(contents.with(Map.of(peer, now)));
    }
  }

  /** Returns what this directory knows of the founding of its cluster. */
  public Founding founding() {
    return contents.founding;
  }

  /** Returns the directory of the directory with this file and this origin. */
  public DirectoryId directory(Origin origin) {
    return new DirectoryId(origin.incarnation(), contents.starts);
  }

  /** Returns false if this directory is new and does not count yet. */
  public boolean hasJoined() {
    return contents.joined;
  }

  /** Returns what this directory has recorded of a peer's. */
  public Optional<Sighting> sighting(NodeId peer) {
    return Optional.ofNullable(contents.peers.get(peer));
  }

  /** Returns true if this node has met {@code peer} with another directory, or a later state. */
  public boolean isStranger(NodeId peer, DirectoryId directory, AdmissionRules rules) {
    return sighting(peer).filter(seen -> rules.isStranger(directory, seen)).isPresent();
  }

  /** Returns true if a peer has joined that became a member after {@code members}. */
  boolean hasJoinedAfter(Configuration members) {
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
    try {
      if (disk.usableBytes() >= ROOM_BYTES) {
        write(next);
      }
    } catch (DiskFullException e) {
      // The disk has space, but no inode.
    }
  }

  private static ByteBuffer encode(Contents contents) {
    int peerBytes = contents.peers.size() * (4 + 8 + START_BYTES);
    int startBytes = contents.starts.size() * START_BYTES;
    ByteBuffer frame = Frame.allocate(PEERS, 4 + peerBytes + 1 + 4 + startBytes + FOUNDING_BYTES);
    frame.putInt(contents.peers.size());
    contents.peers.forEach((node, seen) -> frame.putInt(node.number()).putLong(seen.id()));
    contents.peers.values().forEach(seen -> put(frame, seen.start()));
    frame.put((byte) (contents.joined ? 1 : 0)).putInt(contents.starts.size());
    contents.starts.forEach(start -> put(frame, start));
    Founding founding = contents.founding;
    frame.putLong(founding.id()).putLong(founding.data()).putLong(founding.voters());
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
      return new Contents(peers, List.of(), true, Founding.UNKNOWN);
    }
    for (NodeId node : List.copyOf(peers.keySet())) {
      peers.put(node, new Sighting(peers.get(node).id(), takeStart(in)));
    }
    boolean joined = in.get() != 0;
    List<Start> starts = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      starts.add(takeStart(in));
    }
    Founding founding =
        in.hasRemaining()
            ? new Founding(in.getLong(), in.getLong(), in.getLong())
            : Founding.UNKNOWN;
    return new Contents(peers, starts, joined, founding);
  }

  private static Start takeStart(ByteBuffer in) {
    return new Start(in.getLong(), in.getLong(), in.getLong());
  }
}
