package io.mq.ctl.doctor;

import io.mq.ctl.doctor.CheckResult.Level;
import io.mq.ctl.sandbox.Obstacle;

/** Checks whether this machine can run a sandbox. */
public final class SandboxChecks {

  private static final String CHECK = "sandbox";

  private SandboxChecks() {}

  /**
   * Tries the namespaces of a sandbox.
   *
   * @param isNeeded whether a cluster asks for one; otherwise its absence is only a warning
   */
  public static CheckResult run(boolean isNeeded) {
    Level level = isNeeded ? Level.PROBLEM : Level.WARNING;
    return Obstacle.find()
        .map(obstacle -> new CheckResult(CHECK, level, obstacle.cause(), obstacle.remedy()))
        .orElse(CheckResult.ok(CHECK, "this user can give each node a machine of its own"));
  }
}
