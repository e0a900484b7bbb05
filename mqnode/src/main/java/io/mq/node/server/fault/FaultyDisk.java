package io.mq.node.server.fault;

import io.mq.node.storage.LogEnd;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Effect.BitFlip;
import io.mq.shared.fault.Effect.DiskEffect;
import io.mq.shared.fault.Effect.FailForce;
import io.mq.shared.fault.Effect.FullDisk;
import io.mq.shared.fault.Effect.SlowForce;
import io.mq.shared.fault.Effect.TornTail;
import io.mq.shared.fault.FaultTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Applies the active faults to a disk, and simulates power losses. As thread-safe as the disk
 * behind it.
 */
public final class FaultyDisk extends ForwardingDisk {

  /** How often a slow force checks whether its fault has ended. */
  private static final long CHECK_MILLIS = 10;

  private final FaultTable table;
  private final PowerLossDisk disk;
  private final Consumer<String> log;
  private final Runnable halt;
  private final Map<ActiveFault, RandomGenerator> generators = new ConcurrentHashMap<>();

  /** The calls that each fault has counted. */
  private final Map<ActiveFault, Long> counts = new ConcurrentHashMap<>();

  /**
   * Creates a disk that stores its files on {@code disk}.
   *
   * @param halt ends the process at once
   */
  public FaultyDisk(FaultTable table, Disk disk, Consumer<String> log, Runnable halt) {
    PowerLossDisk tracked = new PowerLossDisk(disk);
    super(tracked);
    this.table = table;
    this.disk = tracked;
    this.log = log;
    this.halt = halt;
    table.onChange(() -> generators.keySet().removeIf(fault -> !table.isActive(fault)));
    table.onChange(() -> counts.keySet().removeIf(fault -> !table.isActive(fault)));
  }

  /** Discards all data that was not synced, and ends the process. */
  public void losePower() {
    try {
      long bytes = disk.dropUnsynced();
      log.accept("power lost, with " + bytes + " unsynced bytes");
    } catch (IOException e) {
      log.accept("power lost; cannot discard unsynced data: " + e.getMessage());
    } finally {
      halt.run();
    }
  }

  @Override
  protected DiskFile wrap(DiskFile file) {
    return new FaultyFile(file);
  }

  /** Faults are meant for the data. A torn write of {@code log-end} would leave the log whole. */
  @Override
  public DiskFile open(String name) throws IOException {
    return name.equals(LogEnd.FILE) ? disk.open(name) : super.open(name);
  }

  @Override
  public void forceDirectory() throws IOException {
    beforeForce();
    disk.forceDirectory();
  }

  @Override
  public long usableBytes() throws IOException {
    // A disk that is full for some calls must be tried, or it would never have space again.
    return table.withEffect(FullDisk.class).stream().anyMatch(fault -> callsOfFull(fault) == 0)
        ? 0
        : disk.usableBytes();
  }

  private static long callsOfFull(ActiveFault fault) {
    return ((FullDisk) fault.spec().effect()).calls();
  }

  /** Counts a call that a fault would fail, and returns false if it has failed enough. */
  private boolean mayFail(ActiveFault fault, long calls) {
    return calls == 0 || counts.merge(fault, 1L, Long::sum) <= calls;
  }

  private void beforeForce() throws IOException {
    for (ActiveFault fault : table.withEffect(DiskEffect.class)) {
      switch ((DiskEffect) fault.spec().effect()) {
        case SlowForce(long delayMillis, long jitterMillis) -> {
          long jitter = jitterMillis == 0 ? 0 : nextLong(fault, -jitterMillis, jitterMillis + 1);
          waitFor(fault, delayMillis + jitter);
        }
        case FailForce(double rate, long calls, _) -> {
          if (happens(fault, rate) && mayFail(fault, calls)) {
            throw new IOException("fault " + fault.id() + ": fsync failed");
          }
        }
        case TornTail(long atFsync) -> {
          if (counts.merge(fault, 1L, Long::sum) == atFsync) {
            losePower();
          }
        }
        case FullDisk _, BitFlip _ -> {}
      }
    }
  }

  private void waitFor(ActiveFault fault, long millis) throws IOException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    try {
      while (end - System.nanoTime() > 0 && table.isActive(fault)) {
        long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()) + 1;
        TimeUnit.MILLISECONDS.sleep(Math.min(left, CHECK_MILLIS));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted during a slow fsync", e);
    }
  }

  private boolean happens(ActiveFault fault, double rate) {
    RandomGenerator random = random(fault);
    synchronized (random) {
      return random.nextDouble() < rate;
    }
  }

  private long nextLong(ActiveFault fault, long from, long to) {
    RandomGenerator random = random(fault);
    synchronized (random) {
      return random.nextLong(from, to);
    }
  }

  private RandomGenerator random(ActiveFault fault) {
    return generators.computeIfAbsent(fault, f -> f.random(0));
  }

  private final class FaultyFile extends ForwardingFile {

    FaultyFile(DiskFile file) {
      super(file);
    }

    @Override
    public void write(long position, List<ByteBuffer> buffers) throws IOException {
      List<ByteBuffer> bytes = buffers;
      for (ActiveFault fault : table.withEffect(DiskEffect.class)) {
        switch ((DiskEffect) fault.spec().effect()) {
          case BitFlip(double rate) -> bytes = happens(fault, rate) ? flip(fault, bytes) : bytes;
          case TornTail(long atFsync) when atFsync == 0 -> tear(fault, position, bytes);
          case SlowForce _, FailForce _, FullDisk _, TornTail _ -> {}
        }
      }
      super.write(position, bytes);
    }

    private List<ByteBuffer> flip(ActiveFault fault, List<ByteBuffer> buffers) {
      ByteBuffer copy = joined(buffers);
      if (copy.hasRemaining()) {
        int bit = (int) nextLong(fault, 0, 8L * copy.limit());
        copy.put(bit / 8, (byte) (copy.get(bit / 8) ^ 1 << bit % 8));
      }
      return List.of(copy);
    }

    private void tear(ActiveFault fault, long position, List<ByteBuffer> buffers)
        throws IOException {
      ByteBuffer start = joined(buffers);
      start.limit((int) nextLong(fault, 0, start.limit() + 1L));
      super.write(position, List.of(start));
      super.force();
      losePower();
    }

    private static ByteBuffer joined(List<ByteBuffer> buffers) {
      ByteBuffer all = ByteBuffer.allocate(buffers.stream().mapToInt(ByteBuffer::remaining).sum());
      buffers.forEach(buffer -> all.put(buffer.duplicate()));
      return all.flip();
    }

    @Override
    public void force() throws IOException {
      beforeForce();
      super.force();
    }

    @Override
    public void resize(long size) throws IOException {
      if (size > size()
          && table.withEffect(FullDisk.class).stream()
              .anyMatch(fault -> mayFail(fault, callsOfFull(fault)))) {
        throw new DiskFullException("No space left on device (injected fault)");
      }
      super.resize(size);
    }
  }
}
