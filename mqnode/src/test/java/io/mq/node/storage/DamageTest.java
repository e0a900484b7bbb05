package io.mq.node.storage;

import static io.mq.node.storage.StorageFixture.N1;
import static io.mq.node.storage.StorageFixture.SMALL;
import static io.mq.node.storage.StorageFixture.append;
import static io.mq.node.storage.StorageFixture.created;
import static io.mq.node.storage.StorageFixture.describe;
import static io.mq.node.storage.StorageFixture.entries;
import static io.mq.node.storage.StorageFixture.hardState;
import static io.mq.node.storage.StorageFixture.offsetOf;
import static io.mq.node.storage.StorageFixture.openDamaged;
import static io.mq.node.storage.StorageFixture.openIntact;
import static io.mq.node.storage.StorageFixture.point;
import static io.mq.node.storage.StorageFixture.vote;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.raft.Output;
import io.mq.node.sim.machine.SimDisk;
import io.mq.node.sim.machine.TestDisk;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.inspect.LogInspector;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.Version;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage that no crash can cause: it is reported, and nothing is changed. */
final class DamageTest {

  private static final String FIRST = FileNames.segment(1);
  private static final String SECOND = FileNames.segment(2);

  /** Four batches: vote and 1..3, 4..6, vote and 7..9, 10..12; closed in peace. */
  private static TestDisk fourBatches() throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, vote(1, 2), entries(1, 1, 3));
    append(log, entries(1, 4, 6));
    append(log, vote(2, 3), entries(2, 7, 9));
    append(log, entries(2, 10, 12));
    log.close();
    return disk;
  }

  @Test
  void givenADamagedEntryInTheMiddle_whenOpened_thenTheEntriesAroundItAreReported()
      throws IOException {
    TestDisk disk = fourBatches();
    int fifth = offsetOf(disk.bytes(FIRST), Entry.FRAME_TYPE, 4);
    disk.flip(FIRST, fifth + 30);
    byte[] before = disk.bytes(FIRST);

    Recovered.Damaged found = openDamaged(disk);
    assertEquals(
        List.of(new Damage(FIRST, fifth, "a record of batch 2 cannot be read")), found.damages());
    assertEquals(new LogIndex(5), found.firstDamagedIndex());
    assertEquals("1/1 1/2 1/3 1/4", describe(found.before()));
    assertEquals("1/6 2/7 2/8 2/9 2/10 2/11 2/12", describe(found.after()));
    assertEquals(hardState(2, 3), found.hardState());
    assertTrue(found.hardStateCertain());
    assertEquals(
        "the log is damaged in segment-0000000001.log at byte "
            + fifth
            + ": a record of batch 2 cannot be read, and the entries from index 5 on may be lost",
        found.describe());
    assertArrayEquals(before, disk.bytes(FIRST));
  }

  @Test
  void givenACrashDuringSalvage_whenSalvagedAgain_thenTheUnfinishedFileIsReplaced()
      throws IOException {
    TestDisk disk = fourBatches();
    int fifth = offsetOf(disk.bytes(FIRST), Entry.FRAME_TYPE, 4);
    disk.flip(FIRST, fifth + 30);
    long next = FileNames.segments(disk.list()).getLast() + 1;
    disk.create(FileNames.segment(next) + FileNames.TEMPORARY).close();
    openDamaged(disk);

    Recovered.Intact saved = LogSalvage.restart(disk, N1, SMALL, hardState(2, 3));
    assertEquals(hardState(2, 3), saved.hardState());
    assertEquals("", describe(saved.entries()));
  }

  @Test
  void givenACrashBeforeADamagedSegmentWasSetAside_whenItIsReadableAgain_thenItIsStillSetAside()
      throws IOException {
    TestDisk disk = fourBatches();
    int fifth = offsetOf(disk.bytes(FIRST), Entry.FRAME_TYPE, 4);
    disk.flip(FIRST, fifth + 30);
    openDamaged(disk);
    LogSalvage.restart(disk, N1, SMALL, hardState(2, 3)).log().close();
    disk.rename("damaged-" + FIRST, FIRST);
    disk.flip(FIRST, fifth + 30);

    Recovered.Intact begun = openIntact(disk);
    assertEquals("", describe(begun.entries()));
    assertEquals(hardState(2, 3), begun.hardState());
    assertEquals(List.of("damaged-" + FIRST, "identity", "log-end", SECOND), disk.list());
    append(begun.log(), entries(3, 1, 2));
    begun.log().close();
    assertEquals("3/1 3/2", describe(openIntact(disk).entries()));
  }

  @Test
  void givenADeletedPrefix_whenTheMarkAfterItIsCorrupt_thenDisconnectedEntriesAreDropped()
      throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    for (int i = 1; i <= 100; i++) {
      append(log, entries(1, i, i));
    }
    log.writeMark(point(1, 95), true);
    log.force();
    log.deletePrefix(new LogIndex(95));
    append(log, vote(2, 3), entries(2, 101, 101));
    log.close();
    String last = disk.list().getLast();
    disk.flip(last, offsetOf(disk.bytes(last), RecordCodec.SNAPSHOT_MARK, 0) + 20);

    Recovered.Damaged found = openDamaged(disk);
    assertEquals(Optional.empty(), found.mark());
    assertEquals("", describe(found.before()));
    assertEquals(new LogIndex(1), found.firstDamagedIndex());
    Recovered.Intact saved = LogSalvage.restart(disk, N1, SMALL, found);
    assertEquals(hardState(2, 3), saved.hardState());
    assertEquals("", describe(saved.entries()));
  }

  @Test
  void givenADamagedLength_whenOpened_thenTheNextBatchIsFound() throws IOException {
    TestDisk disk = fourBatches();
    int fifth = offsetOf(disk.bytes(FIRST), Entry.FRAME_TYPE, 4);
    disk.flip(FIRST, fifth + 1);
    Recovered.Damaged found = openDamaged(disk);
    assertEquals("1/1 1/2 1/3 1/4", describe(found.before()));
    assertEquals("2/7 2/8 2/9 2/10 2/11 2/12", describe(found.after()));
  }

  @Test
  void givenADamagedLastVote_whenOpened_thenTheHardStateIsOnlyALowerBound() throws IOException {
    TestDisk disk = fourBatches();
    int secondVote = offsetOf(disk.bytes(FIRST), RecordCodec.HARD_STATE, 1);
    disk.flip(FIRST, secondVote + 12);
    Recovered.Damaged found = openDamaged(disk);
    assertEquals(hardState(1, 2), found.hardState());
    assertFalse(found.hardStateCertain());
    assertEquals("1/1 1/2 1/3 1/4 1/5 1/6", describe(found.before()));
    assertEquals("2/7 2/8 2/9 2/10 2/11 2/12", describe(found.after()));
  }

  @Test
  void givenADamagedStartOfABatch_whenOpened_thenItIsReported() throws IOException {
    TestDisk disk = fourBatches();
    int batch = offsetOf(disk.bytes(FIRST), RecordCodec.BATCH, 1);
    disk.flip(FIRST, batch + 9);
    Recovered.Damaged found = openDamaged(disk);
    assertEquals(batch, found.damages().getFirst().offset());
    assertEquals("1/1 1/2 1/3", describe(found.before()));
  }

  @Test
  void givenSectorsOfZerosInTheMiddle_whenOpened_thenTheLostWriteIsReported() throws IOException {
    TestDisk disk = fourBatches();
    int batch = offsetOf(disk.bytes(FIRST), RecordCodec.BATCH, 1);
    int end = offsetOf(disk.bytes(FIRST), RecordCodec.BATCH, 2);
    disk.zero(FIRST, batch, end);
    assertEquals(batch, openDamaged(disk).damages().getFirst().offset());
  }

  @Test
  void givenTwoDamagedPlaces_whenOpened_thenBothAreReported() throws IOException {
    TestDisk disk = fourBatches();
    disk.flip(FIRST, offsetOf(disk.bytes(FIRST), Entry.FRAME_TYPE, 1) + 30);
    disk.flip(FIRST, offsetOf(disk.bytes(FIRST), Entry.FRAME_TYPE, 7) + 30);
    Recovered.Damaged found = openDamaged(disk);
    assertEquals(2, found.damages().size());
    assertTrue(found.describe().contains("(and 1 more places)"), found.describe());
  }

  @Test
  void givenASealAfterTheLastBatch_whenThatBatchIsCorrupt_thenItIsReported() throws IOException {
    TestDisk disk = fourBatches();
    disk.flip(FIRST, offsetOf(disk.bytes(FIRST), Entry.FRAME_TYPE, 10) + 30);
    Recovered.Damaged found = openDamaged(disk);
    assertEquals(new LogIndex(11), found.firstDamagedIndex());
    assertEquals("2/12", describe(found.after()));
  }

  @Test
  void givenAnIdleNodeThatWasKilled_whenItsLastBatchIsCorrupt_thenTheSealRevealsIt()
      throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, entries(1, 1, 3));
    log.sealIdle();
    log.sealIdle();
    disk.killProcess();
    disk.flip(FIRST, offsetOf(disk.bytes(FIRST), Entry.FRAME_TYPE, 1) + 30);
    assertEquals("1/1", describe(openDamaged(disk).before()));
  }

  @Test
  void givenNoSealYet_whenTheLastBatchIsCorrupt_thenLogEndRevealsIt() throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, entries(1, 1, 3));
    append(log, entries(1, 4, 4));
    disk.killProcess();
    disk.flip(FIRST, offsetOf(disk.bytes(FIRST), Entry.FRAME_TYPE, 3) + 30);
    assertEquals("1/1 1/2 1/3", describe(openDamaged(disk).before()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenASegmentCutAtAnyOffset_whenOpened_thenItIsDamagedUnlessNothingIsLost(boolean hasLogEnd)
      throws IOException {
    TestDisk template = fourBatches();
    if (!hasLogEnd) {
      template.remove(LogEnd.FILE);
    }
    byte[] whole = template.bytes(FIRST);
    int used = offsetOf(whole, RecordCodec.SEAL, 0) + RecordCodec.FENCE_BYTES;
    for (int size = 0; size < whole.length; size++) {
      TestDisk disk = template.copy();
      disk.put(FIRST, Arrays.copyOf(whole, size));
      assertEquals(
          !hasLogEnd && size >= used, LogInspector.report(disk).isIntact(), "size " + size);
      if (size < used) {
        assertEquals(FIRST, openDamaged(disk).damages().getFirst().file());
      } else {
        assertEquals(12, openIntact(disk).entries().size());
      }
    }
  }

  @Test
  void givenZerosFromAnyOffsetOn_whenOpened_thenTheLogEndsBeforeWhatWasDurable()
      throws IOException {
    TestDisk template = fourBatches();
    int used = offsetOf(template.bytes(FIRST), RecordCodec.SEAL, 0);
    for (int from = 0; from < used; from++) {
      TestDisk disk = template.copy();
      disk.zero(FIRST, from, disk.bytes(FIRST).length);
      assertEquals(FIRST, openDamaged(disk).damages().getFirst().file());
    }
  }

  @Test
  void givenAnOlderCopyOfTheSegment_whenOpened_thenTheLostVoteIsReported() throws IOException {
    TestDisk disk = fourBatches();
    byte[] older = disk.bytes(FIRST);
    append(openIntact(disk).log(), vote(3, 2));
    disk.killProcess();
    disk.put(FIRST, older);
    Recovered.Damaged found = openDamaged(disk);
    assertEquals(
        "the log ends before batch 5, which was durable", found.damages().getFirst().what());
    assertFalse(found.hardStateCertain());
  }

  @Test
  void givenALogUnderRepair_whenItsMarkerIsLost_thenItStaysUnderRepair() throws IOException {
    TestDisk disk = fourBatches();
    RepairMarker.write(disk, "lost");
    openIntact(disk).log().close();
    disk.remove("repair");
    SegmentedLog log = openIntact(disk).log();
    assertTrue(RepairMarker.read(disk).isPresent());
    log.repaired();
    assertEquals(Optional.empty(), RepairMarker.read(disk));
  }

  @Test
  void givenACrashAnywhereInARewrite_whenOpened_thenTheLogIsWholeOrUnderRepair()
      throws IOException {
    boolean finished = false;
    for (int operations = 0; !finished; operations++) {
      TestDisk disk = created();
      SegmentedLog log = openIntact(disk).log();
      append(log, vote(1, 2), entries(1, 1, 40), entries(1, 41, 100));
      disk.losePowerAfter(operations);
      try {
        log.rewrite(entries(1, 1, 100).entries());
        finished = true;
        assertEquals(Optional.empty(), RepairMarker.read(disk));
        assertFalse(disk.list().contains(FIRST));
      } catch (LogFailedException crashed) {
        assertInstanceOf(SimDisk.PowerLost.class, crashed.getCause());
      }
      disk.crash(new SplittableRandom(operations));
      Recovered.Intact found = openIntact(disk);
      assertEquals(hardState(1, 2), found.hardState());
      assertTrue(found.entries().size() == 100 || RepairMarker.read(disk).isPresent());
    }
  }

  @Test
  void givenALaterSegment_whenTheLastBatchOfAnEarlierOneIsCorrupt_thenItIsReported()
      throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, vote(1, 2), entries(1, 1, 40));
    append(log, entries(1, 41, 60));
    disk.killProcess();
    byte[] first = disk.bytes(FIRST);
    int seal = offsetOf(first, RecordCodec.SEAL, 0);
    disk.zero(FIRST, seal, seal + RecordCodec.FENCE_BYTES);
    disk.flip(FIRST, offsetOf(first, Entry.FRAME_TYPE, 39) + 30);
    Recovered.Damaged found = openDamaged(disk);
    assertEquals(39, found.before().size());
    assertEquals(20, found.after().size());
    assertEquals(hardState(1, 2), found.hardState());
    assertTrue(found.hardStateCertain(), "the next segment's header repeats it");
  }

  @Test
  void givenADamagedSegmentHeader_whenOpened_thenItIsReported() throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, entries(1, 1, 40));
    append(log, entries(1, 41, 60));
    log.close();
    disk.flip(SECOND, 20);
    Recovered.Damaged found = openDamaged(disk);
    assertEquals(
        new Damage(SECOND, 0, "the segment's header cannot be read"), found.damages().getFirst());
    assertEquals(40, found.before().size());
    assertEquals(20, found.after().size());
  }

  @Test
  void givenADamagedIdentityFile_whenOpened_thenItIsReported() throws IOException {
    TestDisk disk = fourBatches();
    disk.flip("identity", 20);
    Recovered.Damaged found = openDamaged(disk);
    assertEquals(12, found.before().size());
    assertTrue(found.hardStateCertain());
  }

  @Test
  void givenAMessageWithACopyOfALog_whenItsBatchIsTorn_thenItIsStillATornTail() throws IOException {
    TestDisk other = new TestDisk();
    SegmentedLog.create(other, N1, SMALL, 0x777);
    SegmentedLog otherLog = openIntact(other).log();
    for (int i = 1; i <= 20; i++) {
      append(otherLog, entries(1, i, i));
    }
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, entries(1, 1, 1));
    Entry copy =
        Entry.of(
            new LogIndex(2),
            new Term(1),
            Entry.Kind.COMMAND,
            0,
            ByteBuffer.wrap(other.bytes(FIRST)));
    log.write(List.of(new Output.Write(1, Optional.empty(), List.of(copy))));
    disk.killProcess();
    String name = disk.list().getLast();
    disk.flip(name, offsetOf(disk.bytes(name), Entry.FRAME_TYPE, name.equals(FIRST) ? 1 : 0) + 40);
    assertEquals("1/1", describe(openIntact(disk).entries()));
  }

  private static LogRefusedException refused(Disk disk, Identity identity) {
    return assertThrows(LogRefusedException.class, () -> SegmentedLog.open(disk, identity, SMALL));
  }

  @Test
  void givenAMissingSegment_whenOpened_thenItIsReported() throws IOException {
    for (int missing = 1; missing <= 3; missing++) {
      TestDisk disk = created();
      SegmentedLog log = openIntact(disk).log();
      append(log, entries(1, 1, 40));
      append(log, entries(1, 41, 80));
      append(log, entries(1, 81, 100));
      log.close();
      disk.remove(FileNames.segment(missing));
      Recovered.Damaged found = openDamaged(disk);
      assertEquals(List.of(Damage.missing(FileNames.segment(missing))), found.damages());
      assertEquals(40 * (missing - 1), found.before().size());
      assertEquals(found.before(), LogSalvage.restart(disk, N1, SMALL, found).entries());
    }
  }

  @Test
  void givenNoSegmentsAtAll_whenOpened_thenTheyAreNotCreated() throws IOException {
    TestDisk disk = created();
    disk.remove(FIRST);
    assertEquals(List.of(Damage.missing(FIRST)), openDamaged(disk).damages());
    assertEquals(List.of("identity", "log-end"), disk.list());
  }

  @Test
  void givenDataWithoutAnIdentity_whenOpened_thenOnlyThatIsDamagedAndItIsNotCreatedAgain()
      throws IOException {
    TestDisk disk = fourBatches();
    disk.remove("identity");
    assertTrue(LogSalvage.isOnlyIdentity(openDamaged(disk)));
    assertEquals(
        LogRefusedException.Reason.OTHER_NODE,
        refused(disk, new Identity("c-17", new NodeId(2))).reason());
    assertThrows(LogRefusedException.class, () -> SegmentedLog.create(disk, N1, SMALL, 1));
    assertEquals(List.of("log-end", FIRST), disk.list());
  }

  @Test
  void givenAnEmptyDirectory_whenOpened_thenItIsRefusedAndStaysEmpty() {
    TestDisk disk = new TestDisk();
    assertEquals(LogRefusedException.Reason.NOT_CREATED, refused(disk, N1).reason());
    assertEquals(List.of(), disk.list());
  }

  @Test
  void givenTheDirectoryOfAnotherClusterOrNode_whenOpened_thenTheErrorNamesTheOwner()
      throws IOException {
    TestDisk disk = fourBatches();
    LogRefusedException cluster = refused(disk, new Identity("c-18", new NodeId(1)));
    assertEquals(LogRefusedException.Reason.OTHER_CLUSTER, cluster.reason());
    assertEquals(
        "the data directory belongs to node n1 of cluster c-17, and this is node n1 of cluster"
            + " c-18; choose the right directory",
        cluster.getMessage());
    LogRefusedException node = refused(disk, new Identity("c-17", new NodeId(2)));
    assertEquals(LogRefusedException.Reason.OTHER_NODE, node.reason());
  }

  @Test
  void givenASegmentOfAnotherLog_whenOpened_thenItIsRefused() throws IOException {
    TestDisk disk = fourBatches();
    TestDisk other = new TestDisk();
    SegmentedLog.create(other, N1, SMALL, 4711);
    disk.put(FIRST, other.bytes(FIRST));
    assertEquals(LogRefusedException.Reason.OTHER_NODE, refused(disk, N1).reason());
  }

  @Test
  void givenAnotherLayout_whenOpened_thenItIsRefused() throws IOException {
    for (String name : List.of("identity", FIRST)) {
      TestDisk disk = fourBatches();
      // The layout follows the magic number. seal() corrects the checksum.
      disk.edit(
          name, bytes -> Frame.seal(ByteBuffer.wrap(bytes).putInt(Frame.HEADER_BYTES + 1 + 8, 99)));
      LogRefusedException refused = refused(disk, N1);
      assertEquals(LogRefusedException.Reason.OTHER_FORMAT, refused.reason());
      assertEquals(
          "its files have layout 99, and mq "
              + Version.current()
              + " reads layout 6; start the version that wrote them",
          refused.getMessage());
    }
  }
}
