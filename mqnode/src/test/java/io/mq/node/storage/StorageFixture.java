package io.mq.node.storage;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.sim.machine.TestDisk;
import io.mq.node.storage.disk.Disk;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Shared test data and helpers. */
public final class StorageFixture {

  public static final Identity N1 = new Identity("c-17", new NodeId(1));
  public static final LogSettings SMALL = new LogSettings(4096, 1024, 0);
  public static final long SALT = 0x5eed_5a17L;

  private StorageFixture() {}

  public static TestDisk created() throws IOException {
    TestDisk disk = new TestDisk();
    SegmentedLog.create(disk, N1, SMALL, SALT);
    return disk;
  }

  public static Recovered.Intact openIntact(Disk disk) throws IOException {
    return assertInstanceOf(Recovered.Intact.class, SegmentedLog.open(disk, N1, SMALL));
  }

  public static Recovered.Damaged openDamaged(Disk disk) throws IOException {
    return assertInstanceOf(Recovered.Damaged.class, SegmentedLog.open(disk, N1, SMALL));
  }

  public static Entry entry(long term, long index, int payloadBytes) {
    byte[] payload = new byte[payloadBytes];
    for (int i = 0; i < payloadBytes; i++) {
      payload[i] = (byte) (term * 31 + index * 7 + i + 1);
    }
    return Entry.of(
        new LogIndex(index), new Term(term), Entry.Kind.COMMAND, index, ByteBuffer.wrap(payload));
  }

  public static Entry entry(long term, long index) {
    return entry(term, index, 40);
  }

  /** Returns entries {@code first} to {@code last} of a term. */
  public static Output.Write entries(long term, long first, long last) {
    return new Output.Write(
        1,
        Optional.empty(),
        LongStream.rangeClosed(first, last).mapToObj(i -> entry(term, i)).toList());
  }

  public static Output.Write vote(long term, int node) {
    return new Output.Write(1, Optional.of(hardState(term, node)), List.of());
  }

  public static HardState hardState(long term, int node) {
    return new HardState(new Term(term), Optional.of(new NodeId(node)));
  }

  public static SnapshotPoint point(long term, long index) {
    Configuration members = Configuration.of(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));
    return new SnapshotPoint(new LogIndex(index), new Term(term), index, members);
  }

  /** Writes and forces. */
  public static void append(SegmentedLog log, Output.Write... writes) throws IOException {
    log.write(List.of(writes));
    log.force();
  }

  /** Returns, for example, {@code 1/1 1/2 2/3}. */
  public static String describe(List<Entry> entries) {
    return String.join(" ", entries.stream().map(Entry::describe).toList());
  }

  /** Returns the offset of the nth record of the given type, counting from 0. */
  public static int offsetOf(byte[] file, byte type, int nth) {
    ByteBuffer bytes = ByteBuffer.wrap(file);
    int found = 0;
    for (int at = 0; at < file.length; at++) {
      if (Frame.isValidAt(bytes, at) && Frame.typeAt(bytes, at) == type && found++ == nth) {
        return at;
      }
    }
    throw new AssertionError("no record " + nth + " of type " + type);
  }

  public static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
