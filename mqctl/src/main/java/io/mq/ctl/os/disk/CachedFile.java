package io.mq.ctl.os.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;

/** What the {@link PageCache} knows about one file. */
final class CachedFile {
  final PinnedFile pin;
  final UnsyncedFile model;
  final long device;
  final long inode;

  /** Whether it has been seen in the data folder. */
  boolean isInside;

  /** Counts the changes, and is 0 if there was none since the last sync of the whole file. */
  long changes;

  /** Why unsynced changes cannot be dropped, with {@code %s} for the name; otherwise null. */
  String doubt;

  /** Whether it has a mapping that is writable or can be made so. */
  boolean isMapped;

  boolean isMappedReadOnly;

  /** The part of the file that is mapped for writing; none if {@code mappedTo} is 0. */
  long mappedFrom = Long.MAX_VALUE;

  long mappedTo;

  /** The offset at which the last write began. */
  long lastFrom;

  /** Whether a write ever began before the previous one, so that the file is probably no log. */
  boolean hasGoneBack;

  /**
   * The file's change time when the program ended, or null. A different one shows that another
   * process has changed the file since.
   */
  Object changeTime;

  CachedFile(PinnedFile pin) throws IOException {
    this.pin = pin;
    model = new UnsyncedFile(pin);
    Map<String, Object> identity = Files.readAttributes(pin.path(), "unix:dev,ino");
    device = (Long) identity.get("dev");
    inode = (Long) identity.get("ino");
  }

  void changed() {
    changes++;
    changeTime = null;
  }

  boolean isClean() {
    return changes == 0 && mappedTo == 0;
  }

  boolean isIdle() {
    return changes == 0 && !isMapped && !model.hasUnwritten();
  }
}
