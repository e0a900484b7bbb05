package io.mq.shared.wire;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;

/** The layout of the files in a data directory, as far as both programs need to know it. */
public final class DataLayout {

  /** The layout of release 0.1, which nodes read only after {@code mqnode convert}. */
  public static final int FIRST = 1;

  /** Where the conversion keeps the old files of a data directory. */
  public static final String OLD_FILES = "layout-1";

  /** Exists once all old files are there, and names the log that was converted. */
  public static final String CONVERTED = OLD_FILES + "/converted";

  /** The offset of the layout in the file {@code identity}, in segments and in snapshots. */
  public static final int OFFSET = 17;

  private DataLayout() {}

  /** Returns the layout that a data directory claims to have; empty if it does not say. */
  public static OptionalInt of(Path directory) {
    try (InputStream in = Files.newInputStream(directory.resolve("identity"))) {
      in.skipNBytes(OFFSET);
      return OptionalInt.of(new DataInputStream(in).readInt());
    } catch (IOException e) {
      return OptionalInt.empty();
    }
  }

  /** Returns true if a data directory must be converted before a node can open it. */
  public static boolean needsConversion(Path directory) {
    return of(directory).equals(OptionalInt.of(FIRST));
  }
}
