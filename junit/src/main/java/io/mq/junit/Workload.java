package io.mq.junit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A built-in workload that runs under random faults, as in {@code mqctl chaos run}, whose defaults
 * apply. Without {@link #client} or {@link #clients}, it uses the client of the cluster file, or
 * that of mqnode.
 */
public final class Workload {

  private final MqCluster cluster;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final List<String> options = new ArrayList<>();
  private Client.Factory factory;

  Workload(MqCluster cluster, String name) {
    this.cluster = cluster;
    settings.put("--workload", name);
  }

  /** Passes all requests to one client, which must be thread-safe. It is never closed. */
  public Workload client(Client shared) {
    Objects.requireNonNull(shared, "shared");
    // The wrapper hides from the pool that the client may be AutoCloseable.
    return clients(node -> request -> shared.perform(request));
  }

  /**
   * Gives each simulated user a client of its own, which gets one request at a time. A client that
   * is {@link AutoCloseable} is closed at the end of the run. After a timeout it is closed by
   * another thread and replaced.
   */
  public Workload clients(Client.Factory factory) {
    this.factory = Objects.requireNonNull(factory, "factory");
    return this;
  }

  /** Sets the kinds of faults, such as {@code kill} and {@code partition}. May be empty. */
  public Workload faults(String... kinds) {
    settings.put("--faults", kinds.length == 0 ? "none" : String.join(",", kinds));
    return this;
  }

  /** Sets how long the clients work. */
  public Workload duration(Duration duration) {
    settings.put("--duration", duration.toMillis() + "ms");
    return this;
  }

  /** Sets the seed of the faults and the requests. */
  public Workload seed(long seed) {
    settings.put("--seed", Long.toString(seed));
    return this;
  }

  /** Adds other options of {@code mqctl chaos run}, such as {@code "--rate", "50"}. */
  public Workload options(String... words) {
    options.addAll(List.of(words));
    return this;
  }

  /**
   * Runs the workload, clears all faults and checks the history. Does not fail the test for a
   * violation: call {@link Verdict#assertOk} for that.
   *
   * @throws MqException if the run is impossible, or the client has a mistake
   */
  public Verdict run() {
    List<String> words = new ArrayList<>();
    settings.forEach((option, value) -> words.add(option + "=" + value));
    if (options.stream().noneMatch(word -> word.matches("--runs(=.*)?"))) {
      words.add("--runs=" + MqCluster.outputFolder());
    }
    words.addAll(options);
    Map<String, Object> request =
        Map.of("type", "run", "options", words, "own_client", factory != null);
    Session session = cluster.session();
    if (factory == null) {
      return new Verdict(session.ask(request));
    }
    // Closing the pool reports a mistake of the client, after which no verdict can be trusted.
    try (ClientPool pool = new ClientPool(factory, session::send)) {
      return new Verdict(session.ask(request, pool::accept));
    }
  }
}
