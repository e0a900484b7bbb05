package io.mq.ctl.e2e;

/** The timing of nodes that a test runs as processes. */
final class Timings {

  private Timings() {}

  /**
   * Returns the field of a cluster file for election timeouts that no load triggers. The heartbeats
   * are rarer too, because at their usual rate each idle node takes a twentieth of a core.
   */
  static String patient(int electionMillis) {
    return "\"timing\": {\"heartbeatMillis\": %d, \"electionMinMillis\": %d, \"electionMaxMillis\": %d}"
        .formatted(Math.min(electionMillis / 10, 300), electionMillis, electionMillis + 1_000);
  }
}
