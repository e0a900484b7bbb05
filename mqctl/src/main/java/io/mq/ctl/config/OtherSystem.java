package io.mq.ctl.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What a cluster file says about a system that does not speak the RRMQ API; see {@code
 * docs/systems.md}.
 *
 * @param client the program that turns requests into calls of the system's client library
 * @param peer how nodes name each other, which {@code {peers}} repeats for every node
 * @param oneByOne whether each node starts only when the one before it is ready
 * @param noNetworkFaults why network faults are impossible, if they are
 * @param setup the command that runs once after all nodes have started; empty if there is none
 * @param user who runs the nodes and owns their data if mqctl runs as root
 * @param leaderOnly whether followers refuse requests, so that clients must go to the leader
 * @param workload of chaos runs that name none
 */
public record OtherSystem(
    List<String> client,
    String peer,
    boolean oneByOne,
    Optional<String> noNetworkFaults,
    List<String> setup,
    Optional<String> user,
    boolean leaderOnly,
    Optional<String> workload) {

  /** Copies the collections. */
  public OtherSystem {
    client = List.copyOf(client);
    setup = List.copyOf(setup);
  }

  /** Returns a copy in which both commands are rewritten. */
  OtherSystem withCommands(UnaryOperator<List<String>> rewrite) {
    return new OtherSystem(
        rewrite.apply(client),
        peer,
        oneByOne,
        noNetworkFaults,
        rewrite.apply(setup),
        user,
        leaderOnly,
        workload);
  }

  /** Returns the fields of a cluster file. */
  Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("client", client);
    fields.put("peer", peer);
    if (oneByOne) {
      fields.put("one_by_one", true);
    }
    noNetworkFaults.ifPresent(reason -> fields.put("no_network_faults", reason));
    if (!setup.isEmpty()) {
      fields.put("setup", setup);
    }
    user.ifPresent(name -> fields.put("user", name));
    if (leaderOnly) {
      fields.put("leader_only", true);
    }
    workload.ifPresent(name -> fields.put("workload", name));
    return fields;
  }
}
