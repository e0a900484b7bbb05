package io.mq.node.sim.machine;

import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.node.storage.disk.ForwardingDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The simulator's disk for tests of storage, which can look at its files, damage them, and make
 * operations fail. What survives a crash is up to {@link SimDisk}.
 */
public final class TestDisk extends ForwardingDisk {

  /** Lets each crash draw from the generator that the test gives it. */
  private static final class Chance implements RandomGenerator {
    private RandomGenerator current;

    @Override
    public long nextLong() {
      return current.nextLong();
    }
  }

  private interface Operation {
    void run() throws IOException;
  }

  public boolean failWrites;

  /** Whether the disk becomes full during a resize. */
  public boolean failGrowing;

  public long usable = 1L << 40;
  public int forces;

  private final Chance chance;
  private final SimDisk disk;

  public TestDisk() {
    this(new Chance());
  }

  private TestDisk(Chance chance) {
    this(chance, new SimDisk(chance));
  }

  private TestDisk(Chance chance, SimDisk disk) {
    super(disk);
    this.chance = chance;
    this.disk = disk;
  }

  /** Returns a durable copy of what can be read now. */
  public TestDisk copy() {
    return new TestDisk(chance, disk.copy());
  }

  /** Lets so many operations succeed, and fails all others until a crash; negative means never. */
  public void losePowerAfter(int operations) {
    disk.losePowerAfter(operations);
  }

  public void failForces(boolean fails) {
    disk.failForces(fails);
  }

  /** Simulates a crash of the machine and a restart. */
  public void crash(RandomGenerator random) {
    chance.current = random;
    disk.losePower();
  }

  /** Simulates the death of the process only: all writes survive, forced or not. */
  public void killProcess() {
    disk.processDied();
  }

  /** Returns a copy of the bytes of a file. */
  public byte[] bytes(String name) {
    try (DiskFile file = disk.open(name)) {
      return file.read(0, (int) file.size()).array();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Changes the bytes of a file durably. A process that has it open sees the change. */
  public void edit(String name, Consumer<byte[]> change) throws IOException {
    byte[] bytes = bytes(name);
    change.accept(bytes);
    try (DiskFile file = disk.open(name)) {
      file.write(0, List.of(ByteBuffer.wrap(bytes)));
      file.force();
    }
  }

  /** Flips a bit in a file. */
  public void flip(String name, int offset) throws IOException {
    edit(name, bytes -> bytes[offset] ^= 0x10);
  }

  /** Sets a range of a file to zero. */
  public void zero(String name, int from, int to) throws IOException {
    edit(name, bytes -> Arrays.fill(bytes, from, to, (byte) 0));
  }

  /** Replaces a file from outside, durably. */
  public void put(String name, byte[] bytes) throws IOException {
    remove(name);
    try (DiskFile file = disk.create(name)) {
      file.write(0, List.of(ByteBuffer.wrap(bytes)));
      file.force();
    }
    disk.forceDirectory();
  }

  /** Removes a file from outside, durably. */
  public void remove(String name) throws IOException {
    disk.forceDirectory();
    disk.lose(name);
  }

  /**
   * The simulator ends a process at a power loss. In a test it runs on, and must achieve nothing.
   */
  private void run(Operation operation) throws IOException {
    try {
      operation.run();
    } catch (SimDisk.PowerLost e) {
      disk.losePowerAfter(0);
      throw e;
    }
  }

  @Override
  public List<String> list() {
    return disk.list();
  }

  @Override
  public DiskFile create(String name) throws IOException {
    run(() -> disk.create(name).close());
    return open(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    run(() -> disk.rename(from, to));
  }

  @Override
  public void delete(String name) throws IOException {
    run(() -> disk.delete(name));
  }

  @Override
  public void forceDirectory() throws IOException {
    run(disk::forceDirectory);
  }

  @Override
  public long usableBytes() {
    return usable;
  }

  @Override
  protected DiskFile wrap(DiskFile file) {
    return new ForwardingFile(file) {
      @Override
      public void write(long position, List<ByteBuffer> buffers) throws IOException {
        if (failWrites) {
          throw new IOException("write failed");
        }
        run(() -> file.write(position, buffers));
      }

      @Override
      public void force() throws IOException {
        forces++;
        run(file::force);
      }

      @Override
      public void resize(long size) throws IOException {
        if (failGrowing && size > size()) {
          file.resize(size - 100);
          throw new DiskFullException("No space left on device");
        }
        run(() -> file.resize(size));
      }
    };
  }
}
