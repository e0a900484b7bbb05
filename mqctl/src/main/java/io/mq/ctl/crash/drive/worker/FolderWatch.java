package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.linux.RawPaths;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Learns from inotify what processes change in a folder, which saves looking at every file. The
 * JDK's WatchService would not do: it cannot tell when it has delivered all events.
 */
final class FolderWatch implements AutoCloseable {

  private static final int IN_NONBLOCK = 0x800;
  private static final int IN_ATTRIB = 0x4;
  private static final int IN_OPEN = 0x20;

  /**
   * Modified, closed after writing, moved from, moved to, created, deleted, itself deleted or
   * moved.
   */
  private static final int CHANGES = 0x2 | 0x8 | 0x40 | 0x80 | 0x100 | 0x200 | 0x400 | 0x800;

  private static final int IN_Q_OVERFLOW = 0x4000;
  private static final int IN_IGNORED = 0x8000;
  private static final int IN_ISDIR = 0x40000000;
  private static final int BUFFER_BYTES = 1 << 16;

  private final int descriptor = Linux.call("inotify_init1", IN_NONBLOCK | Linux.O_CLOEXEC);
  private final Map<Integer, String> directories = new HashMap<>();
  private final Set<String> opened = new HashSet<>();
  private final int events;

  /** Linux limits the watches of a user. Without them, everything is suspect. */
  private boolean isBlind = descriptor < 0;

  /**
   * Creates a watch on nothing yet.
   *
   * @param staysOpen whether a process outlives a state, and can then write without an event
   */
  FolderWatch(boolean staysOpen) {
    events = CHANGES | IN_ATTRIB | (staysOpen ? IN_OPEN : 0);
  }

  void add(String name, Path directory) {
    try (Arena arena = Arena.ofConfined()) {
      long path = arena.allocateFrom(ValueLayout.JAVA_BYTE, RawPaths.bytes(directory)).address();
      int watch = Linux.call("inotify_add_watch", descriptor, path, events);
      isBlind |= watch < 0;
      directories.put(watch, name);
    }
  }

  /** Returns the files that a process which stays has opened. */
  Set<String> opened() {
    return opened;
  }

  /** Adds what has happened since the last call of this or {@link #skip}. */
  void report(Suspects suspects) {
    read(Optional.of(suspects));
    opened.forEach(suspects::addTree);
    if (isBlind) {
      suspects.addTree("");
    }
  }

  /** Drops the events so far, which are mqctl's own. */
  void skip() {
    read(Optional.empty());
  }

  private void read(Optional<Suspects> suspects) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(BUFFER_BYTES, Integer.BYTES);
      for (int length = fill(buffer); length > 0; length = fill(buffer)) {
        ByteBuffer records = buffer.asByteBuffer().order(ByteOrder.nativeOrder()).limit(length);
        while (records.hasRemaining()) {
          int watch = records.getInt();
          int mask = records.getInt();
          byte[] name = new byte[records.getInt(records.position() + Integer.BYTES)];
          records.position(records.position() + 2 * Integer.BYTES).get(name);
          suspects.ifPresent(all -> take(directories.get(watch), mask, name, all));
          if ((mask & IN_IGNORED) != 0) {
            directories.remove(watch);
          }
        }
      }
    }
  }

  private int fill(MemorySegment buffer) {
    return Linux.call("read", descriptor, buffer.address(), BUFFER_BYTES);
  }

  private void take(String directory, int mask, byte[] padded, Suspects suspects) {
    if ((mask & IN_Q_OVERFLOW) != 0 || directory == null) {
      suspects.addTree("");
      return;
    }
    int length = (int) IntStream.range(0, padded.length).takeWhile(i -> padded[i] != 0).count();
    String name = RawPaths.absolute(Arrays.copyOf(padded, length)).toString().substring(1);
    // A name that is no text in this locale is found by listing its directory.
    boolean isText = name.indexOf('\uFFFD') < 0;
    String path = name.isEmpty() || !isText ? directory : Suspects.join(directory, name);
    if ((mask & CHANGES) != 0 || ((mask & IN_ATTRIB) != 0 && ((mask & IN_ISDIR) == 0 || !isText))) {
      suspects.addTree(path);
    } else if ((mask & IN_ATTRIB) != 0) {
      suspects.addDirectory(path);
    } else if ((mask & (IN_OPEN | IN_ISDIR)) == IN_OPEN) {
      opened.add(path);
    }
  }

  @Override
  public void close() {
    Linux.call("close", descriptor);
  }
}
