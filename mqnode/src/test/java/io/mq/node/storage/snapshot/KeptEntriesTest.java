package io.mq.node.storage.snapshot;

import static io.mq.node.storage.StorageFixture.N1;
import static io.mq.node.storage.StorageFixture.entry;
import static io.mq.node.storage.StorageFixture.point;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Entry;
import io.mq.node.sim.machine.TestDisk;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.LogSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Entries that outlive the log are found again, and their files go when nothing needs them. */
final class KeptEntriesTest {

  private static final LogSettings SETTINGS = new LogSettings(300_000, 1024, 0);

  private final TestDisk disk = new TestDisk();

  private SnapshotStore open() throws IOException {
    return SnapshotStore.open(disk, N1, SETTINGS);
  }

  /** Takes a snapshot that needs some files and new entries. */
  private List<KeptFile> take(
      SnapshotStore store, long index, List<KeptFile> files, List<Entry> entries)
      throws IOException {
    try (KeptWriter writer = store.beginKept()) {
      for (Entry entry : entries) {
        writer.append(entry);
      }
      List<KeptFile> all = new ArrayList<>(files);
      all.addAll(writer.finish());
      try (SnapshotWriter snapshot = store.begin(point(1, index), all)) {
        snapshot.commit();
        writer.commit();
      }
      return all;
    }
  }

  /** Returns entries with gaps between their indexes. */
  private static List<Entry> sparse(int count, int payloadBytes) {
    List<Entry> entries = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      entries.add(entry(1, 3L * i, payloadBytes));
    }
    return entries;
  }

  private long files() throws IOException {
    return disk.list().stream().filter(FileNames::isKept).count();
  }

  @Test
  void givenManyEntries_whenReopened_thenEachIsFoundInItsFile() throws IOException {
    List<Entry> entries = sparse(1_000, 900);
    entries.add(entry(1, 5_000, 400_000)); // larger than a file
    take(open(), 6_000, List.of(), entries);

    try (KeptEntries.View kept = open().kept().view()) {
      assertTrue(kept.files().size() > 3, kept.files().toString());
      for (Entry entry : entries) {
        assertEquals(entry, kept.read(entry.index().value(), _ -> true));
      }
      assertThrows(IllegalStateException.class, () -> kept.read(6_000, _ -> true));
    }
  }

  @Test
  void givenAPosition_whenAskedForTheNextEntries_thenTheyContinueAcrossFiles() throws IOException {
    List<Entry> entries = sparse(1_000, 900);
    SnapshotStore store = open();
    take(store, 6_000, List.of(), entries);
    List<Entry> found = new ArrayList<>();
    try (KeptEntries.View kept = store.kept().view()) {
      List<Entry> next = kept.entriesAfter(0, 10_000);
      while (!next.isEmpty()) {
        found.addAll(next);
        next = kept.entriesAfter(next.getLast().index().value(), 10_000);
      }
    }
    assertEquals(entries, found);
  }

  @Test
  void givenAView_whenASnapshotNeedsNoneOfItsFiles_thenTheyStayUntilItIsClosed()
      throws IOException {
    SnapshotStore store = open();
    take(store, 10, List.of(), List.of(entry(1, 3)));
    KeptEntries.View kept = store.kept().view();
    take(store, 11, List.of(), List.of());
    assertEquals(entry(1, 3), kept.read(3, _ -> true));

    kept.close();
    store.kept().deleteUnused();

    assertEquals(0, files());
  }

  @Test
  void givenAFewUnusedFiles_whenDeleting_thenOneGoesAtATime() throws IOException {
    SnapshotStore store = open();
    take(store, 100, List.of(), sparse(4, 200_000));

    take(store, 101, List.of(), List.of());

    for (int left = 3; left >= 0; left--) {
      assertEquals(left, files());
      store.kept().deleteUnused();
    }
  }

  @Test
  void givenHundredsOfUnusedFiles_whenDeleting_thenMoreGoAtATime() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, N1, new LogSettings(1024, 1024, 0));
    take(store, 1_000, List.of(), sparse(300, 900));

    take(store, 1_001, List.of(), List.of());

    assertEquals(297, files());
  }

  @Test
  void givenFilesThatNoSnapshotNames_whenOpened_thenTheyAreDeleted() throws IOException {
    SnapshotStore store = open();
    take(store, 10, List.of(), List.of(entry(1, 3)));
    KeptWriter unfinished = store.beginKept();
    unfinished.append(entry(1, 12));
    unfinished.finish();
    assertEquals(2, files());
    disk.killProcess();

    open();

    assertEquals(1, files());
  }

  @Test
  void givenADamagedEntry_whenRead_thenItIsNotedAndAPeersCopyStandsIn() throws IOException {
    SnapshotStore store = open();
    take(store, 10, List.of(), List.of(entry(1, 3), entry(1, 4)));
    String name = disk.list().stream().filter(FileNames::isKept).findFirst().orElseThrow();
    disk.flip(name, 50);

    try (KeptEntries.View kept = store.kept().view()) {
      assertTrue(
          assertThrows(IOException.class, () -> kept.read(3, _ -> true))
              .getMessage()
              .startsWith(name));
      assertEquals(kept.files(), store.kept().damagedFiles());
      assertEquals(List.of(entry(1, 4)), kept.readableBetween(0, 10, 10_000));
      try (KeptWriter copy = store.beginKept()) {
        copy.append(entry(1, 3));
        store.kept().addCopy(kept.files().getFirst(), 0, copy.finish());
        copy.commit();
      }
      assertEquals(entry(1, 3), kept.read(3, _ -> true));
      assertEquals(entry(1, 4), kept.read(4, _ -> true));
    }
    take(store, 11, List.of(), List.of());
    store.kept().deleteUnused();
    assertEquals(0, files());
  }

  @Test
  void givenAnyDamagedByteOfAnEntry_whenRead_thenItIsReportedAsDamage() throws IOException {
    for (int at = 0; at < entry(1, 3).sizeBytes(); at++) {
      TestDisk damaged = new TestDisk();
      SnapshotStore store = SnapshotStore.open(damaged, N1, SETTINGS);
      take(store, 10, List.of(), List.of(entry(1, 3), entry(1, 4)));
      String name = damaged.list().stream().filter(FileNames::isKept).findFirst().orElseThrow();
      byte[] bytes = damaged.bytes(name);
      bytes[at] ^= (byte) (at % 2 == 0 ? 0x80 : 0x02);
      damaged.put(name, bytes);

      try (KeptEntries.View kept = store.kept().view()) {
        assertThrows(IOException.class, () -> kept.read(3, _ -> true), "byte " + at);
        assertThrows(IOException.class, () -> kept.entriesAfter(2, 10_000), "byte " + at);
      }
    }
  }
}
