package io.mq.node.replica.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Eligibility;
import io.mq.node.raft.HardState;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The small files next to the log: origin and known peers. */
class KnownPeersTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  private static final NodeId N3 = new NodeId(3);
  private static final Configuration MEMBERS = Configuration.of(List.of(N1, N2, N3));
  private static final Founding FOUNDING = Founding.of(MEMBERS, Founding.NO_BACKUP);
  private static final RaftStatus RAFT =
      new RaftCore(
              N3,
              RaftSettings.DEFAULT,
              new Restored(HardState.INITIAL, SnapshotPoint.initial(MEMBERS), List.of()),
              new SplittableRandom(1),
              Rules.SOUND,
              Eligibility.ALL)
          .status();

  private FileDisk disk;

  @BeforeEach
  void open(@TempDir Path folder) throws Exception {
    disk = FileDisk.open(folder);
  }

  @AfterEach
  void close() throws Exception {
    disk.close();
  }

  @Test
  void a_peer_is_recognized_by_its_data_directory() throws Exception {
    KnownPeers known = KnownPeers.open(disk);
    assertTrue(isSame(known, N1, "ffffffffffffffff"));
    assertTrue(isSame(known, N2, "7"));
    assertTrue(isSame(known, N1, "ffffffffffffffff"));

    KnownPeers afterRestart = KnownPeers.open(disk);

    assertTrue(isSame(afterRestart, N1, "ffffffffffffffff"));
    assertFalse(isSame(afterRestart, N1, "1"));
    assertFalse(isSame(afterRestart, N2, "8"));
    assertTrue(isSame(afterRestart, N2, "7"));
  }

  @Test
  void an_origin_replaces_that_of_an_interrupted_creation() throws Exception {
    assertEquals(Optional.empty(), Origin.read(disk));
    new Origin(1, Configuration.of(List.of(N1))).create(disk);
    Origin second = new Origin(-2, Configuration.of(List.of(N1, N2)));
    second.create(disk);

    assertEquals(Optional.of(second), Origin.read(disk));
    assertEquals("fffffffffffffffe", second.incarnationText());
  }

  @Test
  void a_damaged_origin_is_read_from_its_copy() throws Exception {
    new Origin(1, Configuration.of(List.of(N1))).create(disk);
    try (DiskFile file = disk.open(Origin.FILE)) {
      file.write(file.size() - 1, List.of(ByteBuffer.wrap(new byte[] {99})));
    }

    assertEquals(1, Origin.read(disk).orElseThrow().incarnation());
    disk.delete("origin-copy");
    assertEquals(Optional.empty(), Origin.read(disk));
  }

  @Test
  void a_peer_with_another_directory_is_still_recognized_after_the_file_is_lost() throws Exception {
    assertTrue(isSame(KnownPeers.open(disk), N1, "a1"));
    disk.delete("peers");

    assertFalse(isSame(KnownPeers.open(disk), N1, "b2"));
  }

  @Test
  void a_copy_is_told_from_its_original_however_often_it_is_started() throws Exception {
    DirectoryId copy = new DirectoryId(7, List.of()).started(1);
    DirectoryId original = copy.started(2);
    assertFalse(meet(KnownPeers.open(disk), N1, greeting(original)).isStranger());

    for (int start = 0; start < DirectoryId.MAX_STARTS; start++) {
      copy = copy.started(100 + start);
      assertTrue(meet(KnownPeers.open(disk), N1, greeting(copy)).isStranger());
    }
    for (int start = 0; start < 2 * DirectoryId.MAX_STARTS; start++) {
      original = original.started(200 + start);
    }
    assertFalse(meet(KnownPeers.open(disk), N1, greeting(original)).isStranger());
  }

  @Test
  void a_directory_whose_starts_an_earlier_release_has_dropped_is_no_stranger() throws Exception {
    DirectoryId bare = new DirectoryId(7, List.of());
    KnownPeers known = KnownPeers.open(disk);
    meet(known, N1, greeting(bare.started(1).started(2)));

    assertFalse(meet(known, N1, greeting(bare.started(3))).isStranger());
    assertFalse(meet(known, N1, greeting(bare)).isStranger());
  }

  @Test
  void a_new_directory_has_not_joined_until_that_is_recorded() throws Exception {
    Origin origin = new Origin(1, Configuration.of(List.of(N1)));
    KnownPeers.create(disk, Bootstrap.ALL, Founding.UNKNOWN);
    KnownPeers.open(disk).start(origin, 1);
    assertFalse(KnownPeers.open(disk).hasJoined());

    KnownPeers.open(disk).joined(false);

    assertTrue(KnownPeers.open(disk).hasJoined());
  }

  @Test
  void a_peer_may_be_set_up_again_until_it_has_joined_or_this_node_has_founded_with_it()
      throws Exception {
    KnownPeers.create(disk, Bootstrap.ORDERED, FOUNDING);
    KnownPeers known = KnownPeers.open(disk);
    meet(known, N1, greeting(new DirectoryId(7, List.of()), false, FOUNDING));

    assertFalse(
        meet(known, N1, greeting(new DirectoryId(8, List.of()), false, FOUNDING)).isStranger());
    known.joined(true);

    assertFalse(isSame(KnownPeers.open(disk), N1, "7"));
    assertTrue(isSame(KnownPeers.open(disk), N1, "8"));
  }

  @Test
  void a_peer_of_another_founding_leaves_no_trace() throws Exception {
    KnownPeers.create(disk, Bootstrap.NEW, FOUNDING);
    Greeting restored = greeting(new DirectoryId(7, List.of()), true, Founding.of(MEMBERS, 0xbac));

    assertTrue(conflict(KnownPeers.open(disk), restored).isPresent());
    meet(KnownPeers.open(disk), N1, restored);

    assertTrue(isSame(KnownPeers.open(disk), N1, "8"));
  }

  @Test
  void a_disk_of_an_earlier_release_that_knew_another_directory_is_of_another_cluster()
      throws Exception {
    Founding identified = new Founding(42, FOUNDING.data(), FOUNDING.voters());
    KnownPeers.create(disk, Bootstrap.NEW, identified);
    KnownPeers known = KnownPeers.open(disk);
    DirectoryId own = known.start(new Origin(1, MEMBERS), 5);

    Greeting old = fromEarlierRelease(new DirectoryId(2, List.of()));
    assertTrue(conflict(known, old).orElseThrow().contains("two clusters"));
    meet(known, N1, old);
    assertEquals(Optional.empty(), known.recognizes(N1, old.directory()));

    Greeting member = fromEarlierRelease(own);
    assertEquals(Optional.empty(), conflict(known, member));
  }

  /** Returns the greeting of a serving node without a founding that remembers a directory. */
  private static Greeting fromEarlierRelease(DirectoryId remembered) {
    Greeting.Testimony said =
        new Greeting.Testimony(remembered.sighting(), Term.ZERO, LogIndex.ZERO);
    Greeting.Status status =
        new Greeting.Status(true, 99, new Founding.Claim(Founding.UNKNOWN, true, false), 77);
    Greeting sent = new Greeting(new DirectoryId(7, List.of()), Optional.of(said), status);
    return Greeting.decode(sent.encode()).orElseThrow();
  }

  @Test
  void a_start_is_neither_stored_nor_told_until_it_is_admitted() throws Exception {
    Origin origin = new Origin(1, MEMBERS);
    KnownPeers known = KnownPeers.open(disk);
    DirectoryId started = known.start(origin, 5);
    assertFalse(known.greeting(N1, RAFT, false).directory().continues(started.sighting()));
    assertFalse(KnownPeers.open(disk).directory(origin).continues(started.sighting()));

    known.admitted(FOUNDING);

    assertEquals(started, known.greeting(N1, RAFT, false).directory());
    assertEquals(started, KnownPeers.open(disk).directory(origin));
    assertEquals(FOUNDING, KnownPeers.open(disk).founding());
  }

  @Test
  void a_greeting_that_a_later_one_of_the_same_start_has_overtaken_is_no_old_copy()
      throws Exception {
    DirectoryId before = new DirectoryId(7, List.of()).started(1);
    KnownPeers known = KnownPeers.open(disk);
    meet(known, N1, greeting(before.started(99), true, FOUNDING));

    assertFalse(meet(known, N1, greeting(before, true, FOUNDING)).isStranger());
    assertTrue(known.isStranger(N1, before, AdmissionRules.SOUND));
  }

  /** Returns the greeting of a node in its start 99, as it arrives over a link. */
  private static Greeting greeting(DirectoryId storage, boolean hasJoined, Founding founding) {
    Greeting.Status status =
        new Greeting.Status(hasJoined, 99, new Founding.Claim(founding, false, true), 0);
    return Greeting.decode(new Greeting(storage, Optional.empty(), status).encode()).orElseThrow();
  }

  /** Returns the greeting of a member, whose directory has recorded its start. */
  private static Greeting greeting(DirectoryId storage) {
    Founding.Claim claim = new Founding.Claim(Founding.UNKNOWN, false, true);
    Greeting.Status status =
        new Greeting.Status(true, storage.sighting().start().nonce(), claim, 0);
    return Greeting.decode(new Greeting(storage, Optional.empty(), status).encode()).orElseThrow();
  }

  private static Optional<String> conflict(KnownPeers known, Greeting greeting) {
    return known.conflict(N1, greeting, RAFT, AdmissionRules.SOUND);
  }

  private static Meeting meet(KnownPeers known, NodeId peer, Greeting greeting) throws IOException {
    boolean isForeign = known.conflict(peer, greeting, RAFT, AdmissionRules.SOUND).isPresent();
    return known.meet(peer, greeting, isForeign, AdmissionRules.SOUND);
  }

  private static boolean isSame(KnownPeers known, NodeId peer, String id) throws Exception {
    DirectoryId storage = new DirectoryId(Long.parseUnsignedLong(id, 16), List.of());
    return !meet(known, peer, greeting(storage)).isStranger();
  }
}
