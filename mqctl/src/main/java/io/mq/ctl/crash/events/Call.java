package io.mq.ctl.crash.events;

import static io.mq.ctl.os.disk.Loss.PAGE;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * One recorded call that has returned. A path is relative to the folder, "." for the folder itself,
 * and serves only to describe the call.
 */
@SuppressWarnings("ArrayRecordComponent") // The bytes are large, and never changed or compared.
public sealed interface Call {

  /** Describes the call, as in "rename a.tmp to a". */
  String text();

  /** Returns the kind of call, such as "rename". */
  default String name() {
    return switch (this) {
      case Write write -> write.isStore() ? "store" : "write";
      case Resize _ -> "truncate";
      case Remap remap -> remap.verb();
      case Chmod _ -> "chmod";
      case Names names -> names.verb();
      case Sync sync -> sync.verb();
      case Print _ -> "print";
      case Failed failed -> failed.verb();
    };
  }

  /** A call that changes one file or directory. */
  sealed interface OnInode extends Call {
    int inode();

    String path();
  }

  /** A call that changes the bytes of a file from {@code offset} up to {@code end}. */
  sealed interface OnBytes extends OnInode {

    long offset();

    long end();
  }

  /**
   * A write, or the stores to one page of a mapping since the previous call.
   *
   * @param room how many of the bytes were sure to need no new block, so a full disk takes them
   */
  record Write(int inode, String path, long offset, byte[] bytes, int room, boolean isStore)
      implements OnBytes {

    @Override
    public long end() {
      return offset + bytes.length;
    }

    @Override
    public String text() {
      String unit = bytes.length == 1 ? " byte to " : " bytes to ";
      return (isStore ? "store " : "write ") + bytes.length + unit + path + " at " + offset;
    }
  }

  /**
   * A truncation, also by opening the file, or an allocation that changes the size.
   *
   * @param needsSpace whether it has allocated blocks
   */
  record Resize(int inode, String path, long size, boolean needsSpace) implements OnInode {
    @Override
    public String text() {
      return "truncate " + path + " to " + size + " bytes";
    }
  }

  /**
   * A call that changes which blocks a range of a file has, and so goes through the journal.
   *
   * @param end lies beyond the range if the rest of the file has moved
   * @param result the whole file afterwards
   */
  record Remap(
      String verb, int inode, String path, long offset, long length, long end, Bytes result)
      implements OnBytes {

    public static final String CLONE = "clone";

    /** Where there are no reflinks, programs copy the bytes instead, which then need a sync. */
    public boolean isClone() {
      return verb.equals(CLONE);
    }

    public boolean movesRest() {
      return end == Long.MAX_VALUE;
    }

    /** Returns a version of the file with the whole blocks of the range as the call left them. */
    public Bytes withBlocks(Bytes version) {
      Bytes changed = version;
      long last = Math.min(end / PAGE, Math.ceilDiv(result.size(), PAGE));
      for (long page = Math.ceilDiv(offset, PAGE); page < last; page++) {
        changed = changed.withPageOf(result, page);
      }
      return changed;
    }

    /** Returns false if it has only zeroed parts of blocks, which is no more than an overwrite. */
    public boolean changesBlocksOf(Folder before) {
      Bytes old = before.bytes(inode);
      return isClone() || old.size() != result.size() || !withBlocks(old).equals(old);
    }

    /** Returns true if some of it is written like data: parts of blocks, or a copy. */
    public boolean needsSync() {
      return isClone() || (offset | length) % PAGE != 0;
    }

    @Override
    public String text() {
      return verb + " " + length + " bytes in " + path + " at " + offset;
    }
  }

  record Chmod(int inode, String path, int mode) implements OnInode {
    @Override
    public String text() {
      return "chmod " + path + " to " + Integer.toOctalString(mode);
    }
  }

  /** What a name stands for after a call: an inode, or {@link Folder#NONE}. */
  record Name(int directory, String name, int inode) {}

  /**
   * An atomic change of one or two names. A rename lists its source first.
   *
   * @param needsSpace whether it adds a name to a directory, and does not just replace one
   */
  record Names(String verb, String text, List<Name> changes, boolean needsSpace) implements Call {
    public Names {
      changes = List.copyOf(changes);
    }

    /** Returns true if it makes a new file, and does not just name one, as after O_TMPFILE. */
    public boolean createsFile() {
      return name().equals("create");
    }
  }

  /**
   * A successful sync of a file or directory, or of everything if the inode is {@link Folder#NONE}.
   * A write with O_SYNC or O_DSYNC is followed by a sync of its range.
   *
   * @param verb such as "fsync", "msync" or "O_DSYNC"
   * @param isDataOnly true for fdatasync, msync and O_DSYNC
   */
  record Sync(String verb, int inode, String path, long from, long to, boolean isDataOnly)
      implements Call {

    public static Sync fsync(int inode, String path) {
      return new Sync("fsync", inode, path, 0, Long.MAX_VALUE, false);
    }

    public static Sync fdatasync(int inode, String path) {
      return new Sync("fdatasync", inode, path, 0, Long.MAX_VALUE, true);
    }

    public static Sync all() {
      return new Sync("sync", Folder.NONE, ".", 0, Long.MAX_VALUE, false);
    }

    @Override
    public String text() {
      return verb + " " + path;
    }
  }

  /** Output of the command, which is what it has acknowledged. */
  record Print(byte[] bytes) implements Call {
    @Override
    public String text() {
      String line = new String(bytes, 0, Math.min(bytes.length, 60), StandardCharsets.UTF_8);
      return "print \"" + line.strip().replaceAll("\\p{Cc}+", " ") + "\"";
    }
  }

  /**
   * A call that was made to fail: one that needs space with ENOSPC, or a sync with EIO.
   *
   * @param inode the file, or the directory that was to get a name
   * @param attempt words such as "write to f" or "mkdir old"
   */
  record Failed(String verb, Failure.Errno errno, int inode, String path, String attempt)
      implements Call {
    @Override
    public String text() {
      return attempt + " fails with " + errno;
    }
  }
}
