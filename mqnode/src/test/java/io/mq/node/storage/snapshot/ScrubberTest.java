package io.mq.node.storage.snapshot;

import static io.mq.node.storage.StorageFixture.N1;
import static io.mq.node.storage.StorageFixture.SMALL;
import static io.mq.node.storage.StorageFixture.append;
import static io.mq.node.storage.StorageFixture.created;
import static io.mq.node.storage.StorageFixture.entries;
import static io.mq.node.storage.StorageFixture.entry;
import static io.mq.node.storage.StorageFixture.openIntact;
import static io.mq.node.storage.StorageFixture.point;
import static io.mq.node.storage.StorageFixture.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.Founding;
import io.mq.node.replica.identity.KnownPeers;
import io.mq.node.replica.identity.Origin;
import io.mq.node.sim.machine.TestDisk;
import io.mq.node.storage.Damage;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.RecordCodec;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.StorageFixture;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.node.storage.inspect.LogInspector;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage in any file is found although nothing reads it, by the scrubber and by the inspector. */
final class ScrubberTest {

  private static final String KEPT = FileNames.kept(1);

  /** Returns a directory with a file of each kind. */
  private static TestDisk directory(int messageBytes) throws IOException {
    TestDisk disk = created();
    new Origin(7, point(1, 1).configuration()).create(disk);
    KnownPeers.create(disk, Bootstrap.NEW, new Founding(1, 2, 3));
    SnapshotStore store = SnapshotStore.open(disk, N1, SMALL);
    try (SegmentedLog log = openIntact(disk).log();
        KeptWriter kept = store.beginKept()) {
      append(log, entries(1, 1, 3));
      kept.append(entry(1, 2, messageBytes));
      try (SnapshotWriter snapshot = store.begin(point(1, 2), kept.finish())) {
        snapshot.write(utf8("state"));
        kept.commit();
        snapshot.commit();
      }
      log.startAfter(point(1, 2), true);
    }
    return disk;
  }

  private static Scrubber scrubber(Disk disk) throws IOException {
    Scrubber scrubber = SnapshotStore.open(disk, N1, SMALL).scrubber();
    scrubber.watch(openIntact(disk).log(), List.of());
    scrubber.watch(Origin.read(disk).orElseThrow().on(disk));
    scrubber.watch(KnownPeers.open(disk));
    return scrubber;
  }

  @ParameterizedTest
  @ValueSource(strings = {"flipped", "cut", "deleted"})
  void givenDamageAtAnyByteOfAnyFile_whenScrubbed_thenThatFileIsReported(String how)
      throws IOException {
    TestDisk template = directory(40);
    assertEquals(9, template.list().size());
    for (String name : template.list()) {
      byte[] whole = template.bytes(name);
      int used =
          name.startsWith("segment-")
              ? StorageFixture.offsetOf(whole, RecordCodec.SEAL, 0)
              : whole.length;
      for (int at = 0; at < (how.equals("deleted") ? 1 : used); at++) {
        TestDisk disk = template.copy();
        Scrubber scrubber = scrubber(disk);
        switch (how) {
          case "flipped" -> {
            byte[] flipped = whole.clone();
            flipped[at] ^= (byte) (1 << (at % 8));
            disk.put(name, flipped);
          }
          case "cut" -> disk.put(name, Arrays.copyOf(whole, at));
          default -> disk.remove(name);
        }
        String where = name + " at byte " + at;

        assertEquals(List.of(name), files(LogInspector.report(disk).damages()), where);
        List<Damage> found = new ArrayList<>(scrubber.step());
        assertEquals(!found.isEmpty(), LogInspector.report(disk).isIntact(), "restored: " + where);
        found.addAll(scrubber.damages());
        assertEquals(List.of(name), files(found), where);
      }
    }
  }

  private static List<String> files(List<Damage> damages) {
    return damages.stream().map(Damage::file).distinct().toList();
  }

  @Test
  void givenALargeFile_whenScrubbed_thenEachStepReadsLittleAndLaterPassesFindNewDamage()
      throws IOException {
    TestDisk disk = directory(3 * Scrubber.STEP_BYTES);
    long[] read = {0};
    Scrubber scrubber =
        scrubber(
            new ForwardingDisk(disk) {
              @Override
              protected DiskFile wrap(DiskFile file) {
                return new ForwardingFile(file) {
                  @Override
                  public int read(long position, ByteBuffer target) throws IOException {
                    read[0] += target.remaining();
                    return super.read(position, target);
                  }
                };
              }
            });
    for (int step = 0; step < 2 * Scrubber.ROUND_STEPS; step++) {
      if (step == Scrubber.ROUND_STEPS) {
        assertEquals(List.of(), scrubber.damages());
        disk.flip(KEPT, 3 * Scrubber.STEP_BYTES);
      }
      read[0] = 0;
      assertEquals(List.of(), scrubber.step());
      int smallFiles = 1 << 10;
      assertTrue(read[0] <= Scrubber.STEP_BYTES + smallFiles, read[0] + " bytes in one step");
    }

    assertEquals(List.of(new Damage(KEPT, 0, "the checksum does not match")), scrubber.damages());
  }

  @Test
  void givenDataOfAnEarlierRelease_whenInspected_thenTheFilesThatItNeverHadAreNotMissed()
      throws IOException {
    TestDisk disk = directory(40);
    for (String name : List.of("log-end", "origin-copy", "peers-copy")) {
      disk.remove(name);
    }

    assertEquals(List.of(), LogInspector.report(disk).damages());
    disk.remove("origin");
    assertEquals(List.of(Damage.missing("origin")), LogInspector.report(disk).damages());
  }
}
