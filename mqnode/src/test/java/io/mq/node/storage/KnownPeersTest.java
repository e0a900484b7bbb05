package io.mq.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Greeting;
import io.mq.node.raft.Storage;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The small files next to the log: origin and known peers. */
class KnownPeersTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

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
    assertFalse(KnownPeers.open(disk).meet(N1, greeting(original)).isStranger());

    for (int start = 0; start < Storage.MAX_STARTS; start++) {
      copy = copy.started(100 + start);
      assertTrue(KnownPeers.open(disk).meet(N1, greeting(copy)).isStranger());
    }
    for (int start = 0; start < 2 * Storage.MAX_STARTS; start++) {
      original = original.started(200 + start);
    }
    assertFalse(KnownPeers.open(disk).meet(N1, greeting(original)).isStranger());
  }

  @Test
  void a_directory_whose_starts_an_earlier_release_has_dropped_is_no_stranger() throws Exception {
    Storage bare = new Storage(7, List.of());
    KnownPeers known = KnownPeers.open(disk);
    known.meet(N1, greeting(bare.started(1).started(2)));

    assertFalse(known.meet(N1, greeting(bare.started(3))).isStranger());
    assertFalse(known.meet(N1, greeting(bare)).isStranger());
  }

  @Test
  void a_new_directory_has_not_joined_until_that_is_recorded() throws Exception {
    Origin origin = new Origin(1, Configuration.of(List.of(N1)));
    KnownPeers.createUnjoined(disk);
    assertFalse(KnownPeers.open(disk).start(origin, 1, false).hasJoined());
    assertFalse(KnownPeers.open(disk).start(origin, 2, false).hasJoined());

    KnownPeers.open(disk).joined();

    assertTrue(KnownPeers.open(disk).start(origin, 3, false).hasJoined());
  }

  /** Returns a greeting as it arrives over a link. */
  private static Greeting greeting(Storage storage) {
    return Greeting.decode(new Greeting(storage, Optional.empty()).encode()).orElseThrow();
  }

  private static boolean isSame(KnownPeers known, NodeId peer, String id) throws Exception {
    Storage storage = new Storage(Long.parseUnsignedLong(id, 16), List.of());
    return !known.meet(peer, greeting(storage)).isStranger();
  }
}
