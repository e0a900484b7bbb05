package io.mq.ctl.cluster.doctor;

import io.mq.ctl.cluster.compose.Tools;
import io.mq.ctl.cluster.doctor.CheckResult.Level;
import io.mq.ctl.cluster.host.Needs;
import io.mq.ctl.os.sandbox.Obstacle;
import io.mq.ctl.os.sandbox.UserNamespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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

  /**
   * Names what the containers of a compose file need besides a sandbox, if it is missing.
   *
   * @param isNeeded whether a compose file is used; otherwise what is missing is only a warning
   */
  public static List<CheckResult> containers(Map<String, String> environment, boolean isNeeded) {
    List<Tools.Missing> missing = new ArrayList<>(new Tools(environment).missing());
    if (!UserNamespace.hasRange()) {
      missing.add(new Tools.Missing("a range of user ids", Needs.RANGE_REMEDY));
    }
    Level level = isNeeded ? Level.PROBLEM : Level.WARNING;
    return CheckResult.orOk(
        missing.stream()
            .map(each ->
                new CheckResult(
                    "compose", level, "compose files need " + each.what(), each.remedy()))
            .toList(),
        "compose",
        "Docker Compose, podman and a range of user ids are there");
  }
}
