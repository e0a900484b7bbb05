package io.mq.ctl.os.process;

import io.mq.ctl.support.ClusterException;
import java.nio.file.Path;

/** Finds the scripts that start the programs of this checkout or archive. */
public final class Launcher {

  private Launcher() {}

  /**
   * Returns the launcher of {@code mqctl} or {@code mqnode}.
   *
   * @throws ClusterException if mqctl was not started by its launcher
   */
  public static Path of(String name) {
    String home = System.getProperty("mq.home", "");
    if (home.isEmpty()) {
      throw ClusterException.failed(
          "cannot find mqnode; start mqctl with its launcher, or set MQNODE to the path of"
              + " mqnode.");
    }
    return Path.of(home, name, "bin", name);
  }
}
