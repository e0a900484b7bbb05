package io.mq.node.storage;

import static io.mq.node.storage.StorageFixture.N1;
import static io.mq.node.storage.StorageFixture.SALT;
import static io.mq.node.storage.StorageFixture.SMALL;
import static io.mq.node.storage.StorageFixture.append;
import static io.mq.node.storage.StorageFixture.created;
import static io.mq.node.storage.StorageFixture.describe;
import static io.mq.node.storage.StorageFixture.entries;
import static io.mq.node.storage.StorageFixture.entry;
import static io.mq.node.storage.StorageFixture.hardState;
import static io.mq.node.storage.StorageFixture.offsetOf;
import static io.mq.node.storage.StorageFixture.openIntact;
import static io.mq.node.storage.StorageFixture.vote;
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
import io.mq.shared.id.LogIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * One test for each state that a crash can leave, in the order of the list in {@link LogReader}.
 */
final class CrashLeftoverTest {

  private static final String FIRST = FileNames.segment(1);
  private static final String SECOND = FileNames.segment(2);

  /** Entries 1 and 2 forced, then a batch of 3 to 20 (two sectors and more) that never was. */
  private static TestDisk withUnforcedBatch() throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, vote(1, 2), entries(1, 1, 2));
    log.write(List.of(vote(2, 1), entries(2, 3, 20)));
    disk.killProcess();
    return disk;
  }

  private static void assertOnlyForcedEntries(TestDisk disk) throws IOException {
    Recovered.Intact found = openIntact(disk);
    assertEquals("1/1 1/2", describe(found.entries()));
    assertEquals(hardState(1, 2), found.hardState());
    assertTrue(found.cutBytes() > 0);
    assertEquals(found.log().last().value(), 2);
    found.log().close();
    assertEquals("1/1 1/2", describe(openIntact(disk).entries()));
  }

  @Test
  void givenATornRecordInTheLastBatch_whenOpened_thenTheBatchIsCut() throws IOException {
    TestDisk disk = withUnforcedBatch();
    byte[] bytes = disk.bytes(FIRST);
    int torn = offsetOf(bytes, Entry.FRAME_TYPE, 10);
    disk.zero(FIRST, torn + 20, bytes.length);
    assertOnlyForcedEntries(disk);
  }

  @Test
  void givenASegmentThatAnEarlierReleaseHadNotExtendedDurably_whenOpened_thenTheBatchIsCut()
      throws IOException {
    TestDisk disk = new TestDisk();
    SegmentedLog.create(disk, N1, LogSettings.DEFAULT, SALT);
    SegmentedLog log = ((Recovered.Intact) SegmentedLog.open(disk, N1, LogSettings.DEFAULT)).log();
    append(log, vote(1, 2), entries(1, 1, 2));
    log.write(List.of(entries(1, 3, 2_000)));
    disk.killProcess();
    disk.put(FIRST, Arrays.copyOf(disk.bytes(FIRST), Segment.NEW_LOG_BYTES));
    assertInstanceOf(Recovered.Damaged.class, SegmentedLog.open(disk, N1, SMALL));
    disk.remove(LogEnd.FILE);
    assertOnlyForcedEntries(disk);
  }

  @Test
  void givenSectorsOfTheLastBatchWrittenOutOfOrder_whenOpened_thenTheBatchIsCut()
      throws IOException {
    TestDisk template = withUnforcedBatch();
    int start = offsetOf(template.bytes(FIRST), RecordCodec.BATCH, 1);
    // Each sector in turn is the one that did not reach the disk.
    for (int sector = start / 512; sector < (start + 1400) / 512; sector++) {
      TestDisk disk = template.copy();
      disk.zero(FIRST, Math.max(start, sector * 512), (sector + 1) * 512);
      assertOnlyForcedEntries(disk);
    }
  }

  @Test
  void givenOnlyTheLastSectorOfTheLastBatch_whenOpened_thenTheBatchIsCut() throws IOException {
    TestDisk disk = withUnforcedBatch();
    byte[] bytes = disk.bytes(FIRST);
    int start = offsetOf(bytes, RecordCodec.BATCH, 1);
    int lastEntry = offsetOf(bytes, Entry.FRAME_TYPE, 19);
    disk.zero(FIRST, start, lastEntry / 512 * 512);
    assertOnlyForcedEntries(disk);
  }

  @Test
  void givenACutTail_whenShorterBatchesFollow_thenNoPartOfItReappears() throws IOException {
    TestDisk template = withUnforcedBatch();
    int start = offsetOf(template.bytes(FIRST), RecordCodec.BATCH, 1);
    template.flip(FIRST, start + 200);
    // No part of the old batch may remain, whatever the length of the next one.
    for (int payload = 1; payload < 200; payload += 7) {
      TestDisk disk = template.copy();
      SegmentedLog log = openIntact(disk).log();
      append(
          log, new Output.Write(1, Optional.empty(), List.of(StorageFixture.entry(5, 3, payload))));
      disk.killProcess();
      Recovered.Intact found = openIntact(disk);
      assertEquals("1/1 1/2 5/3", describe(found.entries()));
      assertEquals(hardState(1, 2), found.hardState());
    }
  }

  @Test
  void givenACutTail_whenABatchOfTheSameShapeIsTornThere_thenTheTwoAreNeverMixed()
      throws IOException {
    // The worst case: frames of exactly one sector, aligned to sectors.
    TestDisk template = created();
    int header = Frame.sizeAt(ByteBuffer.wrap(template.bytes(FIRST)), 0);
    int entryBytes = entry(1, 1, 0).sizeBytes();
    SegmentedLog first = openIntact(template).log();
    int padding = 1024 - header - 2 * RecordCodec.FENCE_BYTES - entryBytes;
    append(first, write(entry(1, 1, padding)));
    int full = 512 - entryBytes;
    first.write(List.of(write(entry(2, 2, full), entry(2, 3, full), entry(2, 4, full))));
    template.killProcess();
    template.flip(FIRST, offsetOf(template.bytes(FIRST), RecordCodec.BATCH, 1) + 20);
    for (int seed = 0; seed < 200; seed++) {
      TestDisk disk = template.copy();
      SegmentedLog log = openIntact(disk).log();
      log.write(List.of(write(entry(3, 2, full), entry(3, 3, full), entry(3, 4, full))));
      disk.crash(new SplittableRandom(seed));
      String found = describe(openIntact(disk).entries());
      assertTrue(List.of("1/1", "1/1 3/2 3/3 3/4").contains(found), found);
    }
  }

  private static Output.Write write(Entry... entries) {
    return new Output.Write(1, Optional.empty(), List.of(entries));
  }

  @Test
  void givenACrashWhileTheTailIsCut_whenOpenedAgain_thenItIsStillCut() throws IOException {
    TestDisk template = withUnforcedBatch();
    int start = offsetOf(template.bytes(FIRST), RecordCodec.BATCH, 1);
    template.flip(FIRST, start + 200);
    for (int seed = 0; seed < 50; seed++) {
      TestDisk disk = template.copy();
      disk.losePowerAfter(seed % 4);
      try {
        openIntact(disk).log().close();
      } catch (IOException crashed) {
        assertTrue(seed % 4 <= 3, crashed::toString);
      }
      disk.crash(new SplittableRandom(seed));
      assertEquals("1/1 1/2", describe(openIntact(disk).entries()));
    }
  }

  @Test
  void givenACompleteBatchWhoseForceIsUnknown_whenOpened_thenItIsKeptAndForced()
      throws IOException {
    TestDisk disk = withUnforcedBatch();
    assertEquals(20, openIntact(disk).entries().size());
    // It may be acknowledged from now on, so not even a power failure may lose it.
    for (int seed = 0; seed < 20; seed++) {
      disk.crash(new SplittableRandom(seed));
      Recovered.Intact found = openIntact(disk);
      assertEquals(20, found.entries().size());
      assertEquals(hardState(2, 1), found.hardState());
    }
  }

  @Test
  void givenATornSeal_whenOpened_thenTheLogIsIntact() throws IOException {
    TestDisk template = created();
    SegmentedLog log = openIntact(template).log();
    append(log, entries(1, 1, 3));
    log.close();
    int seal = offsetOf(template.bytes(FIRST), RecordCodec.SEAL, 0);
    for (int cut = 0; cut < RecordCodec.FENCE_BYTES; cut++) {
      TestDisk disk = template.copy();
      disk.zero(FIRST, seal + cut, seal + RecordCodec.FENCE_BYTES);
      assertEquals("1/1 1/2 1/3", describe(openIntact(disk).entries()));
    }
  }

  @Test
  void givenASealHalfOverwrittenByTheNextBatch_whenOpened_thenThatBatchIsCut() throws IOException {
    TestDisk template = created();
    SegmentedLog log = openIntact(template).log();
    append(log, vote(1, 2), entries(1, 1, 2));
    log.sealIdle();
    int seal = offsetOf(template.bytes(FIRST), RecordCodec.SEAL, 0);
    byte[] sealed = template.bytes(FIRST);
    log.write(List.of(entries(1, 3, 20)));
    template.killProcess();
    for (int kept = 1; kept <= RecordCodec.FENCE_BYTES; kept++) {
      TestDisk disk = template.copy();
      int length = kept;
      disk.edit(FIRST, bytes -> System.arraycopy(sealed, seal, bytes, seal, length));
      String found = describe(openIntact(disk).entries());
      // Batch and seal have the same first bytes, so overwriting these changes nothing.
      assertTrue(found.equals("1/1 1/2") || kept <= 4, found);
    }
  }

  @Test
  void givenAHalfCreatedSegment_whenOpened_thenItIsDeleted() throws IOException {
    TestDisk disk = withUnforcedBatch();
    disk.put(SECOND + ".tmp", new byte[700]);
    disk.put("identity.tmp", new byte[3]);
    openIntact(disk).log().close();
    assertEquals(List.of("identity", "log-end", FIRST), disk.list());
  }

  @Test
  void givenANewSegmentWithoutBatches_whenOpened_thenTheLogContinuesInIt() throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, entries(1, 1, 40));
    // The second segment exists, but the write of its first batch crashes.
    disk.losePowerAfter(7);
    assertThrows(LogFailedException.class, () -> log.write(List.of(entries(1, 41, 60))));
    byte[] second = disk.bytes(SECOND);
    int header = Frame.sizeAt(ByteBuffer.wrap(second), 0);
    disk.killProcess();
    disk.zero(SECOND, header, second.length);
    SegmentedLog again = openIntact(disk).log();
    append(again, entries(1, 41, 42));
    again.close();
    assertEquals(42, openIntact(disk).entries().size());
    assertEquals(List.of("identity", "log-end", FIRST, SECOND), disk.list());
  }

  @Test
  void givenACrashAnywhereInARoll_whenOpened_thenNothingForcedIsLost() throws IOException {
    for (int operations = 0; operations < 12; operations++) {
      for (int seed = 0; seed < 30; seed++) {
        TestDisk disk = created();
        SegmentedLog log = openIntact(disk).log();
        append(log, vote(1, 3), entries(1, 1, 40));
        disk.losePowerAfter(operations);
        try {
          append(log, entries(1, 41, 60));
        } catch (LogFailedException crashed) {
          assertEquals(SimDisk.PowerLost.class, crashed.getCause().getClass());
        }
        disk.crash(new SplittableRandom(seed));
        int found = openIntact(disk).entries().size();
        assertTrue(found == 40 || found == 60, () -> "found " + found);
      }
    }
  }

  @Test
  void givenAPredecessorWithoutItsLastSeal_whenOpened_thenTheLogIsIntact() throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, entries(1, 1, 40));
    append(log, entries(1, 41, 60));
    log.close();
    int seal = offsetOf(disk.bytes(FIRST), RecordCodec.SEAL, 0);
    disk.edit(
        FIRST, bytes -> Arrays.fill(bytes, seal + 3, seal + RecordCodec.FENCE_BYTES, (byte) 0x77));
    assertEquals(60, openIntact(disk).entries().size());
  }

  @Test
  void givenZerosAfterTheEnd_whenOpened_thenTheyAreIgnored() throws IOException {
    TestDisk disk = created();
    SegmentedLog log = openIntact(disk).log();
    append(log, entries(1, 1, 3));
    disk.killProcess();
    byte[] bytes = disk.bytes(FIRST);
    disk.put(FIRST, Arrays.copyOf(bytes, bytes.length + 5000));
    Recovered.Intact found = openIntact(disk);
    assertEquals("1/1 1/2 1/3", describe(found.entries()));
    assertEquals(0, found.cutBytes());
  }

  @Test
  void givenACrashAnywhereInCreation_whenCreatedAgain_thenItStartsOver() throws IOException {
    for (int operations = 0; operations < 14; operations++) {
      for (int seed = 0; seed < 30; seed++) {
        TestDisk disk = new TestDisk();
        disk.losePowerAfter(operations);
        boolean finished = true;
        try {
          SegmentedLog.create(disk, N1, SMALL, SALT);
        } catch (SimDisk.PowerLost crashed) {
          finished = false;
        }
        disk.crash(new SplittableRandom(seed));
        if (!SegmentedLog.isCreated(disk)) {
          assertFalse(finished);
          SegmentedLog.create(disk, N1, SMALL, SALT);
        }
        assertEquals(List.of(), openIntact(disk).entries());
        assertEquals(List.of("identity", "log-end", FIRST), disk.list());
      }
    }
  }

  @Test
  void givenACrashAnywhereInDeletePrefix_whenOpened_thenTheLogIsIntact() throws IOException {
    for (int operations = 0; operations < 8; operations++) {
      for (int seed = 0; seed < 20; seed++) {
        TestDisk disk = created();
        SegmentedLog log = openIntact(disk).log();
        for (int i = 0; i < 6; i++) {
          append(log, entries(1, i * 40 + 1, i * 40 + 40));
        }
        log.writeMark(StorageFixture.point(1, 200), true);
        log.force();
        disk.losePowerAfter(operations);
        try {
          log.deletePrefix(new LogIndex(200));
        } catch (LogFailedException crashed) {
          assertEquals(SimDisk.PowerLost.class, crashed.getCause().getClass());
        }
        disk.crash(new SplittableRandom(seed));
        Recovered.Intact found = openIntact(disk);
        assertEquals(201, found.entries().getFirst().index().value());
        assertEquals(40, found.entries().size());
      }
    }
  }
}
