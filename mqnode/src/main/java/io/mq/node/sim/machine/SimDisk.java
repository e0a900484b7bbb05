package io.mq.node.sim.machine;

import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A disk that loses unforced data in a power loss. Each sector of 512 bytes written since the last
 * force may then have any of its versions. Of the unforced directory changes a random prefix
 * survives, and any later deletes. Data of a failed force is always lost, although it could be read
 * until then.
 */
public final class SimDisk implements Disk {

  static final int SECTOR_BYTES = 512;

  private static final int MAX_VERSIONS = 4;

  /** Disks of this size never fill up, so their free space is not computed. */
  private static final long LARGE_BYTES = 1L << 40;

  /** The machine lost power during an operation. */
  public static final class PowerLost extends IOException {

    PowerLost() {
      super("power lost");
    }
  }

  /** An unforced change of the directory; {@code to} is empty for a delete. */
  private record DirectoryChange(String from, String to, Content content) {

    boolean isDelete() {
      return to.isEmpty();
    }

    void applyTo(Map<String, Content> names) {
      names.remove(from);
      if (!isDelete()) {
        names.put(to, content);
      }
    }
  }

  private final RandomGenerator random;
  private final Map<String, Content> names = new TreeMap<>();
  private final Map<String, Content> durableNames = new TreeMap<>();
  private final List<DirectoryChange> unforced = new ArrayList<>();

  /** Operations until the planned power loss; negative if there is none. */
  private int operationsUntilPowerLoss = -1;

  private boolean failsForces;
  private boolean isFull;
  private boolean wasHarmed;
  private long capacityBytes = LARGE_BYTES;

  public SimDisk(RandomGenerator random) {
    this.random = random;
  }

  /** Returns true if the machine lost power, rather than its disk failing. */
  static boolean isPowerLoss(IOException failure) {
    return failure instanceof PowerLost || failure.getCause() instanceof PowerLost;
  }

  public void capacityBytes(long bytes) {
    capacityBytes = bytes;
  }

  /** Returns an empty disk of the same size. */
  public SimDisk blank() {
    SimDisk blank = new SimDisk(random);
    blank.capacityBytes = capacityBytes;
    return blank;
  }

  /** Returns a durable copy of what can be read now. */
  public SimDisk copy() {
    SimDisk copy = blank();
    copy.wasHarmed = wasHarmed;
    names.forEach((name, content) -> {
      Content same = new Content();
      same.write(0, List.of(content.visible()));
      same.force();
      copy.names.put(name, same);
    });
    copy.durableNames.putAll(copy.names);
    return copy;
  }

  /** Returns the files with this prefix as the worst power loss would leave them. */
  SimDisk forcedPart(String prefix) {
    SimDisk part = blank();
    durableNames.forEach((name, content) -> {
      if (name.startsWith(prefix)) {
        part.names.put(name, content.forcedPart());
      }
    });
    return part;
  }

  /** Plans a power loss after a number of operations. */
  public void losePowerAfter(int operations) {
    operationsUntilPowerLoss = operations;
  }

  public void failForces(boolean fails) {
    failsForces = fails;
  }

  public void fill(boolean full) {
    isFull = full;
  }

  /** Returns true if a file was ever flipped, cut or deleted by a fault. */
  public boolean wasHarmed() {
    return wasHarmed;
  }

  /** Returns the files whose names are durable, except temporary ones. */
  public List<String> settledFiles() {
    return names.keySet().stream()
        .filter(name -> !name.endsWith(".tmp") && names.get(name).equals(durableNames.get(name)))
        .filter(name -> unforced.stream().noneMatch(change -> change.to().equals(name)))
        .toList();
  }

  public long size(String name) {
    return names.get(name).size;
  }

  public boolean isOpen(String name) {
    return names.get(name).openCount > 0;
  }

  /** Cuts a file that is not open, mostly within the bytes that were written. */
  public void cut(String name) {
    Content content = names.get(name);
    int used = content.size;
    while (used > 0 && content.bytes[used - 1] == 0) {
      used--;
    }
    content.cut(random.nextInt(Math.max(1, random.nextInt(8) == 0 ? content.size : used)));
    wasHarmed = true;
  }

  /** Deletes a file durably. A process that has it open does not notice. */
  public void lose(String name) {
    names.remove(name);
    durableNames.remove(name);
    wasHarmed = true;
  }

  /** Closes all files of a killed process; written data is kept. */
  void processDied() {
    names.values().forEach(content -> content.openCount = 0);
    operationsUntilPowerLoss = -1;
  }

  /** Loses a random part of the unforced data. */
  public void losePower() {
    processDied();
    int kept = random.nextInt(unforced.size() + 1);
    for (int i = 0; i < unforced.size(); i++) {
      DirectoryChange change = unforced.get(i);
      if (i < kept || (change.isDelete() && random.nextBoolean())) {
        change.applyTo(durableNames);
      }
    }
    unforced.clear();
    names.clear();
    names.putAll(durableNames);
    names.values().forEach(content -> content.losePower(random));
  }

  /**
   * Flips a bit in data that was forced a while ago, if there is any. The last batch of a segment
   * is spared, since damage there can look like a torn write after a power loss.
   */
  public boolean rot() {
    List<String> candidates = names.keySet().stream().filter(name -> oldBytes(name) > 0).toList();
    if (candidates.isEmpty()) {
      return false;
    }
    String name = candidates.get(random.nextInt(candidates.size()));
    names.get(name).flip(random.nextInt(oldBytes(name)), random.nextInt(8));
    wasHarmed = true;
    return true;
  }

  private int oldBytes(String name) {
    Content content = names.get(name);
    return name.contains("segment-")
        ? content.oldBytes()
        : Math.min(content.size, content.durableSize);
  }

  /**
   * Counts an operation.
   *
   * @throws PowerLost if a power loss was planned for it
   */
  private void operation() throws PowerLost {
    if (operationsUntilPowerLoss >= 0 && operationsUntilPowerLoss-- == 0) {
      throw new PowerLost();
    }
  }

  @Override
  public List<String> list() {
    return List.copyOf(names.keySet());
  }

  @Override
  public DiskFile create(String name) throws IOException {
    operation();
    if (names.containsKey(name)) {
      throw new FileAlreadyExistsException(name);
    }
    Content content = new Content();
    change(new DirectoryChange("", name, content));
    return new OpenFile(content);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new OpenFile(existing(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    operation();
    change(new DirectoryChange(from, to, closed(from)));
  }

  @Override
  public void delete(String name) throws IOException {
    operation();
    change(new DirectoryChange(name, "", closed(name)));
  }

  @Override
  public void forceDirectory() throws IOException {
    operation();
    if (failsForces) {
      throw new IOException("Input/output error");
    }
    unforced.forEach(change -> change.applyTo(durableNames));
    unforced.clear();
  }

  @Override
  public long usableBytes() {
    if (isFull || capacityBytes == LARGE_BYTES) {
      return isFull ? 0 : LARGE_BYTES;
    }
    long used = 0;
    for (Content content : names.values()) { // Asked for at every step of a node.
      used += content.size;
    }
    return Math.max(0, capacityBytes - used);
  }

  private void change(DirectoryChange change) {
    change.applyTo(names);
    unforced.add(change);
  }

  private Content existing(String name) throws IOException {
    Content content = names.get(name);
    if (content == null) {
      throw new NoSuchFileException(name);
    }
    return content;
  }

  private Content closed(String name) throws IOException {
    Content content = existing(name);
    if (content.openCount != 0) {
      throw new IllegalStateException(name + " is open");
    }
    return content;
  }

  /** The content of a file, and what may be left of it after a power loss. */
  private static final class Content {
    int openCount;

    private byte[] bytes = new byte[0];
    private int size;
    private int durableSize;
    private int firstUnforcedByte = Integer.MAX_VALUE;
    private int lastForcedStart;
    private int oldBytes;

    /** Versions of the sectors written since the last force, the durable one first. */
    private final Map<Integer, List<byte[]>> unforced = new TreeMap<>();

    /** Durable versions of sectors whose force failed. Later forces ignore these sectors. */
    private final Map<Integer, byte[]> abandoned = new TreeMap<>();

    ByteBuffer visible() {
      return ByteBuffer.wrap(bytes, 0, size).slice().asReadOnlyBuffer();
    }

    Content forcedPart() {
      Content part = new Content();
      part.bytes = bytes.clone();
      part.size = durableSize;
      unforced.forEach((sector, versions) -> part.restore(sector, versions.getFirst()));
      abandoned.forEach(part::restore);
      return part;
    }

    /** Returns the number of bytes before the last two forced writes. */
    int oldBytes() {
      return Math.min(oldBytes, Math.min(size, durableSize));
    }

    void flip(int at, int bit) {
      bytes[at] ^= (byte) (1 << bit);
    }

    void cut(int newSize) {
      resize(newSize);
      durableSize = Math.min(durableSize, newSize);
      // A power loss must not bring back what was cut.
      unforced.keySet().removeIf(sector -> (sector + 1) * SECTOR_BYTES > newSize);
      abandoned.keySet().removeIf(sector -> (sector + 1) * SECTOR_BYTES > newSize);
    }

    void write(int position, List<ByteBuffer> buffers) {
      int total = 0;
      for (ByteBuffer buffer : buffers) {
        total += buffer.remaining();
      }
      if (total == 0) {
        return;
      }
      if (position + total > size) {
        resize(position + total);
      }
      for (int s = position / SECTOR_BYTES; s <= (position + total - 1) / SECTOR_BYTES; s++) {
        remember(s);
      }
      int at = position;
      for (ByteBuffer buffer : buffers) {
        int count = buffer.remaining();
        buffer.get(buffer.position(), bytes, at, count);
        at += count;
      }
      firstUnforcedByte = Math.min(firstUnforcedByte, position);
    }

    private void remember(int sector) {
      List<byte[]> versions = unforced.get(sector);
      if (versions == null) {
        byte[] durable = abandoned.remove(sector);
        versions = new ArrayList<>(2);
        versions.add(durable == null ? sectorBytes(sector) : durable);
        unforced.put(sector, versions);
      } else if (versions.size() < MAX_VERSIONS) {
        versions.add(sectorBytes(sector));
      }
    }

    private byte[] sectorBytes(int sector) {
      int from = sector * SECTOR_BYTES;
      return Arrays.copyOfRange(bytes, from, from + SECTOR_BYTES);
    }

    void resize(int newSize) {
      int sectors = (newSize + SECTOR_BYTES - 1) / SECTOR_BYTES;
      if (sectors * SECTOR_BYTES > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(sectors * SECTOR_BYTES, 2 * bytes.length));
      }
      if (newSize < size) {
        Arrays.fill(bytes, newSize, size, (byte) 0);
      }
      size = newSize;
    }

    void force() {
      unforced.clear();
      durableSize = size;
      if (firstUnforcedByte != Integer.MAX_VALUE) {
        oldBytes = Math.min(lastForcedStart, firstUnforcedByte);
        lastForcedStart = firstUnforcedByte;
        firstUnforcedByte = Integer.MAX_VALUE;
      }
    }

    /** The operating system drops the dirty pages after a failed force. */
    void failForce() {
      unforced.forEach((sector, versions) -> abandoned.put(sector, versions.getFirst()));
      unforced.clear();
    }

    void losePower(RandomGenerator random) {
      // Often everything or nothing survives, which are the interesting cases.
      int mode = random.nextInt(4);
      unforced.forEach((sector, versions) -> {
        int version =
            switch (mode) {
              case 0 -> 0;
              case 1 -> versions.size();
              default -> random.nextInt(versions.size() + 1);
            };
        if (version < versions.size()) {
          restore(sector, versions.get(version));
        }
      });
      abandoned.forEach(this::restore);
      unforced.clear();
      abandoned.clear();
      if (size != durableSize && mode != 1 && random.nextBoolean()) {
        resize(durableSize);
      }
      durableSize = size;
      firstUnforcedByte = Integer.MAX_VALUE;
    }

    private void restore(int sector, byte[] version) {
      System.arraycopy(version, 0, bytes, sector * SECTOR_BYTES, version.length);
    }
  }

  private final class OpenFile implements DiskFile {
    private final Content content;

    OpenFile(Content content) {
      this.content = content;
      content.openCount++;
    }

    @Override
    public long size() {
      return content.size;
    }

    @Override
    public int read(long position, ByteBuffer target) {
      int count = (int) Math.max(0, Math.min(target.remaining(), content.size - position));
      target.put(content.bytes, (int) position, count);
      return count;
    }

    @Override
    public void write(long position, List<ByteBuffer> buffers) throws IOException {
      content.write(Math.toIntExact(position), buffers);
      operation();
    }

    @Override
    public void force() throws IOException {
      operation();
      if (failsForces) {
        content.failForce();
        throw new IOException("Input/output error");
      }
      content.force();
    }

    @Override
    public void resize(long size) throws IOException {
      content.resize(Math.toIntExact(size));
      operation();
    }

    @Override
    public void close() {
      content.openCount = Math.max(0, content.openCount - 1);
    }
  }
}
