package io.mq.shared.config;

import io.mq.shared.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The timing of a replica, in milliseconds.
 *
 * @param tickMillis the resolution of all timeouts
 * @param heartbeatMillis between heartbeats of an idle leader
 * @param electionMinMillis shortest election timeout
 * @param electionMaxMillis longest election timeout
 */
public record NodeTiming(
    int tickMillis, int heartbeatMillis, int electionMinMillis, int electionMaxMillis) {

  /** Tick 10 ms, heartbeat 50 ms, election timeout 300 to 600 ms. */
  public static final NodeTiming DEFAULT = new NodeTiming(10, 50, 300, 600);

  private static final int MAX_ELECTION_MILLIS = 600_000;

  /** Returns the default with this to twice this election timeout, within the limits of a file. */
  public static Optional<NodeTiming> withElectionTimeout(long millis) {
    int tick = DEFAULT.tickMillis;
    if (millis < 2L * DEFAULT.heartbeatMillis + tick || millis > MAX_ELECTION_MILLIS) {
      return Optional.empty();
    }
    int max = (int) Math.min(2 * millis, MAX_ELECTION_MILLIS);
    return Optional.of(
        new NodeTiming(tick, DEFAULT.heartbeatMillis, (int) Math.min(millis, max - tick), max));
  }

  /** Returns the fields in configuration files. */
  public Map<String, Object> fields() {
    return Json.fields(this);
  }

  public static NodeTiming read(ConfigValue timing) throws ConfigException {
    timing.requireOnly(
        List.of("tickMillis", "heartbeatMillis", "electionMinMillis", "electionMaxMillis"));
    int tick = timing.number("tickMillis", 1, 1_000, DEFAULT.tickMillis);
    int heartbeat = timing.number("heartbeatMillis", tick, 60_000, DEFAULT.heartbeatMillis);
    int min =
        timing.number(
            "electionMinMillis",
            2 * heartbeat + tick,
            MAX_ELECTION_MILLIS,
            DEFAULT.electionMinMillis);
    int max =
        timing.number(
            "electionMaxMillis", min + tick, MAX_ELECTION_MILLIS, DEFAULT.electionMaxMillis);
    return new NodeTiming(tick, heartbeat, min, max);
  }
}
