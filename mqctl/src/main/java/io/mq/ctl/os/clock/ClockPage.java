package io.mq.ctl.os.clock;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mq.ctl.os.linux.Descriptor;
import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.BitSet;

/**
 * Memory that the supervisor shares with a program and the processes that it forks. It holds the
 * {@link ClockCode}, its variables, and the translated deadlines of running calls. Not thread-safe.
 */
final class ClockPage implements AutoCloseable {

  /** The name of the file in {@code /proc/PID/maps}; with its terminator, it fills a word. */
  static final String NAME = "mqclock";

  /** Only what is touched takes memory. */
  static final int BYTES = 256 << 10;

  /** The variables of the code, with their offsets. */
  enum Variable {
    /** The address of the kernel's {@code clock_gettime}. */
    KERNEL(4096),
    /** Counts the settings in steps of 2. It is odd during a change, and readers then wait. */
    VERSION(4104),
    SINCE(4112),
    SHOWN(4120),
    SPEED(4128),
    /** The last version that the program has read. */
    SEEN(4136);

    private final int offset;

    Variable(int offset) {
      this.offset = offset;
    }

    long offset() {
      return offset;
    }
  }

  private static final int SLOTS = 8192;
  private static final int SLOT_BYTES = 32;
  private static final int MAX_SLOTS = (BYTES - SLOTS) / SLOT_BYTES;
  private static final int LOCK_SH = 1;
  private static final int LOCK_EX_WITHOUT_WAITING = 2 | 4;
  private static final byte[] CODE = ClockCode.bytes();
  private static final VarHandle WORD = JAVA_LONG.varHandle();

  private final long inode;
  private final Arena arena = Arena.ofShared();
  private final MemorySegment memory;
  private final Descriptor own;
  private final BitSet usedSlots = new BitSet();

  /**
   * Fills an empty file in memory.
   *
   * @param file a copy of the descriptor that the program is about to map
   */
  ClockPage(Descriptor file, long kernelFunction) throws IOException {
    // A mapping keeps its open file alive, and with it this lock; see isUnused.
    Linux.require("flock", file.number(), LOCK_SH);
    inode = (Long) Files.getAttribute(file.path(), "unix:ino");
    try (FileChannel channel = FileChannel.open(file.path(), READ, WRITE);
        Arena names = Arena.ofConfined()) {
      memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES, arena);
      long path = names.allocateFrom(file.path().toString()).address();
      own = new Descriptor(Linux.require("open", path, Linux.O_CLOEXEC));
    } catch (IOException e) {
      arena.close();
      throw e;
    }
    MemorySegment.copy(CODE, 0, memory, JAVA_BYTE, 0, CODE.length);
    set(Variable.KERNEL, kernelFunction);
  }

  long inode() {
    return inode;
  }

  /** Makes readers wait for the setting that will follow a version. */
  void freeze(long version) {
    set(Variable.VERSION, version + 1);
  }

  void publish(ClockSetting setting, long version) {
    set(Variable.SINCE, setting.since());
    set(Variable.SHOWN, setting.shown());
    set(Variable.SPEED, setting.speed());
    set(Variable.VERSION, version);
  }

  boolean hasSeen(long version) {
    return (long) WORD.getVolatile(memory, Variable.SEEN.offset()) == version;
  }

  private void set(Variable variable, long value) {
    WORD.setVolatile(memory, variable.offset(), value);
  }

  /** Stores up to four words until they are released, and returns their offset. */
  int store(long... words) throws IOException {
    int slot = usedSlots.nextClearBit(0);
    if (slot == MAX_SLOTS) {
      throw new IOException("more than " + MAX_SLOTS + " threads wait for a time of day");
    }
    usedSlots.set(slot);
    int offset = SLOTS + slot * SLOT_BYTES;
    MemorySegment.copy(words, 0, memory, JAVA_LONG, offset, words.length);
    return offset;
  }

  void release(int offset) {
    usedSlots.clear((offset - SLOTS) / SLOT_BYTES);
  }

  /** Returns true if all processes that had the page have ended or run another program. */
  boolean isUnused() {
    return Linux.call("flock", own.number(), LOCK_EX_WITHOUT_WAITING) == 0;
  }

  @Override
  public void close() {
    arena.close();
    own.close();
  }
}
