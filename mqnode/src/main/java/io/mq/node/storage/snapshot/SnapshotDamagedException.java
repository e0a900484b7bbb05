package io.mq.node.storage.snapshot;

import io.mq.node.storage.Damage;
import java.io.IOException;

/** A snapshot file is corrupt. Its contents are unknown, not absent (lesson 16). */
public final class SnapshotDamagedException extends IOException {

  private final Damage damage;

  /** Creates the exception for a damaged place. */
  public SnapshotDamagedException(Damage damage) {
    super("the snapshot is damaged in " + damage.describe());
    this.damage = damage;
  }

  /** Returns the damaged place. */
  public Damage damage() {
    return damage;
  }
}
