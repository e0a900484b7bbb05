package io.mq.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Bootstrap;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Founding;
import io.mq.node.raft.Greeting;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.Storage;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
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
              Restored.fresh(MEMBERS),
              new SplittableRandom(1),
              Rules.SOUND)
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
    Storage copy = new Storage(7, List.of()).started(1);
    Storage original = copy.started(2);
    assertFalse(KnownPeers.open(disk).meet(N1, greeting(original), RAFT).met().isStranger());

    for (int start = 0; start < Storage.MAX_STARTS; start++) {
      copy = copy.started(100 + start);
      assertTrue(KnownPeers.open(disk).meet(N1, greeting(copy), RAFT).met().isStranger());
    }
    for (int start = 0; start < 2 * Storage.MAX_STARTS; start++) {
      original = original.started(200 + start);
    }
    assertFalse(KnownPeers.open(disk).meet(N1, greeting(original), RAFT).met().isStranger());
  }

  @Test
  void a_directory_whose_starts_an_earlier_release_has_dropped_is_no_stranger() throws Exception {
    Storage bare = new Storage(7, List.of());
    KnownPeers known = KnownPeers.open(disk);
    known.meet(N1, greeting(bare.started(1).started(2)), RAFT);

    assertFalse(known.meet(N1, greeting(bare.started(3)), RAFT).met().isStranger());
    assertFalse(known.meet(N1, greeting(bare), RAFT).met().isStranger());
  }

  @Test
  void a_new_directory_has_not_joined_until_that_is_recorded() throws Exception {
    Origin origin = new Origin(1, Configuration.of(List.of(N1)));
    KnownPeers.create(disk, Bootstrap.ALL, Founding.UNKNOWN);
    assertFalse(KnownPeers.open(disk).start(origin, 1, Bootstrap.ALL).hasJoined());
    assertFalse(KnownPeers.open(disk).start(origin, 2, Bootstrap.ALL).hasJoined());

    KnownPeers.open(disk).joined(false);

    assertTrue(KnownPeers.open(disk).start(origin, 3, Bootstrap.ALL).hasJoined());
  }

  @Test
  void a_peer_may_be_set_up_again_until_it_has_joined_or_this_node_has_founded_with_it()
      throws Exception {
    KnownPeers.create(disk, Bootstrap.ORDERED, FOUNDING);
    KnownPeers known = KnownPeers.open(disk);
    known.meet(N1, greeting(new Storage(7, List.of()), false, FOUNDING), RAFT);

    assertFalse(
        known
            .meet(N1, greeting(new Storage(8, List.of()), false, FOUNDING), RAFT)
            .met()
            .isStranger());
    known.joined(true);

    assertFalse(isSame(KnownPeers.open(disk), N1, "7"));
    assertTrue(isSame(KnownPeers.open(disk), N1, "8"));
  }

  @Test
  void a_peer_of_another_founding_leaves_no_trace() throws Exception {
    KnownPeers.create(disk, Bootstrap.NEW, FOUNDING);
    Greeting restored = greeting(new Storage(7, List.of()), true, Founding.of(MEMBERS, 0xbac));

    assertTrue(KnownPeers.open(disk).meet(N1, restored, RAFT).conflict().isPresent());

    assertTrue(isSame(KnownPeers.open(disk), N1, "8"));
  }

  @Test
  void a_disk_of_an_earlier_release_that_knew_another_directory_is_of_another_cluster()
      throws Exception {
    Founding identified = new Founding(42, FOUNDING.data(), FOUNDING.voters());
    KnownPeers.create(disk, Bootstrap.NEW, identified);
    KnownPeers known = KnownPeers.open(disk);
    Storage own = known.start(new Origin(1, MEMBERS), 5, Bootstrap.NEW).storage();

    Greeting old = fromEarlierRelease(new Storage(2, List.of()));
    assertTrue(known.meet(N1, old, RAFT).conflict().orElseThrow().contains("two clusters"));
    assertEquals(77, known.rival(N1, old, RAFT).orElseThrow().rank());
    assertEquals(Optional.empty(), known.recognizes(N1, old.storage()));

    Greeting member = fromEarlierRelease(own);
    assertEquals(Optional.empty(), known.meet(N1, member, RAFT).conflict());
    assertEquals(Optional.empty(), known.rival(N1, member, RAFT));
  }

  /** Returns the greeting of a serving node without a founding that remembers a directory. */
  private static Greeting fromEarlierRelease(Storage remembered) {
    Greeting.Testimony said =
        new Greeting.Testimony(remembered.sighting(), Term.ZERO, LogIndex.ZERO);
    Greeting.Status status =
        new Greeting.Status(true, 99, new Founding.Claim(Founding.UNKNOWN, true, false), 77);
    Greeting sent = new Greeting(new Storage(7, List.of()), Optional.of(said), Optional.of(status));
    return Greeting.decode(sent.encode()).orElseThrow();
  }

  @Test
  void a_start_is_neither_stored_nor_told_until_it_is_admitted() throws Exception {
    Origin origin = new Origin(1, MEMBERS);
    KnownPeers known = KnownPeers.open(disk);
    Storage started = known.start(origin, 5, Bootstrap.ALL).storage();
    assertFalse(known.greeting(N1, RAFT, false).storage().continues(started.sighting()));
    assertFalse(KnownPeers.open(disk).storage(origin).continues(started.sighting()));

    known.admitted(FOUNDING);

    assertEquals(started, known.greeting(N1, RAFT, false).storage());
    assertEquals(started, KnownPeers.open(disk).storage(origin));
    assertEquals(FOUNDING, KnownPeers.open(disk).founding());
  }

  @Test
  void a_greeting_that_a_later_one_of_the_same_start_has_overtaken_is_no_old_copy()
      throws Exception {
    Storage before = new Storage(7, List.of()).started(1);
    KnownPeers known = KnownPeers.open(disk);
    known.meet(N1, greeting(before.started(99), true, FOUNDING), RAFT);

    assertFalse(known.meet(N1, greeting(before, true, FOUNDING), RAFT).met().isStranger());
    assertTrue(known.isStranger(N1, before));
  }

  /** Returns the greeting of a node in its start 99, as it arrives over a link. */
  private static Greeting greeting(Storage storage, boolean hasJoined, Founding founding) {
    Greeting.Status status =
        new Greeting.Status(hasJoined, 99, new Founding.Claim(founding, false, true), 0);
    return Greeting.decode(new Greeting(storage, Optional.empty(), Optional.of(status)).encode())
        .orElseThrow();
  }

  /** Returns a greeting of an earlier release as it arrives over a link. */
  private static Greeting greeting(Storage storage) {
    return Greeting.decode(new Greeting(storage, Optional.empty()).encode()).orElseThrow();
  }

  private static boolean isSame(KnownPeers known, NodeId peer, String id) throws Exception {
    Storage storage = new Storage(Long.parseUnsignedLong(id, 16), List.of());
    return !known.meet(peer, greeting(storage), RAFT).met().isStranger();
  }
}
