package io.mq.node.storage.snapshot;

import io.mq.node.storage.Damage;
import java.io.IOException;

/**
 * An entry of {@link KeptEntries} cannot be read. The damage has been noted, and a later read
 * succeeds once a peer has sent the entry.
 */
public final class KeptDamagedException extends IOException {

  KeptDamagedException(Damage damage) {
    super(damage.describe());
  }
}
