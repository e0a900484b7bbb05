package io.mq.node.storage;

import java.io.IOException;
import java.util.List;

/** A small file whose contents are in memory, so that it can be repaired without help. */
public interface Restorable {

  /**
   * Writes the file again if it is damaged or missing. Thread-safe.
   *
   * @return what was damaged
   */
  List<Damage> restore() throws IOException;
}
