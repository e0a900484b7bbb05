package io.mq.node.main;

import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.ForwardingDisk;
import java.io.IOException;

/**
 * Deletes the old snapshot just before the new one gets its name. Only a crash between these two
 * calls does harm: the node then has no snapshot, and its log no longer starts at the beginning.
 */
final class DeletesSnapshotEarly extends NodeParts {

  private static final String SNAPSHOT = ".snap";

  @Override
  Disk disk(Disk disk) {
    return new ForwardingDisk(disk) {
      @Override
      public void rename(String from, String to) throws IOException {
        if (to.endsWith(SNAPSHOT)) {
          for (String name : list()) {
            if (name.endsWith(SNAPSHOT)) {
              delete(name);
            }
          }
        }
        super.rename(from, to);
      }
    };
  }
}
