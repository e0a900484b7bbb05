package io.mq.shared.backup;

import java.io.IOException;

/** The data is not a complete backup of a supported format. */
public final class BackupDamagedException extends IOException {

  BackupDamagedException(String message) {
    super(message);
  }
}
