package io.mq.ctl.os.sandbox.view;

import io.mq.ctl.os.linux.RawPaths;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;

/**
 * One mount of a view, as mqctl asks the {@link ViewServer} for it.
 *
 * @param flags of an overlay, such as {@code MS_NOEXEC}
 */
record MountStep(Action action, Path source, Path target, long flags) {

  static final String UPPER = "upper";
  static final String WORK = "work";

  enum Action {
    /** The source holds the folders {@link #UPPER} and {@link #WORK}. */
    OVERLAY,
    OVERLAY_OR_READ_ONLY,
    /** Is left out if the source is gone. */
    READ_ONLY,
    /** Covers a socket with {@code /dev/null}, unless it is gone. */
    HIDDEN,
    WRITABLE,
    /** The source is a path of the view. These steps come last. */
    ALIAS
  }

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(action.name());
    for (Path path : new Path[] {source, target}) {
      byte[] name = RawPaths.bytes(path);
      out.writeInt(name.length - 1);
      out.write(name, 0, name.length - 1);
    }
    out.writeLong(flags);
  }

  static MountStep read(DataInputStream in) throws IOException {
    return new MountStep(Action.valueOf(in.readUTF()), path(in), path(in), in.readLong());
  }

  private static Path path(DataInputStream in) throws IOException {
    return RawPaths.absolute(in.readNBytes(in.readInt()));
  }
}
