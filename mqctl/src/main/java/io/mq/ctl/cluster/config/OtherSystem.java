package io.mq.ctl.cluster.config;

import io.mq.shared.config.ConfigException;
import java.util.List;
import java.util.Optional;

/**
 * What a cluster file says about a system that does not speak the RRMQ API; see {@code
 * docs/testing/systems.md}.
 *
 * @param client the program that turns requests into calls of the system's client library; empty if
 *     the file has only {@code ready}
 * @param peer how nodes name each other, which {@code {peers}} repeats for every node
 * @param oneByOne whether each node starts only when the one before it is ready
 * @param noNetworkFaults why network faults are impossible, if they are
 * @param setup the command that runs once after all nodes have started; empty if there is none
 * @param user who runs the nodes and owns their data if mqctl runs as root
 * @param leaderOnly whether followers refuse requests, so that clients must go to the leader
 * @param workload of chaos runs that name none
 * @param version the command that prints the system's version; empty if not given
 * @param converge how long the nodes may take to converge after a chaos run, such as {@code 30s}
 */
public record OtherSystem(
    List<String> client,
    String peer,
    boolean oneByOne,
    Optional<String> noNetworkFaults,
    List<String> setup,
    Optional<String> user,
    boolean leaderOnly,
    Optional<String> workload,
    List<String> version,
    Optional<String> converge) {

  /** Describes the values that {@link #isTimeToConverge} accepts. */
  public static final String TIMES_TO_CONVERGE = "a duration from 1s to 1h, such as 30s";

  /** Returns true for a valid value of {@code converge}. */
  public static boolean isTimeToConverge(String text) {
    try {
      long millis = Durations.parseMillis(text);
      return millis >= 1_000 && millis <= 3_600_000;
    } catch (ConfigException e) {
      return false;
    }
  }

  static OtherSystem of(Description description) {
    return new OtherSystem(
        description.find(Fields.CLIENT).orElse(List.of()),
        description.get(Fields.PEER),
        description.get(Fields.ONE_BY_ONE),
        description.find(Fields.NO_NETWORK_FAULTS),
        description.get(Fields.SETUP),
        description.find(Fields.USER),
        description.get(Fields.LEADER_ONLY),
        description.find(Fields.WORKLOAD),
        description.get(Fields.VERSION),
        description.find(Fields.CONVERGE));
  }
}
